# 8,000 people in a town of 10,000 cells, for 20 steps.
model: schelling
title: Schelling's segregation
seed: 1
end: 20 s

params:
  activation: one-after-another # or in-batches or all-at-once, which can use several cores and nodes
  side: 100
  people: 8000
  radius: 2
  wanted: 8
