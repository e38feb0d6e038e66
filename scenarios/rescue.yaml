# Rafts drift south-east of New York. A lifeboat takes two drones out, which search the area and report what they find.
# The lifeboat picks up the rafts, the nearest first, and takes the drones back when their batteries run low.
model: platforms
title: Search and rescue at sea
end: 4 h
space: {kind: earth, west: -74.05 deg, east: -73.7 deg, south: 40.3 deg, north: 40.5 deg}
ranges: slant

params: {rafts: 5, spacing: 0.6 NM}

places: {station: {lat: 40.43 deg, lon: -73.99 deg}}
areas:
  box: {west: -73.9 deg, east: -73.8 deg, south: 40.35 deg, north: 40.42 deg}
  north_half: {west: -73.9 deg, east: -73.78 deg, south: 40.385 deg, north: 40.425 deg}
  south_half: {west: -73.9 deg, east: -73.78 deg, south: 40.35 deg, north: 40.385 deg}
sides: {rescue: {friendly: [public]}, public: {}}
messages: {sighting: {target: platform, at: position}}

templates:
  unit:
    side: rescue
    parts: {vhf: {is: radio, range: 30 km, delay: 2 s, loss: 0.05}}

  drone:
    extends: unit
    vars: {sector: box}
    parts:
      move: {is: mover, speed: 40 kt, altitude: 120 m, sight: 30 km, drain: 0.8 kW}
      eye: {is: sensor, law: inverse-cube, sweep_width: 0.6 NM, range: 2 NM, every: 5 s, sees: [raft]}
      battery: {is: store, capacity: 1 kWh}
    rules:
      - {on: [launched, move.arrived], do: "move.sweep(sector, params.spacing)"}
      - {on: eye.found, do: "vhf.send(sighting(it.id, it.position))"}
      - {when: battery.share < 0.25, do: move.dock(parent)}
      - {on: boarded, after: 30 min, do: "battery.fill(); disembark()"}

  lifeboat:
    extends: unit
    aboard: {drone: 2}
    parts:
      move: {is: mover, speed: 25 kt, sight: 1 NM}
      chart: {is: tracker, reports: [sighting], timeout: 3 h}
      winch: {is: effector, reach: 30 m, takes: 4 min, removes: true}
    rules:
      - {on: start, do: "move.go(point(40.42 deg, -73.9 deg))"}
      - {at: 10 min, do: "launch(drone, sector=north_half); launch(drone, sector=south_half)"}
      - {on: chart.confirmed, do: "observe(found_after, now)"}
      - {every: 10 s, if: move.idle and not winch.busy and chart.count > 0, do: "move.intercept(chart.nearest, chart.nearest)"}
      - {on: move.arrived, if: it.target != nobody, do: winch.use(it.target)}
      - {on: move.lost, do: chart.drop(it.target)}
      - {on: winch.done, do: "chart.drop(it.target); observe(rescued_after, now)"}

  raft:
    side: public
    parts: {move: {is: drifter, current: 0.5 kt, toward: 70 deg, spread: 0.2 kt}}

platforms:
  - {template: lifeboat, name: Seahorse, at: station}
  - {template: raft, count: params.rafts, in: box}

results: {saved: rescued_after.count / params.rafts}

titles:
  saved:
    title: Share of rafts rescued
    rank: 1
    better: higher
    doc: The rafts that the lifeboat has picked up.
  found_after.mean:
    title: Mean time until a raft is found
    rank: 2
    doc: The time until a raft is on the lifeboat's chart, averaged over those that were found.
  rescued_after.mean:
    title: Mean time until a raft is rescued
    rank: 3
    doc: The time until a raft is picked up, averaged over those that were.
  rescued_after.max:
    title: Last rescue after
    rank: 4
    doc: The time from the start until the last of the rescued rafts was picked up.
  found_after:
    title: Time until found
    better: lower
    doc: The time from the start until a raft is on the lifeboat's chart.
  rescued_after:
    title: Time until rescue
    better: lower
    doc: The time from the start until a raft is picked up.
