{{- if .Values.external.enabled }}
{{- $name := include "raftmq.name" . }}
{{- $external := .Values.external }}
{{- if and (eq $external.type "LoadBalancer") (not (contains "{id}" $external.host)) }}
{{- fail "each node has its own load balancer, so external.host must contain {id}, as in mq-{id}.example.com" }}
{{- end }}
{{- if and (not $external.host) (ne .Values.tls.client.mode "off") (not .Values.tls.client.existingSecret) }}
{{- fail "a generated certificate cannot cover the hosts' IP addresses; set external.host or tls.client.existingSecret" }}
{{- end }}
{{- range $id := untilStep 1 (add1 .Values.replicas | int) 1 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-{{ $id }}-external
  namespace: {{ $.Release.Namespace | quote }}
  labels: {{- include "raftmq.labels" $ | nindent 4 }}
  {{- with $external.annotations }}
  annotations:
    {{- range $key, $value := . }}
    {{ $key }}: {{ $value | replace "{id}" (toString $id) | quote }}
    {{- end }}
  {{- end }}
spec:
  type: {{ $external.type }}
  # A node may lead partitions before it is ready, and serves RocketMQ clients while it stops.
  publishNotReadyAddresses: true
  {{- if or (eq $external.type "LoadBalancer") (not $external.host) }}
  # Keeps the clients' addresses, by which nodes limit connections and delay failed logins.
  externalTrafficPolicy: Local
  {{- end }}
  {{- with $external.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    statefulset.kubernetes.io/pod-name: {{ $name }}-{{ $id }}
  ports:
    {{- range $port, $number := omit (include "raftmq.ports" $ | fromYaml) "raft" "http" }}
    - name: {{ $port }}
      port: {{ $number }}
      targetPort: {{ ternary (printf "ext-%s" $port) $port (hasKey $external.containerPorts $port) }}
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add (get $external.nodePortBases $port) $id }}
      {{- end }}
    {{- end }}
{{- end }}
{{- end }}
