image: registry.example.org:5000/sim/simnode:1.0
imagePullPolicy: Always
imagePullSecrets: [{name: registry}]
ranks: 100
workers: 8
regions: 1024
graceSeconds: 100
scenario: {packed: "KLUv\n/QRg\n", name: town, seed: "18446744073709551615", end: 6 h}
run: {pace: 0.5, record: raw, balance: every=30s, sync: conservative, checkpointEvery: 1m, checkpointEverySim: 1 h, keep: 5, keepEvery: 1000000}
job: {suspend: true, backoffLimitPerIndex: 0, activeDeadlineSeconds: 1000000, ttlSecondsAfterFinished: 0}
storage: {existingClaim: shared, path: team/town}
security: {extraNames: [sim.example.org]}
networkPolicy:
  apiFrom: []
  metricsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
monitoring: {dashboard: true}
resources: {requests: {cpu: 0.5, memory: 8Gi}, limits: {cpu: 8, memory: 8589934592}}
queueName: batch
priorityClassName: low
schedulerName: gang
nodeSelector: {spot: "true"}
tolerations: [{key: spot, operator: Exists, effect: NoExecute, tolerationSeconds: 1000000}]
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/arch, operator: In, values: [amd64]}]}]
topologySpreadConstraints:
  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 2, whenUnsatisfiable: DoNotSchedule}
  - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {team: a}}}
serviceAccountName: default
labels: {team: a}
extraEnv: [{name: SIMNODE_LOG_FORMAT, value: json}]
extraVolumes: [{name: inputs, persistentVolumeClaim: {claimName: inputs}}]
extraVolumeMounts: [{name: inputs, mountPath: /inputs}]
