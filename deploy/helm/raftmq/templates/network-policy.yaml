{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "raftmq.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "raftmq.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "raftmq.nodeLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "raftmq.nodeLabels" . | nindent 14 }}
        {{- range (.Values.site).peerNetworks }}
        - ipBlock: {cidr: {{ quote . }}}
        {{- end }}
    - ports:
        {{- range $port, $number := omit (include "raftmq.ports" . | fromYaml) "raft" }}
        - port: {{ $number }}
        {{- if and $.Values.external.enabled (hasKey (include "raftmq.externalPorts" $ | fromYaml) $port) }}
        - port: {{ get (include "raftmq.externalPorts" $ | fromYaml) $port }}
        {{- end }}
        {{- end }}
{{- end }}
