# Each target's velocity is a random walk with the filter's own process noise, and each has a radar of its own. The NEES of
# 4 states is then chi-square with 4 degrees of freedom. One sample is taken from each track, so the mean of n is 4 ± sqrt(8 / n).
model: platforms
end: 101 s
params: {pairs: 500, noise: 4 m2/s3, step: 0.5 s, away: 30 km, range_error: 30 m, bearing_error: 0.3 deg}
space: {kind: earth}
areas: {sites: {west: -179 deg, east: 179 deg, south: -80 deg, north: 89.9 deg}}
templates:
  site:
    parts:
      radar: {is: sensor, range: 2 * params.away, every: 5 s, sees: [plane], range_error: params.range_error, bearing_error: params.bearing_error}
      log: {is: kalman, max_speed: 300 m/s, process_noise: params.noise, gate: 0.99999}
    rules:
      - {on: start, do: "spawn(plane, at=ahead(position, uniform(0 deg, 360 deg), params.away))"}
      - on: log.updated
        if: now == 100 s
        do: |
          observe(nees, it.true_nees)
          observe(error_ratio, pow(it.true_error / it.position_error, 2))
  plane:
    parts: {move: {is: mover, speed: 150 m/s}}
    rules:
      - {on: start, do: "move.head(uniform(0 deg, 360 deg))"}
      - at: params.step / 2
        every: params.step
        do: |
          sd = sqrt(params.noise * params.step)
          along = speed + normal(0 m/s, sd)
          across = normal(0 m/s, sd)
          move.head(course + atan2(across, along))
          move.set_speed(min(sqrt(along * along + across * across), 300 m/s))
platforms: [{template: site, count: params.pairs, in: sites}]
