# Functions and distributions of scripts, for .ci/arm64.
model: platforms
end: 10 min
space: {kind: earth}
templates:
  calculator:
    vars: {x: 0, y: 0}
    rules:
      - every: 1 s
        do: |
          x = uniform(-1, 1)
          y = exp(normal(0, 30))
          observe(powers, pow(y, x) * x + pow(x, 3) + sqrt(y))
          observe(logarithms, log(y) * x + log10(y))
          observe(angles, asin(x) + acos(x) * x + atan2(x, y))
          observe(waves, sin(y * 1 deg) * cos(x * 900 deg) + tan(x * 80 deg))
          observe(rests, y % 0.7 + round(x * 9) + min(x * 0, 0) + clamp(y, 0, inf))
          observe(draws, exponential(2) + triangular(0, 1, 3) + randint(0, 1e15) / 1e15)
          observe(skewed, lognormal(1, 2) + weibull(2, 1.5) + gamma(2, 0.3) + poisson(40))
          observe(ways, distance(ahead(position, x * 180 deg, 900 km), point(x * 80 deg, 3 deg)))
platforms: [{template: calculator, count: 4, at: {lat: 50 deg, lon: 8 deg}}]
