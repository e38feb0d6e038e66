# A flock that is small enough for tests.
model: flock
seed: 1
end: 20 s

params:
  birds: 200
  side: 400 m
