# A pasture of 10,000 cells, for 100 steps.
model: wolf-sheep
title: Wolves, sheep and grass
seed: 1
end: 100 s

params:
  activation: one-after-another # or in-batches or all-at-once, which can use several cores and nodes
  side: 100
  sheep: 1000
  wolves: 500
  regrowth: 10
