# For "promtool test rules". Cluster "well" must raise no alert, and cluster "ill" raises all
# that need its pods.
rule_files: [../chart/monitoring/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="other", instance="x"}', values: 0x40}
      - {series: 'up{job="well", instance="a"}', values: 1x40}
      - {series: 'simnode_term{job="well", instance="a"}', values: 1x30 2x10}
      - {series: 'simnode_leader{job="well", instance="a"}', values: 1x40}
      - {series: 'simnode_leader{job="well", instance="b"}', values: 0x40}
      - {series: 'simnode_certificate_remaining_seconds{job="well", instance="a"}', values: 2600000-60x40}
      - {series: 'simnode_recoveries{job="well", instance="a", job_id="job-1"}', values: 0x20 1x5 2x5 3x10}
      - {series: 'simnode_jobs_ended_total{job="well", instance="a", outcome="done"}', values: 0+1x40}
      - {series: 'simnode_jobs_ended_total{job="well", instance="a", outcome="failed"}', values: 2x40}
      - {series: 'simnode_jobs_ended_total{job="well", instance="b", outcome="failed"}', values: 2x20 0 2x18}
      - {series: 'simnode_job_simulated_seconds{job="well", instance="a", job_id="job-1"}', values: 0+60x40}
      - {series: 'simnode_load_imbalance{job="well", instance="a", job_id="job-1"}', values: 3x20 1x20}

      - {series: 'up{job="ill", instance="b"}', values: 1x10 0x30}
      - {series: 'simnode_term{job="ill", instance="b"}', values: 1x10}
      - {series: 'simnode_term{job="ill", instance="a"}', values: 1+1x40}
      - {series: 'simnode_leader{job="ill", instance="a"}', values: 0x40}
      - {series: 'simnode_loop_idle_seconds{job="ill", instance="a"}', values: 0+60x40}
      - {series: 'simnode_certificate_remaining_seconds{job="ill", instance="a"}', values: 2593000-60x40}
      - {series: 'simnode_log_disk_full{job="ill", instance="a"}', values: 1x40}
      - {series: 'simnode_checkpoint_trouble{job="ill", instance="a", job_id="job-1"}', values: 1x40}
      - {series: 'simnode_archive_trouble{job="ill", instance="a", job_id="job-1"}', values: 1x40}
      - {series: 'simnode_recoveries{job="ill", instance="a", job_id="job-1"}', values: 0x20 1x4 2x4 3x4 4x8}
      - {series: 'simnode_jobs_ended_total{job="ill", instance="a", outcome="failed"}', values: 0x20 1x19}
      - {series: 'simnode_job_simulated_seconds{job="ill", instance="a", job_id="job-1"}', values: 0+60x40}
      - {series: 'simnode_job_simulated_seconds{job="ill", instance="a", job_id="job-2"}', values: 5x40}
      - {series: 'simnode_load_imbalance{job="ill", instance="a", job_id="job-1"}', values: 3x40}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{job="ill"}', value: 12}]

  # Pods vanish after 10 minutes, and their series with them.
  - interval: 1m
    input_series:
      # The others forget the pod after two minutes, unless they need its vote.
      - {series: 'up{job="forgotten", shape="cluster", instance="a"}', values: 1x100}
      - {series: 'up{job="forgotten", shape="cluster", instance="b"}', values: 1x10 stale}
      - {series: 'simnode_nodes{job="forgotten", instance="a", state="alive"}', values: 5x10 4x90}
      - {series: 'simnode_nodes{job="forgotten", instance="a", state="dead"}', values: 0x10 1 1 0x88}
      - {series: 'up{job="voter", shape="run", instance="a"}', values: 1x100}
      - {series: 'simnode_nodes{job="voter", instance="a", state="alive"}', values: 3x10 2x90}
      - {series: 'simnode_nodes{job="voter", instance="a", state="dead"}', values: 0x10 1x90}
      - {series: 'up{job="all", shape="cluster", instance="a"}', values: 1x10 stale}
      - {series: 'simnode_nodes{job="all", instance="a", state="alive"}', values: 3x10 stale}

      - {series: 'up{job="replaced", shape="run", instance="a"}', values: 1x100}
      - {series: 'up{job="replaced", shape="run", instance="b"}', values: 1x10 stale}
      - {series: 'up{job="replaced", shape="run", instance="c"}', values: _x13 1x87}
      - {series: 'simnode_nodes{job="replaced", instance="a", state="alive"}', values: 2x10 1 1 2x88}
      - {series: 'simnode_nodes{job="replaced", instance="a", state="dead"}', values: 0x10 1 1 0x88}
      - {series: 'up{job="finished", shape="run", instance="a"}', values: 1x10 stale}
      - {series: 'simnode_nodes{job="finished", instance="a", state="alive"}', values: 3x9 1 stale}
    promql_expr_test:
      - expr: count by (job, alertname) (ALERTS{alertstate="firing"})
        eval_time: 17m
        exp_samples:
          - {labels: '{job="forgotten", alertname="SimnodeNodesGone"}', value: 1}
          - {labels: '{job="voter", alertname="SimnodeNodesGone"}', value: 1}
          - {labels: '{job="all", alertname="SimnodeClusterGone"}', value: 1}
      - expr: count by (job, alertname) (ALERTS{alertstate="firing"})
        eval_time: 90m
        exp_samples: [{labels: '{job="voter", alertname="SimnodeNodesGone"}', value: 1}]
