apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "raftmq.name" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "raftmq.labels" . | nindent 4 }}
spec:
  # A partition with three replicas tolerates the loss of one, whatever the size of the cluster.
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "raftmq.nodeLabels" . | nindent 6 }}
