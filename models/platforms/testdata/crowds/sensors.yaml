# Long lists of contacts and tracks, which rules change in the middle of scans, and a few hostiles.
model: platforms
end: 1 min
sides: {blue: {hostile: [red]}, red: {}}
groups: [alert]
areas: {field: {centre: [0 m, 0 m], radius: 2 km}}
templates:
  guard:
    parts: {eye: {is: sensor, range: 1400 m, sees: blue}}
  post:
    parts:
      eye: {is: sensor, range: 900 m}
      radar: {is: sensor, range: 3 km, every: 4 s, probability: 0.5}
      ear: {is: sensor, range: 3 km, every: 1 s, sees: alert}
      plot: {is: tracker, confirm: 2, timeout: 7 s}
    rules:
      - {on: radar.lost, do: count(losses)}
      - {on: radar.detected, if: chance(0.05), do: plot.drop(it.id)}
      - {on: radar.detected, if: chance(0.003), do: plot.switch_off()}
      - {on: radar.detected, if: chance(0.01), do: plot.switch_on()}
  walker:
    side: blue
    parts:
      move: {is: mover, speed: 60 m/s}
      eye: {is: sensor, range: 3 km, every: exponential(20 s), sees: hostile}
    rules:
      - {rate: 3/min, do: move.go(anywhere(field))}
      - {rate: 1/h, do: side = red}
      - {rate: 1/h, do: join(alert)}
      - {rate: 9/h, do: remove()}
platforms:
  - {template: post}
  - {template: guard}
  - {template: guard, count: 2, in: field}
  - {template: walker, count: 250, in: field}
