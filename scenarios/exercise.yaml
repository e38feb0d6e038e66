# A coastal radar, a blue frigate and patrol plane, and a red corvette off Monterey. Other simulators add ships and
# aircraft, by HLA or DIS. The radar records all that it finds, and the frigate takes the commands "go" and "halt".
# A detonation of another simulator on the frigate, or within 50 m of it, removes it.
model: platforms
title: An exercise with other simulators
end: 1 h
space: {kind: earth}
ranges: slant

sides: {blue: {hostile: [red]}, red: {}}
places: {bay: {lat: 36.7 deg, lon: -122.2 deg}}
areas: {approaches: {centre: bay, radius: 5 km}}

templates:
  station:
    side: blue
    accepts: [ships.update, planes.update, others.update]
    parts:
      radar: {is: sensor, range: 100 km, every: 1 s}
      ships: {is: traffic, of: ship}
      planes: {is: traffic, of: aircraft}
      others: {is: traffic, of: other}
    rules:
      - on: radar.found
        record: detections
        columns: {target: it.id, template: it.template, relation: it.relation, at: it.position, distance: it.distance}
      - {on: radar.found, if: it.template == ship or it.template == aircraft or it.template == other, do: count(outsiders_found)}

  frigate:
    side: blue
    accepts: {move.go: {as: go}, move.stop: {as: halt}}
    parts:
      move: {is: mover, speed: 20 kt}
      combat: {is: combat, radius: 50 m}
    rules:
      - {on: start, do: move.head(270 deg)}
      - {on: combat.hit, do: remove()}
  patrol_plane:
    side: blue
    parts: {move: {is: mover, speed: 200 kt, altitude: 1500 m}}
    rules: [{on: start, do: "move.orbit(bay, 10 km)"}]
  corvette:
    side: red
    parts: {move: {is: mover, speed: 25 kt}}
    rules: [{on: start, do: "move.go(anywhere(approaches))"}]

  # These stand for the entities of other simulators.
  ship:
    parts: {move: {is: reckoner, max_speed: 100 kt}}
  aircraft:
    parts: {move: {is: reckoner, max_speed: 1000 m/s}}
  other:
    parts: {move: {is: reckoner, max_speed: 1000 m/s}}

platforms:
  - {template: station, name: Pinos, at: {lat: 36.63 deg, lon: -121.93 deg}}
  - {template: frigate, name: Resolute, at: {lat: 36.7 deg, lon: -122 deg}}
  - {template: patrol_plane, name: Petrel, at: {lat: 36.79 deg, lon: -122.2 deg, alt: 1500 m}}
  - {template: corvette, name: Marlin, at: {lat: 36.5 deg, lon: -122.7 deg}}

titles:
  outsiders_found:
    title: Outside platforms found
    rank: 1
    doc: How often the radar found a platform of another simulator. Until one joins, this stays 0.
  strength.blue:
    title: Blue strength at the end
    rank: 2
    doc: What is left of the blue side.
  strength.red:
    title: Red strength at the end
    rank: 3
    doc: What is left of the red side.
  declined_inputs: {rank: 4}
  series.detections: Platforms found by the radar
