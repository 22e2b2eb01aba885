{{- define "raftmq.adminPod" -}}
{{- $secrets := omit (include "raftmq.nodeSecrets" . | fromYaml) "raft-tls" -}}
{{- $_ := set $secrets "admin" (include "raftmq.adminSecret" .) -}}
metadata:
  labels:
    {{- include "raftmq.labels" . | nindent 4 }}
    app.kubernetes.io/component: admin
spec:
  {{- include "raftmq.pod" . | nindent 2 }}
  restartPolicy: OnFailure
  containers:
    - name: create-admin
      {{- include "raftmq.container" . | nindent 6 }}
      command:
        - /bin/sh
        - -c
        - |
          while :; do
            output=$(raftmq --json user create "$ADMIN" --administrator --new-password-file /etc/raftmq/admin/password 2>&1)
            status=$?
            case $status:$output in
              *USER_EXISTS*) echo "User $ADMIN exists and is left unchanged."; exit 0 ;;
              # No node responds yet, or the new cluster has not raised its feature level yet.
              3:* | *NOT_READY* | *FEATURE_LEVEL*) echo "$output"; sleep 2 ;;
              *) echo "$output"; exit "$status" ;;
            esac
          done
      env:
        - {name: ADMIN, value: {{ .Values.auth.admin.name | quote }}}
        - {name: RAFTMQ_BOOTSTRAP, value: "{{ include "raftmq.serviceHost" . }}:{{ .Values.ports.client }}"}
        - {name: RAFTMQ_JVM_OPTS, value: -Xmx64m}
        {{- include "raftmq.toolEnv" . | nindent 8 }}
      resources:
        requests: {cpu: 100m}
        limits: {memory: 384Mi}
      volumeMounts: {{- include "raftmq.mounts" $secrets | nindent 8 }}
  volumes: {{- include "raftmq.volumes" $secrets | nindent 4 }}
{{- end }}

{{- if and (ne .Values.auth.mode "off") .Values.auth.admin.name }}
{{- /* Not a hook, so that helm does not wait for the cluster. A Job's pod cannot change, so its hash is in the name. */}}
{{- $pod := include "raftmq.adminPod" . }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "raftmq.name" . }}-admin-{{ sha256sum $pod | trunc 8 }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "raftmq.labels" . | nindent 4 }}
spec:
  backoffLimit: 20
  template: {{- $pod | nindent 4 }}
{{- end }}
