{{/* The pod template of all shapes. */}}
{{- define "simnode.pod" -}}
metadata:
  labels:
    {{- include "simnode.labels" . | fromYaml | mergeOverwrite (deepCopy .Values.podLabels) | toYaml | nindent 4 }}
  {{- $annotations := deepCopy .Values.podAnnotations }}
  {{- if eq .Values.shape "cluster" }}
    {{- $_ := set $annotations "simnode.io/upgrade" (include "simnode.upgradeSteps" .) }}
  {{- end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- if ne .Values.shape "cluster" }}
  restartPolicy: Never
  {{- end }}
  {{- if eq .Values.shape "run" }}
  subdomain: {{ .Release.Name | quote }}
  {{- end }}
  terminationGracePeriodSeconds: {{ add .Values.graceSeconds 15 }}
  automountServiceAccountToken: false
  # The variables of a Service named simnode or simnode-api would be read as settings.
  enableServiceLinks: false
  securityContext:
    {{- toYaml .Values.podSecurityContext | nindent 4 }}
  {{- $placement := pick .Values "serviceAccountName" "imagePullSecrets" "priorityClassName" "schedulerName" "nodeSelector" "tolerations" "affinity" }}
  {{- $built := keys ((.Values.program).sha256 | default dict) }}
  {{- if eq (len $built) 1 }}
    {{- $_ := set $placement "nodeSelector" (merge (dict "kubernetes.io/arch" (first $built)) .Values.nodeSelector) }}
  {{- end }}
  {{- range $key, $value := $placement }}
    {{- if $value }}
      {{- dict $key $value | toYaml | nindent 2 }}
    {{- end }}
  {{- end }}
  {{- with .Values.topologySpreadConstraints }}
  topologySpreadConstraints:
    {{- $own := dict "labelSelector" (dict "matchLabels" (include "simnode.selector" $ | fromYaml)) }}
    {{- range . }}
      {{- ternary . (merge (dict) . $own) (hasKey . "labelSelector") | list | toYaml | nindent 4 }}
    {{- end }}
  {{- end }}
  containers:
    {{- include "simnode.container" . | nindent 4 }}
  volumes:
    {{- include "simnode.volumes" . | nindent 4 }}
{{- end }}

{{/*
For "kubectl describe pod", whose events give only the status code of a failed probe. It cuts lines after 138 characters.
The node logs the same steps.
*/}}
{{- define "simnode.upgradeSteps" -}}
{{- $kubectl := print "kubectl -n " .Release.Namespace -}}
If this pod is not ready after an upgrade, the other pods may speak another protocol. Its log then says so.
To finish the upgrade:
  {{ $kubectl }} delete pod -l app.kubernetes.io/instance={{ .Release.Name }}
To undo it, as long as no upgraded pod has been ready:
  {{ $kubectl }} rollout undo statefulset/{{ .Release.Name }}
  {{ $kubectl }} delete pod THIS-POD
{{- end }}

{{- define "simnode.container" -}}
{{- $secret := include "simnode.secret" . -}}
{{- $advertise := ne .Values.shape "sweep" -}}
{{- range .Values.extraEnv }}{{ if eq (toString .name) "SIMNODE_ADVERTISE" }}{{ $advertise = false }}{{ end }}{{ end -}}
- name: simnode
  image: {{ .Values.image | quote }}
  imagePullPolicy: {{ .Values.imagePullPolicy }}
  args:
    {{- if (.Values.program).sha256 }}
    {{- include "simnode.programArgs" . | nindent 4 }}
    {{- end }}
    {{- include "simnode.args" . | nindent 4 }}
  {{- if or $advertise $secret .Values.extraEnv (.Values.program).builds (ne .Values.shape "cluster") }}
  env:
    {{- if ne .Values.shape "cluster" }}
    # Starts without progress are counted for each Job, so that a recreated Job starts at 0.
    - name: SIMNODE_BATCH_JOB
      valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}
    {{- end }}
    {{- with .Values.client }}
    - {name: SIMNODE_CLIENT, value: {{ replace "$" "$$" . | quote }}}
    {{- end }}
    {{- with .Values.owner }}
    - {name: SIMNODE_OWNER, value: {{ replace "$" "$$" . | quote }}}
    {{- end }}
    {{- with (.Values.program).builds }}
    - {name: SIMNODE_BUILDS, value: {{ quote . }}}
    {{- end }}
    {{- if $advertise }}
    # A node that listens on all addresses can only guess its own. The brackets also work for IPv4.
    - {name: SIMNODE_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
    - {name: SIMNODE_ADVERTISE, value: "[$(SIMNODE_POD_IP)]:7374"}
    {{- end }}
    {{- if $secret }}
    # The node reads these, and so does a client that is started with kubectl exec.
    - {name: SIMNODE_CA, value: /secret/ca.crt}
    - {name: SIMNODE_CERT, value: /secret/tls.crt}
    - {name: SIMNODE_KEY, value: /secret/tls.key}
    {{- end }}
    {{- with .Values.extraEnv }}
      {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- end }}
  {{- with .Values.storage.credentialsSecret }}
  envFrom:
    - secretRef: {name: {{ quote . }}}
  {{- end }}
  ports:
    {{- if ne .Values.shape "sweep" }}
    - {name: api, containerPort: 7373}
    - {name: nodes, containerPort: 7374}
    - {name: gossip, containerPort: 7374, protocol: UDP}
    {{- end }}
    - {name: health, containerPort: 7375}
  startupProbe:
    httpGet: {path: /healthz, port: health}
    periodSeconds: 1
    timeoutSeconds: 5
    failureThreshold: 600
  readinessProbe:
    httpGet: {path: /readyz, port: health}
    periodSeconds: 2
    timeoutSeconds: 5
  livenessProbe:
    httpGet: {path: /healthz, port: health}
    periodSeconds: 10
    timeoutSeconds: 10
    failureThreshold: 6
  terminationMessagePolicy: FallbackToLogsOnError
  securityContext:
    {{- toYaml .Values.securityContext | nindent 4 }}
  {{- with .Values.resources }}
  resources:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  volumeMounts:
    - {name: tmp, mountPath: /tmp}
    {{- if ne .Values.shape "sweep" }}
    - {name: data, mountPath: /data}
    {{- end }}
    {{- if include "simnode.claim" . }}
    - {name: store, mountPath: /store}
    {{- end }}
    {{- if include "simnode.scenarioMap" . }}
    - {name: scenario, mountPath: /scenario, readOnly: true}
    {{- end }}
    {{- if $secret }}
    - {name: secret, mountPath: /secret, readOnly: true}
    {{- end }}
    {{- with .Values.extraVolumeMounts }}
      {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{- define "simnode.volumes" -}}
- {name: tmp, emptyDir: {}}
{{- if eq .Values.shape "run" }}
{{- /* It must be on a disk, since a run may page to it. */}}
- {name: data, emptyDir: {}}
{{- end }}
{{- with include "simnode.claim" . }}
- name: store
  persistentVolumeClaim: {claimName: {{ quote . }}}
{{- end }}
{{- with include "simnode.scenarioMap" . }}
- name: scenario
  configMap:
    name: {{ . }}
    items:
      - {key: scenario, path: {{ include "simnode.scenario" $ | base | quote }}}
      {{- range $i, $path := keys $.Values.scenario.files | sortAlpha }}
      - {key: file-{{ $i }}, path: {{ quote $path }}}
      {{- end }}
{{- end }}
{{- with include "simnode.secret" . }}
- name: secret
  secret:
    secretName: {{ quote . }}
    defaultMode: 288 # 0440: the pod reads it through fsGroup
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
