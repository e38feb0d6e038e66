# What the release is:
#   run      one long run on several pods (an Indexed Job), which survives the loss of any of them
#   sweep    many runs, which pods (an Indexed Job) take in batches; one of them merges the results
#   cluster  a standing cluster (a StatefulSet) that takes jobs from "simnode submit"
shape: run

# An image whose entry point is simnode, or your own model's program; "simnode k8s image" builds one.
# The default is that command's default tag, for an image that was imported on the nodes.
image: localhost/simnode:dev
imagePullPolicy: IfNotPresent
# Secrets with credentials for the registry, such as [{name: registry}].
imagePullSecrets: []

# A program in the store, which the pods run in place of the image's. "simnode k8s render --upload --build DIR" puts it
# there, and prints these values.
program:
  # Its name in messages.
  name: model
  # The SHA-256 of its executable for amd64, arm64 or both, such as {amd64: 9f86d0...}. Empty means the image's program.
  sha256: {}
  # Its builds, with commas, which count as one program.
  builds: ""
# Set by "simnode k8s run": describes the program that has started the Job. Pods with another model refuse to run.
client: ""
# Set by "simnode k8s run": the user whose study this is. Others need --take-over to replace, stop or delete it.
owner: ""
# After an edit of your own Go model, a run or a sweep computes anew. With resume, a program without work adopts that of the newest other.
resume: false
# Adopt the work of this build instead. The pods' logs list the builds. Write it in quotes, or with --set-string.
resumeBuild: ""

# Number of pods of a run or a cluster.
ranks: 3
# Threads per rank, or parallel runs per part of a sweep. 0 means the pod's number of CPUs.
workers: 0
# Regions of a run, or of each run of a sweep. 0 lets simnode choose.
regions: 0
# Time for final checkpoints when a pod is asked to stop; a sweep first stores its finished runs. Kubernetes waits
# 15 seconds longer before it kills the pod.
graceSeconds: 30

# What a run or a sweep simulates. Set one of builtin, text, packed and location.
scenario:
  # Name of a scenario that is built into the image; "simnode examples" lists them.
  builtin: ""
  # The scenario itself: --set-file scenario.text=town.yaml
  text: ""
  # The tables that text reads, by the path that it uses: --set-file 'scenario.files.data/roads\.csv=data/roads.csv'
  files: {}
  # The output of "simnode k8s pack", in base64. Like text and files it goes into a ConfigMap, and twice into Helm's
  # record of the release. Each is limited to 1 MiB, so use location for more than about 400 KiB.
  packed: ""
  # Where the pods find a scenario of any size: a path below the root of the store, an absolute path in the pod,
  # or a URL. In an object store the scenario must be packed.
  location: ""
  # File name of text or packed in the pod, without extension; it appears in the results.
  name: scenario
  # Overrides, like the flags --seed, --end and --set. Quote a seed of more than 15 digits.
  seed: ""
  end: ""
  set: []

# For shape run; like the flags of "simnode run". Empty or 0 means the flag's default.
run:
  pace: ""
  record: ""
  balance: ""
  sync: ""
  # Settings of the run as strings, keyed by flag name, such as {sync: conservative}. If a setting also has a key
  # of its own, that key takes precedence. {paging: "on"} keeps the states in a file in /data, which is on the disk of
  # the pod's machine: reserve that space with resources.requests.ephemeral-storage.
  settings: {}
  checkpointEvery: ""
  checkpointEverySim: ""
  mtbf: ""
  keep: 0
  keepEvery: 0
  # Like --rank-wait of "simnode node": after this time (2m) the run starts with the ranks present. "all" means no limit.
  rankWait: ""

# For shape sweep.
sweep:
  # Number of parts that share the work: the completions of the Job. While the sweep runs, it can be raised if
  # parallelism is 0. Do not lower it then, or the Job may end before the sweep does.
  parts: 4
  # Number of parts that run at once; 0 means all. It can be changed while the sweep runs.
  parallelism: 0
  # Like the flags --replications, --vary and --yes of "simnode sweep".
  replications: 0
  vary: []
  allowManyPoints: false

# For shape cluster.
cluster:
  # Number of nodes that form the initial cluster, and that a job waits for by default. 0 means the value of ranks.
  expect: 0
  # The claim of each node, for its log, checkpoints and results. An empty storageClass means the default class.
  size: 10Gi
  storageClass: ""
  # Create a claim for a store, and copy checkpoints to it. Setting storage.existingClaim or storage.url also copies them.
  archive: false
  # Type of the Service RELEASE-api, which routes clients to a node that is ready.
  serviceType: ClusterIP

