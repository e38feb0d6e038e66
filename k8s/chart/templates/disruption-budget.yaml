{{- if and .Values.podDisruptionBudget.enabled (ne .Values.shape "sweep") (gt (int .Values.ranks) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "simnode.metadata" (list . .Release.Name) }}
spec:
  {{- if eq .Values.shape "run" }}
  # maxUnavailable needs an owner that can be scaled, which a Job is not.
  minAvailable: {{ sub .Values.ranks 1 }}
  {{- else }}
  maxUnavailable: 1
  {{- end }}
  # The ranks of a run that has long lacked some are not ready, so they block no drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      {{- include "simnode.selector" . | nindent 6 }}
{{- end }}
