{{- if eq .Values.shape "cluster" }}
apiVersion: apps/v1
kind: StatefulSet
{{ include "simnode.metadata" (list . .Release.Name) }}
    {{- with .Values.queueName }}
    kueue.x-k8s.io/queue-name: {{ quote . }}
    {{- end }}
spec:
  replicas: {{ int .Values.ranks }}
  serviceName: {{ .Release.Name | quote }}
  # No node is ready before enough others are running to elect a coordinator.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "simnode.selector" . | nindent 6 }}
  template:
    {{- include "simnode.pod" . | nindent 4 }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          {{- include "simnode.selector" . | nindent 10 }}
          app.kubernetes.io/component: cluster
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.cluster.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.cluster.size | toJson }}
{{- end }}
