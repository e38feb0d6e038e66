# One server at load 0.8 (M/M/1). In theory, 4 customers are in the system on average and each waits 4 s.
model: queue
title: M/M/1 queue at load 0.8
seed: 1
end: 2 h

params:
  arrival_rate: 0.8 1/s
  service: 1 s        # mean service time
  servers: 1
  warmup: 10 min      # left out of the results; higher loads need longer

record: {steady_state: true}
