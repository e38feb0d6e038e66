{{- if eq .Values.shape "cluster" }}
apiVersion: v1
kind: Service
{{ include "simnode.metadata" (list . (print .Release.Name "-api")) }}
spec:
  type: {{ .Values.cluster.serviceType }}
  selector:
    {{- include "simnode.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 7373}
{{- end }}
