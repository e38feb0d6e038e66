{{/* The labels that select the pods of the release. */}}
{{- define "simnode.selector" -}}
app.kubernetes.io/name: simnode
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* The labels of every object. They contain no version, since the pods of a Job cannot be changed. */}}
{{- define "simnode.labels" -}}
{{ include "simnode.selector" . }}
app.kubernetes.io/component: {{ .Values.shape }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- with .Values.labels }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* The metadata of an object, which ends with its labels. Takes the root and the object's name. */}}
{{- define "simnode.metadata" -}}
{{- $root := first . -}}
metadata:
  name: {{ last . | quote }}
  {{- with $root.Release.Namespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels:
    {{- include "simnode.labels" $root | nindent 4 }}
{{- end }}

{{/* The name of the store's claim; empty if there is none. */}}
{{- define "simnode.claim" -}}
{{- if .Values.storage.existingClaim }}
  {{- .Values.storage.existingClaim }}
{{- else if and (not .Values.storage.url) (or (ne .Values.shape "cluster") .Values.cluster.archive) }}
  {{- .Release.Name }}-store
{{- end }}
{{- end }}

{{/* A path in the store, as the pods see it. Takes the root and the path. The query of a URL stays at its end. */}}
{{- define "simnode.inStore" -}}
{{- $store := (first .).Values.storage.url | default "/store" | splitn "?" 2 }}
{{- trimSuffix "/" $store._0 }}/{{ last . }}{{ with index $store "_1" }}?{{ . }}{{ end }}
{{- end }}

{{- define "simnode.path" }}{{ .Values.storage.path | default .Release.Name }}{{ end }}

{{- define "simnode.checkpoints" }}
{{- include "simnode.inStore" (list . (print (include "simnode.path" .) "/checkpoints")) }}
{{- end }}

{{- define "simnode.results" }}
{{- include "simnode.inStore" (list . (print (include "simnode.path" .) "/results")) }}
{{- end }}

{{/* The name of the Secret with the keys; empty if the pods need none. */}}
{{- define "simnode.secret" -}}
{{- if and .Values.security.enabled (ne .Values.shape "sweep") }}
  {{- .Values.security.existingSecret | default .Release.Name }}
{{- end }}
{{- end }}

{{/*
The name of the ConfigMap with the scenario; empty if there is none. It is derived from the content, so that applying
another scenario cannot change what a replaced pod of a running Job reads.
*/}}
{{- define "simnode.scenarioMap" -}}
{{- with .Values.scenario }}
  {{- if or .text .packed }}
    {{- $.Release.Name }}-scenario-{{ list .text .files .packed | toJson | sha256sum | trunc 10 }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The scenario's location, as the pods see it. */}}
{{- define "simnode.scenario" -}}
{{- with .Values.scenario }}
  {{- if .builtin }}{{ .builtin }}
  {{- else if .text }}/scenario/{{ .name }}.yaml
  {{- else if .packed }}/scenario/{{ .name }}.simnode
  {{- else if regexMatch "^(/|(s3|gs|azblob)://)" .location }}{{ .location }}
  {{- else }}{{ include "simnode.inStore" (list $ .location) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The metadata of an object for Prometheus, which selects it by monitoring.labels. */}}
{{- define "simnode.monitoringMetadata" -}}
{{- $values := deepCopy .Values }}
{{- $_ := mergeOverwrite $values.labels $values.monitoring.labels }}
{{- include "simnode.metadata" (list (dict "Release" .Release "Values" $values) .Release.Name) }}
{{- end }}
