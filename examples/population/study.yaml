model: population
end: 120 d
params:
  people: people.parquet
record:
  formats: [parquet]
  interval: 1 d
  by_label: [cases, ill]
