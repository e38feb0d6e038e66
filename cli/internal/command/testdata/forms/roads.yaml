model: platforms
end: 10 min
space: {kind: plane, max: [1 km, 1 km]}
services:
  city: {is: roads, file: links.csv, nodes: junctions.csv, trips: trips.csv}
templates:
  van:
    parts: {move: {is: driver, roads: city, speed: 10 m/s}}
    rules: [{at: 8 min, do: "move.go(point(850 m, 200 m))"}]
platforms: [{template: van, at: {x: 100 m, y: 200 m}}]
