# 100,000 platforms that look around once a second. The lookahead is the default, 100 ms.
model: platforms
end: 15 s
space: {kind: plane, max: [31623 m, 31623 m]}
params: {walkers: 100000}
templates:
  walker:
    parts:
      move: {is: mover, speed: 10 m/s}
      eye: {is: sensor, range: 100 m, every: 1 s, first: "uniform(0 s, 1 s)"}
    rules:
      - {on: start, do: move.wander(everywhere)}
      - {on: eye.detected, if: it.distance < 30 m, do: count(close)}
platforms: [{template: walker, count: params.walkers, in: everywhere}]
