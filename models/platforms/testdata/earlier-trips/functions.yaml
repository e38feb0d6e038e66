model: platforms
services:
  city:
    is: roads
    file: links.csv
    nodes: nodes.csv
    zones: zones.csv
    trips: trips.csv
    matrix: matrix.csv
    profile: [0, 1]
    scale: 1.5
    delays: functions
