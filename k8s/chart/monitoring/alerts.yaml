# Prometheus alert rules for simnode. They identify a cluster by the label "job", so scrape each cluster as one job.
groups:
  - name: simnode
    rules:
      - alert: SimnodeNodeDown
        expr: up == 0 and on (job, instance) max_over_time(simnode_term[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} is not responding"
          description: Restart the node with its name and data directory, or remove it with simnode drain.
      # A deleted pod is not a target, so it has no "up" series. The other nodes mark it as dead, and then forget it.
      - alert: SimnodeNodesGone
        expr: >-
          (max by (job) (simnode_nodes{state="alive"}) < max by (job) (max_over_time(simnode_nodes{state="alive"}[1h]))
            or max by (job) (simnode_nodes{state="dead"}) > 0)
          unless on (job) up == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has lost nodes"
          description: Unless it was scaled down on purpose, use kubectl get pods to find out why the nodes are not being replaced.
      - alert: SimnodeClusterGone
        expr: max by (job) (max_over_time(up{shape="cluster"}[1h])) unless on (job) up
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "The standing cluster {{ $labels.job }} has no pods"
          description: Unless it was removed on purpose, use kubectl describe statefulset to find out why.
      - alert: SimnodeNoCoordinator
        expr: max by (job) (simnode_leader) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no coordinator"
          description: No job advances until more than half of the voters can reach each other. simnode nodes shows which are missing.
      - alert: SimnodeFrequentElections
        expr: max by (job) (changes(simnode_term[15m])) > 5
        labels: {severity: warning}
        annotations:
          summary: "The coordinator of {{ $labels.job }} keeps changing"
          description: Look for nodes that are short of CPU time, slow disks and lost packets.
      - alert: SimnodeLoopStuck
        expr: simnode_loop_idle_seconds > 30
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "The control loop of {{ $labels.instance }} is stuck"
          description: Read the node's log and check its disk, then restart it.
      - alert: SimnodeLogDiskFull
        expr: simnode_log_disk_full == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} is full"
          description: The node cannot write the cluster log. Free space in its data directory, or enlarge the volume.
      - alert: SimnodeCertificateExpiring
        expr: min by (job) (simnode_certificate_remaining_seconds) < 30 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: "A certificate of {{ $labels.job }} expires within 30 days"
          description: After that the node cannot connect. Renew the Secret on Kubernetes, or use simnode certs elsewhere.
      - alert: SimnodeCheckpointsFailing
        expr: simnode_checkpoint_trouble == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job_id }} of {{ $labels.job }} cannot store checkpoints"
          description: A failure would lose all work since the last checkpoint. simnode status shows the reason.
      - alert: SimnodeArchiveFailing
        expr: max by (job, job_id) (simnode_archive_trouble) == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job_id }} of {{ $labels.job }} cannot copy checkpoints to the archive"
          description: New checkpoints exist only on the nodes. Check the space and the credentials of the archive.
      - alert: SimnodeFrequentRollbacks
        expr: max by (job, job_id) (delta(simnode_recoveries[30m])) > 3.5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job_id }} of {{ $labels.job }} keeps rolling back"
          description: Nodes are being lost. Look for evictions and for nodes that run out of memory.
      # All nodes count the same jobs. increase() would count the log replay of a restarted node as more failures.
      - alert: SimnodeJobFailed
        expr: >-
          max by (job) (simnode_jobs_ended_total{outcome="failed"})
            > min_over_time(max by (job) (simnode_jobs_ended_total{outcome="failed"})[1h:1m])
        labels: {severity: warning}
        annotations:
          summary: "A job of {{ $labels.job }} has failed within the last hour"
          description: simnode status shows the reason.
      - alert: SimnodeJobStalled
        expr: changes(simnode_job_simulated_seconds[5m]) == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Simulated time is not advancing in {{ $labels.job_id }} of {{ $labels.job }}"
          description: Unless the job was paused on purpose, use simnode status to see what it is waiting for.
      - alert: SimnodeLoadImbalance
        expr: simnode_load_imbalance > 2
        for: 30m
        labels: {severity: info}
        annotations:
          summary: "One worker of {{ $labels.job_id }} of {{ $labels.job }} has more than twice the mean load"
          description: The other workers are waiting for it. Use more regions, or --balance auto.
