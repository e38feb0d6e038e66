# An invented town on a river with two bridges, a one-way circuit around its market, and a bypass.
model: traffic
title: Traffic in a small town
seed: 1
end: 1 h

params:
  junctions: data/traffic-town/junctions.csv
  roads: data/traffic-town/roads.csv
  density: 0.08
  top_speed: 3  # 81 km/h
  slowdown: 0.25
  warmup: 10 min
