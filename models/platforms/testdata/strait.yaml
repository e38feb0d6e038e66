model: platforms
title: Surveillance of a strait
start: 2026-06-01 00:00Z
end: 26 h
space: {kind: earth}
streams: stable
params: {drones: 2, radar_range: 12 NM, look: 3 min, turnaround: 30 min, loss: 0.05}
places:
  base: {lat: 36.01 deg, lon: -5.60 deg}
messages:
  plot: {ship: platform, at: position}
  job: {ship: platform, at: position}
  ident: {ship: platform}
templates:
  ship:
    rules: [{on: start, do: count(ships)}]
  radar:
    parts:
      beam: {is: sensor, range: params.radar_range, sees: [ship], every: 60 s, probability: 0.9, range_error: 30 m, bearing_error: 0.3 deg}
      link: {is: radio, range: 60 km, delay: 1 s, loss: params.loss}
    rules:
      - {on: beam.detected, do: "link.send(plot(it.id, it.position), to=hq)"}
  centre:
    parts:
      link: {is: radio, range: 60 km, delay: 1 s}
      picture: {is: tracker, reports: [plot], timeout: 10 min}
      desk: {is: dispatcher, task: job}
    rules:
      - {on: picture.confirmed, do: "count(contacts); desk.add(job(it.id, it.position), patience=1 h)"}
      - {on: link.ident, do: count(identified)}
  drone:
    parts:
      move: {is: mover, speed: 60 kt, altitude: 300 m, drain: 3 L/h}
      tank: {is: store, capacity: 12 L}
      link: {is: radio, range: 60 km, delay: 1 s, loss: params.loss}
      crew: {is: responder, task: job}
    process: |
      while true:
        wait(crew.busy)
        if wait(move.intercept(crew.task.ship, within=500 m)):
          wait(params.look)
          link.send(ident(crew.task.ship), to=hq)
        if tank.share < 0.3:
          wait(move.go(base))
          wait(params.turnaround)
          tank.fill()
        crew.finish()
platforms:
  - {template: centre, name: hq, at: base}
  - {template: radar, name: Tarifa, at: {lat: 36.01 deg, lon: -5.61 deg}}
  - {template: radar, name: Ceuta, at: {lat: 35.90 deg, lon: -5.35 deg}}
  - {template: drone, count: params.drones, at: base}
  - {template: ship, tracks: ais.csv, max_speed: 60 kt}
results:
  share_identified: identified / ships in %
