# 400 birds on a torus, for 100 steps.
model: boids
title: Flocking
seed: 1
end: 100 s

params:
  activation: one-after-another # or in-batches or all-at-once, which can use several cores and nodes
  birds: 400
  side: 150 m
  sight: 15 m
