{{- /* Checks that values.schema.json cannot express, or not with a helpful message. */}}
{{- $s := .Values.scenario }}
{{- $given := list $s.builtin $s.text $s.packed $s.location | compact | len }}

{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,50}[a-z0-9])?$" .Release.Name) }}
  {{- fail (printf "%q is not a valid release name: use at most 52 lower-case letters, digits and dashes, starting with a letter and not ending with a dash" .Release.Name) }}
{{- end }}
{{- if and .Release.Namespace (not (regexMatch "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$" .Release.Namespace)) }}
  {{- fail (printf "%q is not a valid namespace name: use at most 63 lower-case letters, digits and dashes" .Release.Namespace) }}
{{- end }}

{{- if eq .Values.shape "cluster" }}
  {{- if $given }}
    {{- fail "a standing cluster takes no scenario: remove it from the values, and send it with simnode submit" }}
  {{- end }}
  {{- if or .Values.resume .Values.resumeBuild }}
    {{- fail "resume does not apply to a standing cluster: remove it from the values, and use simnode resume JOB" }}
  {{- end }}
  {{- if gt (int .Values.cluster.expect) (int .Values.ranks) }}
    {{- fail "cluster.expect is greater than ranks, so the cluster would never start: lower it" }}
  {{- end }}
{{- else if ne $given 1 }}
  {{- fail "set exactly one of scenario.builtin, scenario.text, scenario.packed and scenario.location" }}
{{- end }}

{{- range $path, $_ := $s.files }}
  {{- if not $s.text }}
    {{- fail "scenario.files are the tables of scenario.text: set that too" }}
  {{- end }}
  {{- if regexMatch "^(/|\\.\\.|$)|/\\.\\.(/|$)" $path }}
    {{- fail (printf "scenario.files: %q is not below the scenario's directory: move it there, or use simnode k8s pack" $path) }}
  {{- end }}
{{- end }}

{{- if and .Values.storage.url .Values.storage.existingClaim }}
  {{- fail "a release has one store: set storage.url or storage.existingClaim, not both" }}
{{- end }}
{{- with (.Values.program).sha256 }}
  {{- if not (or $.Values.storage.url (include "simnode.claim" $)) }}
    {{- fail "the program needs a store, which this cluster lacks: set cluster.archive=true, storage.existingClaim or storage.url" }}
  {{- end }}
  {{- $arch := get $.Values.nodeSelector "kubernetes.io/arch" }}
  {{- if and $arch (not (hasKey . $arch)) }}
    {{- fail (printf "nodeSelector asks for nodes with %s, but the program is not built for them: change one of the two" $arch) }}
  {{- end }}
{{- end }}
{{- if eq .Values.run.checkpointEvery "none" }}
  {{- fail "a run needs checkpoints to survive the loss of its pods: instead of none, use a long interval such as 1000d" }}
{{- end }}
{{- if and .Values.monitoring.podMonitor (eq .Values.shape "sweep") }}
  {{- fail "the parts of a sweep serve no metrics: set monitoring.podMonitor to false" }}
{{- end }}
{{- range $key, $_ := pick (merge (dict) .Values.labels .Values.monitoring.labels) "app.kubernetes.io/name" "app.kubernetes.io/instance" "app.kubernetes.io/component" "app.kubernetes.io/managed-by" }}
  {{- fail (printf "labels: the chart sets %s itself: remove it" $key) }}
{{- end }}
