model: platforms
end: 10 s
space: {kind: plane, max: [1 km, 1 km]}
templates:
  boat:
    parts: {move: {is: mover, speed: 10 m/s}}
    rules:
      - {on: start, do: "move.go(point(900 m, 200 m))"}
      - {at: 1 s, every: 1 s, do: count(ticks)}
      - {every: exponential(1 s), do: count(calls)}
platforms:
  - {template: boat, name: Ada, at: {x: 100 m, y: 200 m}}
  - {template: boat, count: 2, at: {x: 700 m, y: 800 m}}
