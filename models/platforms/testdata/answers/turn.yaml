# At 100 m/s and a bank of 30 deg, a turn has the radius v² / (g tan φ) = 1766.2 m, and half a circle takes π r / v = 55.49 s.
model: platforms
end: 70 s
space: {kind: earth}
places: {entry: {lat: 50 deg, lon: 8 deg}}
templates:
  plane:
    vars: {farthest: 0 m}
    parts: {move: {is: mover, speed: 100 m/s, bank: 30 deg, start_course: 0 deg}}
    rules:
      - {on: start, do: move.head(170 deg)}
      - {at: 40 s, do: move.head(270 deg)}
      - {every: 10 ms, if: distance(entry) > farthest, do: "farthest = distance(entry); gauge(diameter, farthest); gauge(reached, now)"}
platforms: [{template: plane, at: entry}]
results: {radius: diameter.last / 2, half_turn: reached.last}
