# Three hours of a morning in the centre of Helsinki. The roads and lights are real (© OpenStreetMap contributors), and the trips and the
# plans of the busiest lights invented. The morning is repeated until drivers can save little by other routes.
# Two ambulances drive to calls in the same traffic.
model: platforms
title: A morning in Helsinki
space: {kind: earth}

params: {demand: 1, mornings: 50}

areas: {centre: {centre: {lat: 60.1705 deg, lon: 24.9445 deg}, radius: 500 m}}
places: {station: {lat: 60.1652 deg, lon: 24.9465 deg}}

services:
  city:
    is: roads
    file: data/city/helsinki.osm.pbf
    zones: data/city/zones.csv
    matrix: data/city/trips.csv
    signals: data/city/signals.csv
    profile: [2, 4, 3]
    scale: params.demand
    until_gap: 0.02    # the ambulances' times too are those of the last morning
    iterations: params.mornings    # at most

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
    doc: The time of a trip by car.
  city.trip_time_p90: {rank: 2}
  response_time:
    title: Ambulance response
    rank: 3
    doc: The mean time from a call until an ambulance arrives.
  city.arrived: {rank: 4}
  gap:
    title: Share of time lost to poor routes
    rank: 5
    doc: The gap to equilibrium, which is what drivers could save on other routes.
  city.trips:
    title: Trips planned
    doc: The trips of one morning, whether or not they arrive.
  city.trip_time:
    title: Mean time of completed trips
    doc: The time from the planned departure to the arrival, in the last morning.
  city.distance:
    title: Distance driven
    doc: The distance of all vehicles together in the last morning.
  city.gridlocks:
    title: Gridlocks
    doc: How often a ring of full roads blocked itself in the last morning.
  city.gap:
    title: Share of time to be saved
    doc: The gap of the routes in the last morning.
  city.last_gap:
    title: Share to be saved in the last morning
    doc: The gap of the routes in the last morning, estimated from up to 1,000 trips.
  response:
    title: Response time
    better: lower
    doc: The time from a call until an ambulance arrives.
  series.city.driving: Vehicles under way
  series.city.trip_time: Trip time
  series.city_trips: Completed trips
  series.city_links: Records of traffic on links
  series.city_gridlocks: Records of gridlocks
