{{- if ne .Values.shape "cluster" }}
{{- $pods := ternary .Values.ranks .Values.sweep.parts (eq .Values.shape "run") | int }}
apiVersion: batch/v1
kind: Job
{{ include "simnode.metadata" (list . .Release.Name) }}
    {{- with .Values.queueName }}
    kueue.x-k8s.io/queue-name: {{ quote . }}
    {{- end }}
  annotations:
    simnode.io/results: {{ include "simnode.results" . | quote }}
    simnode.io/shared: {{ include "simnode.inStore" (list . ".shared") | quote }}
spec:
  completionMode: Indexed
  completions: {{ $pods }}
  {{- if eq .Values.shape "run" }}
  parallelism: {{ $pods }}
  {{- else }}
  parallelism: {{ .Values.sweep.parallelism | default $pods | min $pods }}
  {{- end }}
  {{- if .Values.job.suspend }}
  suspend: true
  {{- end }}
  # Kubernetes doubles the delay before a new pod with each one that ends early. With a limit per index it counts per index too.
  {{- if eq .Values.shape "run" }}
  maxFailedIndexes: 0
  {{- else }}
  # The other parts do the work of one that has failed. A finished part may count as failed too; see the last rule.
  maxFailedIndexes: {{ sub $pods 1 }}
  {{- end }}
  {{- range $key, $value := omit .Values.job "suspend" }}
  {{- if not (kindIs "invalid" $value) }}
  {{ $key }}: {{ int $value }}
  {{- end }}
  {{- end }}
  # Two pods must never have the same index at once.
  podReplacementPolicy: Failed
  # A failure that is counted, such as 137 (killed) or 74 (disk), is retried up to backoffLimitPerIndex times.
  podFailurePolicy:
    rules:
      - action: Ignore # evicted or preempted
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: Ignore # asked to stop before the work was done
        onExitCodes: {containerName: simnode, operator: In, values: [75]}
      - action: FailJob # the run failed, its settings are wrong, or it was stopped
        onExitCodes: {containerName: simnode, operator: In, values: [1, 2, 130]}
      - action: Count # killed, whatever the other containers say
        onExitCodes: {containerName: simnode, operator: NotIn, values: [0]}
      - action: FailIndex # the work is done, and only an injected sidecar was ended: do not repeat it
        onExitCodes: {operator: In, values: [137, 143]}
  template:
    {{- include "simnode.pod" . | nindent 4 }}
{{- end }}
