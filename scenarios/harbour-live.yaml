# Vessels in New York's harbour follow live AIS reports, which the platform "traffic" takes as the input "report".
# Without further reports they go on, with errors that each fork draws anew. So a sweep from a checkpoint, with a
# later end, is a forecast. Without any input, the harbour stays empty.
model: platforms
title: Live traffic in New York's harbour
start: 2020-06-30 00:00Z
end: 1 h
space: {kind: earth, west: -74.5 deg, east: -73.4 deg, south: 40.2 deg, north: 41.1 deg}

params:
  vessel: 367782880      # the MMSI of the vessel whose position is a result
  speed_error: 0.1       # standard deviations of the changes in a minute: guesses, not fitted to any data
  course_error: 10 deg

areas:
  upper_bay: {west: -74.09 deg, east: -74.0 deg, south: 40.63 deg, north: 40.7 deg}
  narrows: {centre: {lat: 40.607 deg, lon: -74.044 deg}, radius: 2 km}
messages:
  report: {mmsi: number, at: position, speed: speed, course: deg}

templates:
  traffic_centre:
    accepts:
      report:
        mmsi: {min: 0, max: 999999999}
        speed: {min: 0 kt, max: 103 kt, default: 0 kt}
        course: {min: -204.8 deg, max: 409.6 deg, default: 360 deg}
    parts: {ships: {is: traffic, of: vessel, silence: 30 min}}
    rules:
      # Some exports hold courses from 204.8 deg up as 409.6 deg less. 360 deg and 102.3 kt mean "not available".
      - on: outside.report
        do: |
          count(reports)
          heading = it.course + 409.6 deg if it.course < 0 deg else it.course
          if heading > 359.95 deg or it.speed > 102.25 kt:
            ships.report(it.mmsi, it.at)
          else:
            ships.report(it.mmsi, it.at, it.speed, heading)

  vessel:
    vars: {in_bay: 0, in_narrows: 0}
    parts:
      move:
        is: reckoner
        max_speed: 60 kt
        speed_error: normal(0, params.speed_error)
        course_error: normal(0 deg, params.course_error)
    rules:
      - {on: move.reported, if: move.age > 0 s, do: "observe(reckoning_error, it.error)"}
      - {when: inside(upper_bay), do: "gauge(bay, by=1); in_bay = 1"}
      - {when: not inside(upper_bay), do: "gauge(bay, by=-in_bay); in_bay = 0"}
      - {when: inside(narrows), do: "gauge(strait, by=1); in_narrows = 1"}
      - {when: not inside(narrows), do: "gauge(strait, by=-in_narrows); in_narrows = 0"}
      - every: 5 s
        if: move.key == params.vessel
        do: gauge(found, 1); gauge(lat, position.lat); gauge(lon, position.lon)
      - on: removed
        do: |
          gauge(bay, by=-in_bay); gauge(strait, by=-in_narrows)
          if move.key == params.vessel:
            gauge(found, 0)

platforms:
  - {template: traffic_centre, name: traffic, at: {lat: 40.603 deg, lon: -74.056 deg}}

results:
  in_upper_bay: bay.last
  in_narrows: strait.last
  vessel_lat: lat.last / found.last    # null unless the vessel is there
  vessel_lon: lon.last / found.last

titles:
  reports:
    title: Reports received
    rank: 1
    doc: The harbour stays empty until reports arrive. Supply them with --inputs or simnode feed.
  in_upper_bay:
    title: In the Upper Bay
    unit: vessels
    rank: 2
    doc: The vessels that are there at the end.
  in_narrows:
    title: In the Narrows
    unit: vessels
    rank: 3
    doc: The vessels that are there at the end.
  reckoning_error.mean: {title: Mean error of dead reckoning, rank: 4}
  vessel_lat:
    title: Latitude of the chosen vessel
    rank: 5
    doc: It has no value unless the vessel is in the harbour.
  vessel_lon:
    title: Longitude of the chosen vessel
    rank: 6
    doc: It has no value unless the vessel is in the harbour.
  reckoning_error:
    title: Error of dead reckoning
    better: lower
    doc: How far a vessel's next report is from its predicted position.
  bay:
    title: Vessels in the Upper Bay
    doc: The vessels whose reported or predicted position is in the Upper Bay.
  strait:
    title: Vessels in the Narrows
    doc: The vessels whose reported or predicted position is in the Narrows.
  found:
    title: Chosen vessel present
    doc: 1 while the vessel that params.vessel names is being followed, and otherwise 0.
  lat:
    title: Latitude
    doc: The latest latitude of the chosen vessel. It is 0 until the vessel has reported.
  lon:
    title: Longitude
    doc: The latest longitude of the chosen vessel. It is 0 until the vessel has reported.
