# For "promtool test rules". Cluster "well" must raise no alert, and cluster "ill" raises all.
rule_files: [../chart/monitoring/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - {series: 'up{job="other", instance="x"}', values: 0x40}
      - {series: 'up{job="well", instance="a"}', values: 1x40}
      - {series: 'simnode_term{job="well", instance="a"}', values: 1x30 2x10}
      - {series: 'simnode_leader{job="well", instance="a"}', values: 1x40}
      - {series: 'simnode_leader{job="well", instance="b"}', values: 0x40}
      - {series: 'simnode_recoveries{job="well", instance="a", job_id="job-1"}', values: 0x20 1x5 2x5 3x10}
      - {series: 'simnode_simulated_seconds{job="well", instance="a"}', values: 0+60x40}
      - {series: 'simnode_load_imbalance{job="well", instance="a", job_id="job-1"}', values: 3x20 1x20}

      - {series: 'up{job="ill", instance="b"}', values: 1x10 0x30}
      - {series: 'simnode_term{job="ill", instance="b"}', values: 1x10}
      - {series: 'simnode_term{job="ill", instance="a"}', values: 1+1x40}
      - {series: 'simnode_leader{job="ill", instance="a"}', values: 0x40}
      - {series: 'simnode_loop_idle_seconds{job="ill", instance="a"}', values: 0+60x40}
      - {series: 'simnode_log_disk_full{job="ill", instance="a"}', values: 1x40}
      - {series: 'simnode_checkpoint_trouble{job="ill", instance="a", job_id="job-1"}', values: 1x40}
      - {series: 'simnode_archive_trouble{job="ill", instance="a", job_id="job-1"}', values: 1x40}
      - {series: 'simnode_recoveries{job="ill", instance="a", job_id="job-1"}', values: 0x20 1x4 2x4 3x4 4x8}
      - {series: 'simnode_simulated_seconds{job="ill", instance="a"}', values: 5x40}
      - {series: 'simnode_load_imbalance{job="ill", instance="a", job_id="job-1"}', values: 3x40}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertstate="firing"})
        eval_time: 40m
        exp_samples: [{labels: '{job="ill"}', value: 10}]
