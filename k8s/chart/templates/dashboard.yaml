{{- if .Values.monitoring.dashboard }}
apiVersion: v1
kind: ConfigMap
{{ include "simnode.metadata" (list . (print .Release.Name "-dashboard")) }}
    grafana_dashboard: "1"
data:
  simnode.json: |-
    {{- .Files.Get "monitoring/dashboard.json" | trim | nindent 4 }}
{{- end }}
