# 2,000 rangers look for 8,000 animals in a reserve. Each sighting goes out by radio, and a few of those who hear it come over.
model: platforms
end: 20 min
streams: stable
areas: {reserve: {west: 0 km, east: 60 km, south: 0 km, north: 60 km}}
messages: {sighting: {at: position}}
templates:
  animal:
    parts: {move: {is: mover, speed: 1.5 m/s}}
    process: |
      while true:
        wait(move.go(ahead(position, uniform(0 deg, 360 deg), uniform(50 m, 400 m))))
        wait(exponential(2 min))
  ranger:
    parts:
      move: {is: mover, speed: 20 km/h}
      eye: {is: sensor, range: 400 m, every: 2 s, first: "uniform(0 s, 2 s)", sees: animal}
      vhf: {is: radio, range: 2 km, delay: 5 ms, loss: 0.1}
    rules:
      - {on: start, do: move.wander(reserve)}
      - {on: eye.detected, do: "count(seen); vhf.send(sighting(it.position))"}
      - {on: vhf.sighting, if: chance(0.02), do: "count(called); move.go(it.at)"}
      - {on: move.arrived, if: move.idle, do: move.wander(reserve)}
platforms:
  - {template: animal, count: 8000, in: reserve}
  - {template: ranger, count: 2000, in: reserve}
results: {sightings: seen, calls: called}
