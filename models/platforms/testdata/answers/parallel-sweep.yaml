# Parallel tracks at a spacing S find erf(sqrt(pi) W / 2S) of the targets under the inverse cube
# law: 0.789909 if the sweep width W is S. The formula is for endless tracks on all sides and no limit
# to the range, so the search is far larger than the place of the rafts, and the range is long.
model: platforms
end: 30 h
params: {rafts: 1000}
areas:
  box: {west: -50 km, east: 50 km, south: -50 km, north: 50 km}
  middle: {west: -2 km, east: 2 km, south: -2 km, north: 2 km}
templates:
  aircraft:
    parts:
      move: {is: mover, speed: 100 m/s}
      eye: {is: sensor, law: inverse-cube, sweep_width: 1 km, range: 100 km, every: 2 s, lose_after: never}
    rules:
      - {on: start, do: "move.sweep(box, 1 km)"}
      - {on: eye.found, do: count(found)}
      - {on: move.arrived, do: eye.switch_off()}
  raft: {}
platforms:
  - {template: aircraft, at: [-50 km, -50 km]}
  - {template: raft, count: params.rafts, in: middle}
results: {share: found / params.rafts}
