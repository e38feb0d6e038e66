# Three hours of a morning in the centre of Helsinki. The roads and lights are real (© OpenStreetMap contributors), and the trips invented.
# The morning is repeated, and drivers change their routes by the jams of the last. Two ambulances drive to calls in the same traffic.
model: platforms
title: A morning in Helsinki
space: {kind: earth}

params: {demand: 1, mornings: 10}

areas: {centre: {centre: {lat: 60.1705 deg, lon: 24.9445 deg}, radius: 500 m}}
places: {station: {lat: 60.1652 deg, lon: 24.9465 deg}}

services:
  city:
    is: roads
    file: data/city/helsinki.osm.pbf
    zones: data/city/zones.csv
    matrix: data/city/trips.csv
    profile: [2, 4, 3]
    scale: params.demand
    iterations: params.mornings
    statistics: last    # the ambulances' times too are those of the last morning

templates:
  ambulance:
    vars: {called: 0 s, out: false}
    parts: {move: {is: driver, roads: city, speed: 60 km/h}}
    rules:
      - {every: exponential(20 min), if: move.idle, do: "called = now; out = true; move.go(anywhere(centre))"}
      - {on: move.arrived, if: out, do: "observe(response, now - called); out = false; move.go(station)"}

platforms: [{template: ambulance, count: 2, at: station}]

results: {trip_time: city.trip_time, response_time: response.mean, gap: city.last_gap}

titles:
  trip_time:
    title: Mean trip time
    rank: 1
    doc: The time of a trip by car in the last morning.
  city.trip_time_p90:
    title: 90 % of trips take at most
    rank: 2
    doc: One trip in ten takes longer.
  response_time:
    title: Ambulance response
    rank: 3
    doc: The mean time from a call until an ambulance arrives.
  city.arrived:
    title: Trips completed
    rank: 4
    doc: The trips that have reached their destination.
  gap:
    title: Gap to equilibrium
    rank: 5
    doc: The share of their time that drivers could save on other routes.
  city: Road traffic
  response: Response time
