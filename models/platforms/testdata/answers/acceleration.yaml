# To reach or to lose a speed v at the rate a takes the time v / a and the distance v² / 2a: here 15 s and 225 m, and 6 s and 90 m.
model: platforms
end: 4 min
templates:
  car:
    vars: {mark: 0 m}
    parts: {move: {is: mover, speed: 30 m/s, acceleration: 2 m/s2, deceleration: 5 m/s2}}
    rules:
      - {on: start, do: move.head(40 deg)}
      - {when: speed > 29.999 m/s, once: true, do: "observe(run_up_time, now); observe(run_up, move.travelled)"}
      - {at: 1 min, do: mark = move.travelled; move.stop()}
      - {when: now > 1 min and speed == 0 m/s, once: true, do: "observe(braking_time, now - 1 min); observe(braking, move.travelled - mark)"}
      - {at: 2 min, do: "move.go(ahead(position, 0 deg, 1 km))"}
      - {at: 3 min, do: "move.go(ahead(position, 90 deg, 70 m))"}
      - {on: move.arrived, if: now < 3 min, do: "observe(trip_time, now - 2 min)"}
      - {on: move.arrived, if: now > 3 min, do: "observe(hop_time, now - 3 min)"}
platforms: [{template: car}]
