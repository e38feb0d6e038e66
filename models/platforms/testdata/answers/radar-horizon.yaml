# A radar 30 m high finds a boat 2 m high at sqrt(2 k R 30 m) + sqrt(2 k R 2 m) = 28,405 m, where
# k is 4/3 and R the radius of the earth.
model: platforms
end: 1 h
space: {kind: earth}
templates:
  station:
    parts:
      radar: {is: sensor, range: 50 km, horizon: true, height: 30 m, target_height: 2 m}
    rules: [{on: radar.found, do: "observe(found_at, it.distance)"}]
  boat:
    parts: {move: {is: mover, speed: 20 kt}}
    rules: [{on: start, do: move.head(0 deg)}]
platforms:
  - {template: station, at: {lat: 54 deg, lon: 7 deg}}
  - {template: boat, at: {lat: 53.6 deg, lon: 7.1 deg}}
results: {horizon: found_at.max}
