{{- if and (include "simnode.claim" .) (not .Values.storage.existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "simnode.metadata" (list . (include "simnode.claim" .)) }}
  annotations:
    helm.sh/resource-policy: keep
    {{- /* With these, simnode k8s can start a pod that reads the claim after the Job is gone. */}}
    {{- $kept := pick .Values "image" "imagePullPolicy" "imagePullSecrets" "serviceAccountName" "podSecurityContext" "securityContext" "resources" "priorityClassName" "nodeSelector" "tolerations" "affinity" "labels" "podLabels" "podAnnotations" }}
    simnode.io/values: {{ set $kept "storage" (pick .Values.storage "path") | toJson | quote }}
spec:
  accessModes: [{{ .Values.storage.accessMode }}]
  {{- with .Values.storage.storageClass }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .Values.storage.size | toJson }}
{{- end }}
