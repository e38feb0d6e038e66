# Passes also begin and end because satellites, sites and relations change.
model: platforms
end: 15 min
space: {kind: earth}
sides: {blue: {hostile: [red]}, red: {}}
areas: {land: {west: -10 deg, east: 30 deg, south: 36 deg, north: 55 deg}}
templates:
  satellite:
    side: red
    parts: {orbit: {is: orbiter, tolerance: 100 km}}
    rules: [{rate: 1/h, do: "side = choice(blue, red)"}, {rate: 0.3/h, do: remove()}]
  site:
    side: blue
    parts: {sky: {is: passes, sees: hostile}, move: {is: mover, speed: 200 m/s}}
    rules:
      - {rate: 4/h, do: move.go(anywhere(land))}
      - {rate: 4/h, do: sky.switch_off()}
      - {rate: 60/h, do: sky.switch_on()}
      - {rate: 8/h, do: "side = choice(blue, red)"}
      - {rate: 9/h, do: "set_relation(red, choice(hostile, neutral))"}
platforms:
  - {template: satellite, walker: {altitude: 1500 km, inclination: 60 deg, satellites: 200, planes: 10, phasing: 1}}
  - {template: site, count: 3, in: land}
