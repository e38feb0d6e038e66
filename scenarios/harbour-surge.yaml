# An exercise in Monterey Bay. After two minutes, a crowd of visitors puts out from the moorings, and each stays for three
# minutes. If a paced run cannot keep up with them, it stretches the scans and the lookouts until the surge is over:
#   simnode run harbour-surge --pace 10 --set params.surge=4000
# Other simulators can add ships, by HLA or DIS.
model: platforms
title: A surge of boats in a live exercise
end: 8 min
space: {kind: earth}

params:
  boats: 30     # that are there all the time
  surge: 270    # the mean number of visitors
  moorings: 200

places: {bay: {lat: 36.68 deg, lon: -121.92 deg}}
areas: {harbour: {centre: bay, radius: 4 km}}

templates:
  boat:
    parts:
      move: {is: mover, speed: 12 kt}
      radar: {is: sensor, range: 500 m, every: 1 s, stretch: 16, sees: [boat, ship]}
    rules:
      - {on: start, do: move.wander(harbour)}
      - {on: radar.found, do: count(contacts)}
      # The lookout adds elapsed, and not 1 s, so that the sum holds when it takes fewer turns.
      - {every: 1 s, stretch: 16, if: radar.nearest.distance < 100 m, do: "observe(close_quarters, elapsed)"}
  visitor:
    extends: boat
    rules: [{on: start, after: 3 min, do: remove()}]
  mooring:
    vars: {departures: 0 / s}
    rules:
      - {at: 2 min, do: departures = params.surge / params.moorings / (30 s)}
      - {at: 150 s, do: departures = 0}
      - {rate: departures, do: "spawn(visitor); count(visitors)"}

  station:
    accepts: [ships.update]
    parts: {ships: {is: traffic, of: ship}}
  # This stands for the entities of other simulators.
  ship:
    parts: {move: {is: reckoner, max_speed: 100 kt}}

platforms:
  - {template: station, name: Pinos, at: {lat: 36.63 deg, lon: -121.93 deg}}
  - {template: boat, count: params.boats, in: harbour}
  - {template: mooring, count: params.moorings, in: harbour}

titles:
  contacts:
    title: Contacts found
    rank: 1
    doc: How often a radar found another boat. Stretched scans miss the briefest encounters.
  close_quarters.sum:
    title: Time at close quarters
    rank: 2
    doc: The time that all boats together spent within 100 m of another.
  close_quarters:
    title: Turns at close quarters
    better: lower
    doc: The time since a lookout's last turn, for each turn in which another boat was within 100 m.
  visitors:
    title: Visitors
    rank: 3
    doc: The boats that the surge brought.
