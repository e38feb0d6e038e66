# Each event changes a gauge under one of 100 labels, and does nothing else.
model: platforms
end: 20 s
lookahead: 10 s
templates:
  shop:
    rules: [{every: exponential(1 s), do: "gauge(load, by=1, label=floor(uniform(0, 100)))"}]
areas: {land: {centre: [0 km, 0 km], radius: 50 km}}
platforms: [{template: shop, count: 200000, in: land}]
record: {interval: 10 s}
