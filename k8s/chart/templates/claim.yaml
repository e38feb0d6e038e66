{{- if and (include "simnode.claim" .) (not .Values.storage.existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "simnode.metadata" (list . (include "simnode.claim" .)) }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ .Values.storage.accessMode }}]
  {{- with .Values.storage.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.storage.size | toJson }}
{{- end }}
