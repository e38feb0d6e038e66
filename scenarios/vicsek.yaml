# 10,000 birds on a torus, for 100 steps.
model: vicsek
title: A swarm of birds
seed: 1
end: 100 s

params:
  birds: 10000
  side: 3 km
  sight: 50 m
  noise: 20 deg # with more than about 60 deg, the birds find no common heading
