{{- with include "simnode.scenarioMap" . }}
{{- $s := $.Values.scenario }}
apiVersion: v1
kind: ConfigMap
{{ include "simnode.metadata" (list $ .) }}
immutable: true
{{- if $s.packed }}
binaryData:
  scenario: {{ nospace $s.packed | quote }}
{{- else }}
data:
  scenario: {{ quote $s.text }}
  {{- range $i, $path := keys $s.files | sortAlpha }}
  file-{{ $i }}: {{ get $s.files $path | quote }}
  {{- end }}
{{- end }}
{{- end }}
