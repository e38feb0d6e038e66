{{- if ne .Values.shape "sweep" }}
apiVersion: v1
kind: Service
{{ include "simnode.metadata" (list . .Release.Name) }}
spec:
  clusterIP: None
  # Ranks must find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "simnode.selector" . | nindent 4 }}
  ports:
    - {name: api, port: 7373}
    - {name: nodes, port: 7374}
{{- end }}
