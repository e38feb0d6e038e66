model: platforms
end: 1 d
services: {harbour: {is: tide, amplitude: 2 m}}
templates:
  buoy:
    parts: {depth: {is: meter, error: "normal(0 m, 5 cm)"}}
    rules:
      - {every: 1 h, do: depth.measure()}
      - {on: depth.measured, do: "observe(level, it.level)"}
      - {when: depth.level > 1.5 m, do: count(high_waters)}
platforms: [{template: buoy}]
