{{/* One argument, quoted so that Kubernetes does not expand $(NAME) in it. */}}
{{- define "simnode.arg" }}
- {{ replace "$" "$$" . | quote }}
{{- end }}

{{/* Flags from a dict. A list repeats its flag; an empty value or 0 omits it. */}}
{{- define "simnode.flags" }}
{{- range $flag, $values := . }}
  {{- range ternary $values (list $values) (kindIs "slice" $values) | compact }}
    {{- /* Unlike print, toJson writes a million without an exponent. */}}
    {{- include "simnode.arg" (printf "--%s=%s" $flag (ternary . (toJson .) (kindIs "string" .))) }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The flags that a run and a sweep share. */}}
{{- define "simnode.jobFlags" }}
{{- $s := .Values.scenario }}
{{- /* 0 is a valid seed. */}}
{{- $seed := ternary $s.seed (toJson $s.seed) (kindIs "string" $s.seed) }}
{{- include "simnode.flags" (dict "out" (include "simnode.results" .) "seed" $seed "end" $s.end "set" $s.set "regions" .Values.regions "resume" (.Values.resumeBuild | default .Values.resume)) }}
{{- end }}

{{/* The flags that the ranks of a run and of a cluster share. */}}
{{- define "simnode.nodeFlags" }}
- --cluster-name={{ .Release.Name }}
- --join={{ .Release.Name }}:7374
- --bind=0.0.0.0:7374
- --api=0.0.0.0:7373
- --data=/data
- --grace={{ int .Values.graceSeconds }}s
{{- if or .Values.storage.url (include "simnode.claim" .) }}
  {{- include "simnode.flags" (dict "archive" (include "simnode.checkpoints" .)) }}
{{- end }}
{{- if .Values.security.enabled }}
- --gossip-key-file=/secret/gossip.key
- --tokens=/secret/tokens
{{- else }}
- --insecure
{{- end }}
{{- end }}

{{/*
What precedes the command line if the program is in the store. An image that is too old refuses the unknown command, where
it would ignore a variable and run its own program.
*/}}
{{- define "simnode.programArgs" -}}
- k8s
- run-stored-program
- {{ .Values.program.name | quote }}
{{- range $arch, $hash := .Values.program.sha256 }}
  {{- include "simnode.arg" (printf "%s=%s" $arch (include "simnode.inStore" (list $ (printf "%s/results/%s" (include "simnode.path" $) $hash)))) }}
{{- end }}
- "--"
{{- end }}

{{/* The command line of a pod. */}}
{{- define "simnode.args" -}}
{{- if eq .Values.shape "run" -}}
- node
  {{- include "simnode.flags" (dict "job" (include "simnode.scenario" .)) }}
  {{- include "simnode.flags" .Values.run.settings }}
  {{- include "simnode.jobFlags" . }}
  {{- with .Values.run }}
    {{- include "simnode.flags" (dict "pace" .pace "record" .record "balance" .balance "sync" .sync "keep" .keep "keep-every" .keepEvery) }}
    {{- include "simnode.flags" (dict "checkpoint-every" .checkpointEvery "checkpoint-every-sim" .checkpointEverySim "mtbf" .mtbf "rank-wait" .rankWait) }}
  {{- end }}
- --expect={{ int .Values.ranks }}
  {{- include "simnode.nodeFlags" . }}
{{- else if eq .Values.shape "sweep" -}}
- sweep
  {{- include "simnode.arg" (include "simnode.scenario" .) }}
{{- /* The template of a Job cannot change. Without the number of parts in it, the Job can grow. */}}
- --part=$(JOB_COMPLETION_INDEX)
- --merge
- --grace={{ int .Values.graceSeconds }}s
  {{- include "simnode.jobFlags" . }}
  {{- with .Values.sweep }}
    {{- include "simnode.flags" (dict "replications" .replications "vary" .vary "yes" .allowManyPoints) }}
  {{- end }}
{{- else -}}
- node
- --expect={{ .Values.cluster.expect | default .Values.ranks | int }}
  {{- include "simnode.nodeFlags" . }}
{{- end }}
{{- include "simnode.flags" (dict "workers" .Values.workers) }}
- --health=0.0.0.0:7375
{{- range .Values.extraArgs }}
  {{- include "simnode.arg" . }}
{{- end }}
{{- end }}
