# Forks of a run of study.yaml: give the sweep that run's checkpoint with --from.
model: population
end: 120 d
warm_up: 0 s  # the attack rates include those who were infected before the fork
params:
  people: people.parquet
record:
  interval: 1 d
  by_label: [cases, ill]
sweep:
  vary:
    params.policy: [none, close_work, shield_old]
  replications: 10
  baseline: {params.policy: none}
  over_time: [cases, ill]
