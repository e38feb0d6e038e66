# run.zip is an exported checkpoint of this scenario, from the program before roads were corrected.
model: platforms
end: 2 h
space: {kind: earth}
places:
  west: {lat: 50 deg, lon: 10.0002 deg}
  east: {lat: 50.0003 deg, lon: 10.0095 deg}
services:
  city: {is: roads, file: town.geojson, trips: 60}
templates:
  van:
    vars: {legs: 0}
    rules:
      - {on: start, do: move.go(east)}
      - on: move.arrived
        do: |
          legs += 1
          observe(arrival, now)
          if legs == 1: move.go(west)
          if legs == 2: move.go(east)
    parts: {move: {is: driver, roads: city, speed: 0.7 m/s}}
  on_lines:
    extends: van
    parts: {move: {roads: town.geojson}}
  on_table:
    extends: van
    parts: {move: {roads: roads.csv, nodes: nodes.csv}}
platforms:
  - {template: van, at: west}
  - {template: on_lines, at: west}
  - {template: on_table, at: west}
