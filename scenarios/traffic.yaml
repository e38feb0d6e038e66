# The Nagel-Schreckenberg automaton on a ring. With a top speed of 1, the flow is exactly
# (1 - sqrt(1 - 4 (1 - slowdown) density (1 - density))) / 2, which is 0.25 here.
model: traffic
title: Traffic on a ring road
seed: 1
end: 1 h

params:
  cells: 10000  # of 7.5 m
  top_speed: 1  # cells per step of one second
  slowdown: 0.25
  density: 0.5
  warmup: 20 min

record: {steady_state: true}
