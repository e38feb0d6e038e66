{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "simnode.metadata" (list . .Release.Name) }}
spec:
  podSelector:
    matchLabels:
      {{- include "simnode.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7375}]
      {{- with .Values.networkPolicy.metricsFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- if ne .Values.shape "sweep" }}
    - ports: [{port: 7373}, {port: 7374}, {port: 7374, protocol: UDP}]
      from:
        - podSelector:
            matchLabels:
              {{- include "simnode.selector" . | nindent 14 }}
    {{- with .Values.networkPolicy.apiFrom }}
    - ports: [{port: 7373}]
      from:
        {{- toYaml . | nindent 8 }}
    {{- end }}
    {{- end }}
{{- end }}
