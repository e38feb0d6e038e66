# An S-band radar on Cape Cod watches a raid from the sea: bombers high, fighters lower, and cruise missiles at 60 m.
# From the second minute, a jammer stands off behind them. A passive receiver hears the fighters' radars and the jammer.
# The results say how far out each type is first detected, and how far out the tracker confirms it.
# Try --set params.jamming=false, or --set "params.power=59 dBW".
model: platforms
title: A radar against a raid with a jammer
end: 30 min
space: {kind: earth}
ranges: slant
params: {power: 53 dBW, jamming: true, jammer_power: 1 kW, raiders: 8}

sides: {blue: {hostile: [red]}, red: {}}
places:
  cape: {lat: 42.03 deg, lon: -70.05 deg, alt: 40 m}
  station: ahead(cape, 90 deg, 300 km)

tables:
  fighter_rcs: {between: linear, rows: {0 deg: 3 dBsm, 60 deg: 6 dBsm, 90 deg: 20 dBsm, 120 deg: 8 dBsm, 180 deg: 7 dBsm}}

templates:
  site:
    side: blue
    parts:
      radar:
        {is: sensor, power: params.power, gain: 34 dBi, frequency: 3 GHz, pulse_width: 2 us, pulses: 12, noise_figure: 4 dB, losses: 9 dB,
         swerling: 1, pfa: 1e-6, every: 10 s, lose_after: never, sees: [raider], horizon: true, height: 20 m, max_elevation: 30 deg,
         sidelobes: -35 dB, range: 370 km, range_error: 100 m, bearing_error: 0.2 deg, false_alarms: 2}
      tracks: {is: kalman, sensors: [radar], max_speed: 400 m/s, process_noise: 5 m2/s3, confirm: 3, out_of: 5}
      esm:
        {is: sensor, passive: true, min_frequency: 2 GHz, max_frequency: 18 GHz, gain: 10 dBi, sensitivity: -75 dBm,
         every: 10 s, horizon: true, height: 20 m}
    rules:
      - {on: radar.found, do: "observe(first_detection, it.distance, label=it.template)"}
      - {on: esm.found, do: "observe(first_heard, it.distance, label=it.template)"}
      - {on: tracks.confirmed, if: it.truth != nobody and exists(it.truth), do: "observe(confirmed, it.distance, label=it.truth.template)"}
      - {on: tracks.updated, if: known(it.true_error), do: "observe(track_error, it.true_error)"}
      - on: radar.detected
        record: detections
        columns: {target: it.id, type: it.template, distance: it.distance, elevation: it.elevation, aspect: it.aspect, snr: it.snr}

  raider:
    side: red
    parts: {move: {is: mover, speed: 240 m/s}}
    rules:
      - {on: start, do: "move.go(point(cape.lat + uniform(-0.3 deg, 0.3 deg), cape.lon, position.alt))"}
      - {on: move.arrived, do: remove()}
  bomber: {extends: raider, cross_section: 14 dBsm}
  fighter:
    extends: raider
    cross_section: fighter_rcs(it.aspect)
    parts:
      move: {speed: 280 m/s}
      nose: {is: sensor, power: 5 kW, gain: 33 dBi, frequency: 9.5 GHz, bandwidth: 1 MHz, every: 30 s, sector: 120 deg, sees: [hostile]}
  missile: {extends: raider, cross_section: 0.1 m2}
  escort:
    side: red
    parts: {noise: {is: jammer, power: params.jammer_power, gain: 10 dBi, frequency: 3 GHz, bandwidth: 200 MHz, enabled: false}}
    rules: [{at: 2 min, if: params.jamming, do: noise.switch_on()}]

platforms:
  - {template: site, name: Truro, at: cape}
  - {template: escort, name: Raven, at: "point(station.lat, station.lon, 9 km)"}
  - {template: bomber, count: params.raiders, at: "ahead(point(cape.lat, cape.lon, 11 km), uniform(60 deg, 120 deg), uniform(380 km, 420 km))"}
  - {template: fighter, count: params.raiders, at: "ahead(point(cape.lat, cape.lon, 6 km), uniform(60 deg, 120 deg), uniform(380 km, 420 km))"}
  - {template: missile, count: params.raiders, at: "ahead(point(cape.lat, cape.lon, 60 m), uniform(60 deg, 120 deg), uniform(300 km, 350 km))"}

results:
  bomber_first_detected: first_detection.of(bomber).mean
  fighter_first_detected: first_detection.of(fighter).mean
  missile_first_detected: first_detection.of(missile).mean
  fighter_first_heard: first_heard.of(fighter).max
  track_error_p90: track_error.p90

titles:
  bomber_first_detected:
    title: Bombers detected at
    rank: 1
    doc: The mean distance at which the radar finds a bomber.
  fighter_first_detected:
    title: Fighters detected at
    rank: 2
    doc: The mean distance at which the radar finds a fighter.
  missile_first_detected:
    title: Missiles detected at
    rank: 3
    doc: The mean distance at which the radar finds a missile.
  fighter_first_heard:
    title: Fighters heard at
    rank: 4
    doc: The greatest distance at which the passive receiver finds one.
  track_error_p90:
    title: 90 % of track errors are below
    rank: 5
    doc: The distance between a track and its true target.
  first_detection:
    title: Distance at detection
    better: higher
    doc: How far away a raider is when the radar first finds it.
  first_detection.of.bomber: Distance of bombers at detection
  first_detection.of.fighter: Distance of fighters at detection
  first_detection.of.missile: Distance of missiles at detection
  first_heard:
    title: Distance when heard
    better: higher
    doc: How far away a fighter or the jammer is when the passive receiver finds it.
  first_heard.of.fighter: Distance of fighters when heard
  first_heard.of.escort: Distance of the jammer when heard
  confirmed:
    title: Distance at confirmation
    better: higher
    doc: How far away a raider's track is when the tracker confirms it. A raider may get several.
  confirmed.of.bomber: Distance of bombers at confirmation
  confirmed.of.fighter: Distance of fighters at confirmation
  confirmed.of.missile: Distance of missiles at confirmation
  track_error:
    title: Track error
    better: lower
    doc: The distance between a track and its true target, at each update of the track.
  series.detections: Radar detections
