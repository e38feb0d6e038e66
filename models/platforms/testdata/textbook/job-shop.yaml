model: platforms
end: 10000 h
warm_up: 5000 h
lookahead: 0
templates:
  group: {vars: {size: 1}, parts: {machines: {is: resource, capacity: size}}}
  source: {rules: [{rate: 1.2/h, do: spawn(a)}, {rate: 2/h, do: spawn(b)}, {rate: 0.8/h, do: spawn(c)}]}
  job:
    parts: {turn: {is: ticket, for: machines}}
    process: |
      for i in range(len(stops)):
        wait(turn.request(at=stops[i], hold=gamma(means[i] / 2, 2)))
      remove()
  a: {extends: job, vars: {stops: {list: platform, max: 4, values: [g3, g1, g2, g5]}, means: {list: time, max: 4, values: [0.5 h, 0.6 h, 0.85 h, 0.5 h]}}}
  b: {extends: job, vars: {stops: {list: platform, max: 3, values: [g4, g1, g3]}, means: {list: time, max: 3, values: [1.1 h, 0.8 h, 0.75 h]}}}
  c: {extends: job, vars: {stops: {list: platform, max: 5, values: [g2, g5, g1, g4, g3]}, means: {list: time, max: 5, values: [1.2 h, 0.25 h, 0.7 h, 0.9 h, 1 h]}}}
platforms: [{template: source}, {template: group, name: g1, vars: {size: 3}}, {template: group, name: g2, vars: {size: 2}},
  {template: group, name: g3, vars: {size: 4}}, {template: group, name: g4, vars: {size: 3}}, {template: group, name: g5}]
results: {queue1: group.machines.waiting.of(g1).mean, wait3: group.machines.wait.of(g3).mean in h, wait5: group.machines.wait.of(g5).mean in h}
