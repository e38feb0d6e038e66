# Searchers that sweep, at random, as much as the area has, find 1 - exp(-1) = 0.632121 of the
# targets. Here 1,000 of them sweep 10 m at 10 m/s for 1,000 s, on a torus of 100 km2.
model: platforms
end: 1000 s
space: {kind: torus, size: [10 km, 10 km]}
params: {rafts: 10000}
templates:
  searcher:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules: [{on: start, do: "move.head(uniform(0 deg, 360 deg))"}]
  # Seeing is mutual, so each raft can tell when it is first seen.
  raft:
    parts: {eye: {is: sensor, law: definite-range, sweep_width: 10 m, sees: [searcher]}}
    rules: [{on: eye.found, do: "count(found); remove()"}]
platforms:
  - {template: searcher, count: 1000, in: everywhere}
  - {template: raft, count: params.rafts, in: everywhere}
results: {share: found / params.rafts}
