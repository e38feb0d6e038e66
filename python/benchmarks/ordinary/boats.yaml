# 6,000 fishing boats report their positions every few seconds. 400 buoys with radar question each boat that they find, and it answers.
model: platforms
end: 10 min
streams: stable
areas: {sea: {west: 0 km, east: 200 km, south: 0 km, north: 200 km}}
messages: {report: {at: position}, question: {}, answer: {catch: number}}
templates:
  boat:
    vars: {catch: "uniform(0, 900)"}
    parts:
      move: {is: mover, speed: "uniform(4 kt, 14 kt)"}
      ais: {is: radio, range: 3 km, delay: 27 ms, loss: 0.02}
    rules:
      - {on: start, do: move.wander(sea)}
      - {every: "uniform(8 s, 12 s)", do: ais.send(report(position))}
      - {on: ais.report, if: distance(it.at) < 200 m, do: "count(near_misses); move.wander(sea)"}
      - {on: ais.question, do: ais.send(answer(catch))}
  buoy:
    parts:
      radar: {is: sensor, range: 3 km, every: 3 s, first: "uniform(0 s, 3 s)", sees: boat}
      ais: {is: radio, range: 3 km, delay: 27 ms}
    rules:
      - {on: radar.detected, do: ais.send(question())}
      - {on: ais.answer, do: "observe(declared, it.catch)"}
platforms:
  - {template: boat, count: 6000, in: sea}
  - {template: buoy, count: 400, in: sea}
results: {misses: near_misses, mean_catch: declared.mean}
