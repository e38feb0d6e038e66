# Birds from a random start find one direction. Without noise they agree more, with much they never do.
model: flock
title: A flock finds its direction
seed: 1
end: 2 min

params:
  birds: 1000
  sight: 40 m
  noise: 10 deg

titles:
  order: {title: Alignment at the end, rank: 1, doc: 1 if all birds fly the same way.}
  series.neighbours: Birds in sight
