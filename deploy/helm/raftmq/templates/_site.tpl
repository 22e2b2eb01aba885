{{/* The values of an earlier release, if reused, have no site. */}}
{{- define "raftmq.firstId" -}}
{{ (.Values.site).firstId | default 1 }}
{{- end }}

{{- define "raftmq.lastId" -}}
{{ add (include "raftmq.firstId" .) .Values.replicas -1 }}
{{- end }}

{{/* This release's node ids, separated by spaces. */}}
{{- define "raftmq.ids" -}}
{{ seq (include "raftmq.firstId" . | int) (include "raftmq.lastId" . | int) }}
{{- end }}

{{/* Refuses values with which two releases would not become one cluster. */}}
{{- define "raftmq.checkSite" -}}
{{- $site := .Values.site | default dict -}}
{{- $first := include "raftmq.firstId" . | int -}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "raftmq.name" .) | dig "spec" "ordinals" "start" $first | int -}}
{{- if ne $first $running }}{{ fail (printf "site.firstId cannot change; it is %d" $running) }}{{ end -}}
{{- if gt (include "raftmq.lastId" . | int) 99 }}{{ fail "node ids end at 99; lower site.firstId or replicas" }}{{ end -}}
{{- range $site.peers -}}
{{- if has (regexFind "^[0-9]+" .) (include "raftmq.ids" $ | splitList " ") -}}
{{- fail (printf "site.peers has %s, whose id is one of this release's; give the second site a higher site.firstId" .) -}}
{{- end -}}
{{- end -}}
{{- if and $site.peers (not $site.name) }}{{ fail "site.peers needs site.name" }}{{ end -}}
{{- if and $site.peers .Values.networkPolicy.enabled (not $site.peerNetworks) -}}
{{- fail "the network policy would block the other site; set site.peerNetworks" -}}
{{- end -}}
{{- if gt $first 1 -}}
{{- if and .Release.IsInstall (not $site.peers) }}{{ fail "without site.peers, the second site would form a cluster of its own" }}{{ end -}}
{{- if and (ne .Values.auth.mode "off") (not .Values.auth.existingSecret) -}}
{{- fail "the second site needs the first site's cluster key in auth.existingSecret" -}}
{{- end -}}
{{- if and (ne .Values.auth.mode "off") .Values.auth.admin.name (not .Values.auth.admin.existingSecret) -}}
{{- fail "both sites have the same users; in the second, set auth.admin.name to an empty string" -}}
{{- end -}}
{{- range $port, $tls := .Values.tls -}}
{{- if and (ne $tls.mode "off") (not $tls.existingSecret) -}}
{{- fail (printf "the second site needs a certificate of the first site's CA in tls.%s.existingSecret" $port) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
