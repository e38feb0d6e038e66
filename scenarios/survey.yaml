# Two drones survey a valley for sites that need attention. A ridge hides the valley from their base, so their reports
# get through only by way of a third drone, which circles above the ridge. Try --set params.relays=0.
model: platforms
title: Drones that survey and relay over terrain
end: 50 min
space: {kind: plane, max: [12 km, 12 km, 2 km]}

params: {sites: 40, relays: 1, relay_altitude: 1200 m}

services:
  ground: {is: grid, file: data/survey/ridge.asc}
places: {home: [1500 m, 6 km, 130 m], ridge: [5 km, 6 km]}
areas:
  valley: {west: 7 km, east: 11 km, south: 2 km, north: 10 km}
  north: {west: 7 km, east: 11 km, south: 6 km, north: 10 km}
  south: {west: 7 km, east: 11 km, south: 2 km, north: 6 km}
routes:
  over_the_ridge: [[3500 m, 6 km, 800 m], [6 km, 6 km, 800 m], [7 km, 6 km, 450 m]]
sides: [team]
messages: {report: {site: platform, at: position}}

templates:
  node:
    side: team
    parts: {link: {is: radio, range: 8 km, delay: 200 ms, loss: "0.2 * pow(it.distance / 8 km, 2)"}}

  base:
    extends: node
    parts: {map: {is: tracker, reports: [report], timeout: 1 d}}
    rules:
      - {on: map.confirmed, do: "gauge(mapped, by=1)"}

  drone:
    extends: node
    parts:
      move: {is: mover, speed: 20 m/s, climb: 8 m/s, drain: 700 W}
      battery: {is: store, capacity: 600 Wh}

  surveyor:
    extends: drone
    vars: {sector: north}
    parts:
      camera: {is: sensor, range: 600 m, every: 4 s, probability: 0.6, sees: [site], target_height: 2 m}
      task: {is: machine, states: [outbound, surveying, returning]}
    rules:
      - {on: start, do: move.follow(over_the_ridge)}
      - {on: move.arrived, if: task.outbound, do: task.go(surveying)}
      - {on: task.surveying, do: "move.set_altitude(450 m); move.sweep(sector, 800 m)"}
      - {on: camera.found, do: "count(sightings); link.send(report(it.id, it.position))"}
      - {on: move.waypoint, if: task.surveying and battery.share < 0.3, do: task.go(returning)}
      - {on: move.arrived, if: task.surveying and task.elapsed > 0 s, do: task.go(returning)}
      - {on: task.returning, do: "move.set_altitude(800 m); move.go(home)"}

  relay:
    extends: drone
    parts: {move: {altitude: params.relay_altitude}, link: {relay: true}}
    rules:
      - {on: start, do: "move.orbit(ridge, 500 m)"}

  site: {}

platforms:
  - {template: base, name: Base, at: home}
  - {template: surveyor, name: North, at: home}
  - {template: surveyor, name: South, at: home, vars: {sector: south}}
  - {template: relay, count: params.relays, at: home}
  - {template: site, count: params.sites, in: valley}

results: {share_mapped: mapped.last / params.sites}

titles:
  share_mapped:
    title: Share of sites mapped
    rank: 1
    better: higher
    doc: The sites of which a report has reached the base.
  mapped.last:
    title: Sites mapped
    rank: 2
    doc: The sites on the map of the base at the end.
  sightings:
    title: Sightings
    rank: 3
    doc: How often a drone's camera found a site.
  mapped:
    title: Sites on the map
    better: higher
    doc: The sites of which a report has reached the base so far.
  series.surveyor.task: What the drones are doing
  series.surveyor.task.outbound: Drones on their way out
  series.surveyor.task.surveying: Drones surveying
  series.surveyor.task.returning: Drones returning or back
