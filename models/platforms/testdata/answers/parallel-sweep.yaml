# Parallel tracks at a spacing S find erf(sqrt(pi) W / 2S) of the targets under the inverse cube
# law: 0.789909 if the sweep width W is S. The formula is for endless tracks on all sides, so the
# rafts are in the middle of the search; its edges take about 0.003 from the share.
model: platforms
end: 5 h
params: {rafts: 10000}
areas:
  box: {west: -20 km, east: 20 km, south: -20 km, north: 20 km}
  middle: {west: -2 km, east: 2 km, south: -2 km, north: 2 km}
templates:
  aircraft:
    parts:
      move: {is: mover, speed: 100 m/s}
      eye: {is: sensor, law: inverse-cube, sweep_width: 1 km, every: 3 s, lose_after: never}
    rules:
      - {on: start, do: "move.sweep(box, 1 km)"}
      - {on: eye.found, do: count(found)}
      - {on: move.arrived, do: eye.switch_off()}
  raft: {}
platforms:
  - {template: aircraft, at: [-20 km, -20 km]}
  - {template: raft, count: params.rafts, in: middle}
results: {share: found / params.rafts}
