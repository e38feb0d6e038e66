# Walkers look 100 m far every second, and find three others on average. About every ten seconds,
# each greets those within 100 m by a radio whose delay of 10 µs is the lookahead.
model: platforms
end: 15 s
space: {kind: plane, max: [31623 m, 31623 m]}
messages: {hello: {}}
templates:
  walker:
    vars: {close: 0, heard: 0}
    parts:
      move: {is: mover, speed: 10 m/s}
      eye: {is: sensor, range: 100 m, every: 1 s, first: "uniform(0 s, 1 s)"}
      vhf: {is: radio, range: 100 m, delay: 10 us}
    rules:
      - {on: start, do: move.wander(everywhere)}
      - {on: eye.detected, if: it.distance < 30 m, do: close += 1}
      - {every: "uniform(1 ms, 20 s)", do: vhf.send(hello())}
      - {on: vhf.hello, do: heard += 1}
platforms: [{template: walker, count: 100000, in: everywhere}]
