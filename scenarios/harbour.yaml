# Vessels replay an hour of reports in New York's harbour. Three shore radars track them, and report to a traffic centre,
# which keeps one picture. A patrol boat is sent to each vessel that is reported too fast in the Narrows.
model: platforms
title: Harbour traffic with shore radars
start: 2024-06-01 08:00Z
end: 1 h
space: {kind: earth, west: -74.15 deg, east: -73.9 deg, south: 40.5 deg, north: 40.8 deg}

params:
  ais: data/harbour/ais.csv      # any AIS export will do, with its start
  range: 5 km
  limit: 12 kt

areas:
  narrows: {centre: {lat: 40.607 deg, lon: -74.044 deg}, radius: 2 km}
sides: {port: {neutral: [public]}, public: {}}
messages:
  report: {vessel: platform, at: position, speed: speed}
  order: {vessel: platform, at: position}

templates:
  vessel:
    side: public
    rules:
      - {when: inside(narrows), do: count(passages)}

  service:
    side: port
    parts: {link: {is: radio, delay: 500 ms}}

  radar:
    extends: service
    parts:
      beam:
        is: sensor
        range: params.range
        sees: [vessel]
        every: 3 s
        probability: 0.95 - 0.5 * pow(it.distance / params.range, 4)
        range_error: 10 m
        bearing_error: 0.2 deg
      plot: {is: tracker, confirm: 3, timeout: 30 s}
    rules:
      - every: 20 s
        do: |
          for track in plot.tracks:
            link.send(report(track.id, track.position, track.speed), to=centre)
      - on: beam.detected
        record: detections
        columns: {vessel: it.id, name: it.name, at: it.position}
        tolerance: {at: 500 m}

  traffic_centre:
    extends: service
    parts: {picture: {is: tracker, reports: [report], timeout: 1 min}}
    rules:
      - {on: [picture.confirmed, picture.dropped], do: "gauge(tracked, picture.count)"}
      - {on: link.report, if: "it.speed > params.limit and inside(narrows, it.at)", do: "link.send(order(it.vessel, it.at), to=patrol)"}

  patrol_boat:
    extends: service
    vars: {warned: nobody}
    parts: {move: {is: mover, speed: 30 kt, sight: 3 km}}
    rules:
      - {on: link.order, if: move.idle and it.vessel != warned, do: "move.intercept(it.vessel, it.at, within=100 m)"}
      - {on: move.arrived, do: warned = it.target; count(warnings)}

platforms:
  - {template: traffic_centre, name: centre, at: {lat: 40.603 deg, lon: -74.056 deg}}
  - {template: radar, name: Fort Wadsworth, at: {lat: 40.605 deg, lon: -74.055 deg}}
  - {template: radar, name: Governors Island, at: {lat: 40.686 deg, lon: -74.024 deg}}
  - {template: radar, name: Hoboken, at: {lat: 40.745 deg, lon: -74.022 deg}}
  - {template: patrol_boat, name: patrol, at: {lat: 40.62 deg, lon: -74.06 deg}}
  - {template: vessel, tracks: params.ais}

titles:
  passages:
    title: Passages of the Narrows
    rank: 1
    doc: How often a vessel entered the Narrows.
  warnings:
    title: Warnings for speeding
    rank: 2
    doc: How often the patrol boat reached a vessel that was too fast.
  tracked.mean:
    title: Mean number of vessels tracked
    rank: 3
    doc: The tracks in the picture of the traffic centre, averaged over time.
  tracked:
    title: Vessels tracked
    doc: The tracks in the picture of the traffic centre.
  series.detections: Radar detections