# For shapes run and sweep.
job:
  # Create the Job suspended, or suspend it. A run takes a checkpoint, and continues from there when resumed.
  suspend: false
  # How often one rank or part may crash or be killed for lack of memory; evictions do not count. Then a run fails, and a
  # sweep goes on without that part.
  backoffLimitPerIndex: 4
  # Time after which the Job is marked as failed, and after which a finished Job is deleted. null means never.
  activeDeadlineSeconds: null
  ttlSecondsAfterFinished: null

# The store contains PATH/checkpoints and PATH/results. Without existingClaim and url, the chart creates the claim
# RELEASE-store, which "helm uninstall" keeps.
storage:
  # PATH; empty means the release name. A new release with the same store and path continues the same run.
  path: ""
  # A claim that all pods can write to at the same time.
  existingClaim: ""
  # An object store: s3://BUCKET/PREFIX?region=REGION, with &endpoint=URL for providers other than Amazon;
  # gs://BUCKET/PREFIX; or azblob://CONTAINER/PREFIX?storage_account=ACCOUNT.
  url: ""
  # A Secret whose keys become environment variables: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY,
  # GOOGLE_APPLICATION_CREDENTIALS_JSON, or AZURE_STORAGE_CONNECTION_STRING.
  credentialsSecret: ""
  # The claim that the chart creates. ReadWriteOnce is enough if all pods are on one node. Once the claim exists, its size can
  # only grow, and its other settings cannot change.
  size: 10Gi
  storageClass: ""
  accessMode: ReadWriteMany

# Mutual TLS between the ranks of a run or a cluster, encrypted gossip, and credentials for the API.
security:
  # If false, anyone who can reach the pods is trusted.
  enabled: true
  # A Secret with the keys ca.crt, tls.crt, tls.key, gossip.key and tokens. The certificate must allow server and
  # client authentication and list RELEASE-0, RELEASE-1 ... as DNS names, and 127.0.0.1 for "kubectl exec".
  # If empty, the chart creates the Secret RELEASE, with a certificate for 820 days and at least 64 ranks;
  # docs/reference/kubernetes.md explains how to renew it.
  # "helm upgrade" keeps it. "helm template" and "simnode k8s render" generate new keys each time, and Kubernetes
  # refuses to replace the keys in use: to apply such output again, set this to RELEASE.
  # The certificate is valid from the time of rendering, so that machine's clock must not be ahead of the cluster's.
  existingSecret: ""
  # Additional DNS names for the certificate that the chart creates, such as that of a load balancer.
  extraNames: []

# Let a drain evict only one rank of a run or a cluster at a time.
podDisruptionBudget:
  enabled: true

# Only the pods of the release may reach the port for cluster traffic. Outgoing traffic is not restricted.
networkPolicy:
  enabled: true
  # Who else may reach the API, as peers of a NetworkPolicy. The default is all pods of the namespace.
  apiFrom:
    - podSelector: {}
  # Who may reach the port for health and metrics. Empty means everyone.
  metricsFrom: []

# For shapes run and cluster. The rules and the dashboard cover all releases, so install them with a single,
# long-lived release: those installed by "simnode k8s run" are deleted with its Job.
monitoring:
  # These two need the Prometheus Operator.
  podMonitor: false
  prometheusRule: false
  # A ConfigMap with the label grafana_dashboard, which Grafana's sidecar loads.
  dashboard: false
  # Time between scrapes.
  interval: 15s
  # Labels by which your Prometheus selects monitors and rules, such as {release: prometheus}.
  labels: {}

# Resources of each pod. simnode adapts its thread count and heap size to the limits; without a CPU limit or workers,
# each pod uses all CPUs of its node.
resources:
  requests:
    cpu: 100m
    memory: 128Mi

# Name of a LocalQueue of Kueue.
queueName: ""
priorityClassName: ""
# A gang scheduler, such as Volcano's, starts all ranks of a run or none. Name its group in podLabels or podAnnotations.
schedulerName: ""
nodeSelector: {}
tolerations: []
affinity: {}
# A constraint without labelSelector applies to the pods of the release.
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway

# The pods never call Kubernetes and mount no token for it. An account can grant them a cloud role for storage.url.
serviceAccountName: ""
# These meet the Pod Security Standard "restricted". Where the platform assigns the IDs, set them to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Labels for all objects, and labels and annotations for the pods.
labels: {}
podLabels: {}
podAnnotations: {}
# Extras for the container. Every node setting has a variable, such as {name: SIMNODE_LOG_FORMAT, value: json}.
extraEnv: []
# Further flags of the pods' command, "simnode node" or "simnode sweep", such as [--lost-after=5m].
extraArgs: []
extraVolumes: []
extraVolumeMounts: []
