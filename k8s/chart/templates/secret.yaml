{{- if and (include "simnode.secret" .) (not .Values.security.existingSecret) }}
{{- $name := .Release.Name }}
{{- /* The certificate has room for a cluster to grow. */}}
{{- $ranks := mul 2 .Values.ranks | max 64 | int }}
{{- $data := dict }}
{{- with lookup "v1" "Secret" .Release.Namespace $name }}
  {{- $data = .data }}
  {{- $ranks = dig "metadata" "annotations" "simnode.io/ranks" $ranks . | int }}
  {{- if gt (int $.Values.ranks) $ranks }}
    {{- fail (printf "the certificate in the Secret %s is for %d ranks: delete the Secret, upgrade, and then delete all pods at once" $name $ranks) }}
  {{- end }}
{{- else }}
  {{- $names := concat (list "localhost") .Values.security.extraNames }}
  {{- range $service := list $name (print $name "-api") }}
    {{- $names = append $names $service }}
    {{- with $.Release.Namespace }}
      {{- $host := print $service "." . }}
      {{- $names = concat $names (list $host (print $host ".svc") (print $host ".svc.cluster.local")) }}
    {{- end }}
  {{- end }}
  {{- range until $ranks }}
    {{- $names = append $names (printf "%s-%d" $name .) }}
  {{- end }}
  {{- $ca := genCAWithKey (print $name " CA") 3650 (genPrivateKey "ecdsa") }}
  {{- /* Apple's systems refuse a server's certificate that is valid for more than 825 days. */}}
  {{- $pair := genSignedCertWithKey $name (list "127.0.0.1" "::1") $names 820 $ca (genPrivateKey "ecdsa") }}
  {{- $operate := randAlphaNum 32 }}
  {{- $read := randAlphaNum 32 }}
  {{- $plain := dict "ca.crt" $ca.Cert "tls.crt" $pair.Cert "tls.key" $pair.Key "gossip.key" (randBytes 32)
        "tokens" (printf "operate %s\nread %s\n" $operate $read) "operate-token" $operate "read-token" $read }}
  {{- range $key, $value := $plain }}
    {{- $_ := set $data $key (b64enc $value) }}
  {{- end }}
{{- end }}
apiVersion: v1
kind: Secret
{{ include "simnode.metadata" (list . $name) }}
  annotations:
    simnode.io/ranks: {{ quote $ranks }}
# Pods with different keys cannot talk to each other, so a later rendering must not replace these.
# To omit this Secret from the output, set security.existingSecret to its name.
immutable: true
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
