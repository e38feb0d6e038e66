{{- if .Values.monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "simnode.monitoringMetadata" . }}
spec:
  selector:
    matchLabels:
      {{- include "simnode.selector" . | nindent 6 }}
  podMetricsEndpoints:
    - port: health
      interval: {{ .Values.monitoring.interval }}
      relabelings:
        - {action: replace, sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
        # For the alert rules: the pods of a run end with it, and those of a standing cluster should not.
        - {action: replace, replacement: {{ .Values.shape }}, targetLabel: shape}
{{- end }}
