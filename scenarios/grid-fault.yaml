# The only line between the north and the city fails at 5,000 ms. Its breaker opens at 5,080 ms, the northern
# generation is an island from 5,200 ms, and the rest sheds 150 MW at 5,230 ms.
# The harbour's agent falls silent at 5,500 ms and is marked as lost after three missing heartbeats.
model: grid
title: A line fault splits a grid
seed: 1
end: 10 s

params:
  units: data/grid-fault/units.csv
  buses: data/grid-fault/buses.csv
  lines: data/grid-fault/lines.csv
  faults: data/grid-fault/faults.csv
  peak: 500 MW
  breaker_delay: 80 ms
  islanding_delay: 120 ms
  shedding_delay: 30 ms
  heartbeat: 1 s
  missed: 3

titles:
  line_fault_ms: {rank: 1}
  breaker_opened_ms: {rank: 2}
  islanded_ms: {rank: 3}
  load_shed_ms: {rank: 4}
  max_unserved_mw: {rank: 5}
  agent_lost_ms: {rank: 6}
