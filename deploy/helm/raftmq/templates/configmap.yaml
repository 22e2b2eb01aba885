{{- $name := include "raftmq.name" . }}
{{- $nodes := list }}
{{- range $id := include "raftmq.ids" $ | splitList " " }}
{{- $nodes = append $nodes (printf "%s@%s-%s.%s:%d:%d" $id $name $id (include "raftmq.nodeDomain" $) (int $.Values.ports.raft) (int $.Values.ports.client)) }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "raftmq.labels" . | nindent 4 }}
data:
  {{- /*
  Every node of both sites is listed, so a cluster forms only if all volumes are empty. The list is here and not in the pod
  template, so that scaling restarts no node.
  */}}
  cluster.initial: {{ concat $nodes ((.Values.site).peers | default list) | join "," | quote }}
  node.properties: |
    {{- include "raftmq.configFile" . | nindent 4 }}
