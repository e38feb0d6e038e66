model: platforms
end: 8640 h
lookahead: 0
tables: {mean: {rows: {1: 18 h, 2: 24 h, 3: 36 h, 4: 21 h}}, spread: {rows: {1: 2 h, 2: 3 h, 3: 4 h, 4: 3 h}}}
templates:
  port:
    parts:
      berths: {is: resource, capacity: 3}
      tugs: {is: resource, on_failure: finish}
      storm: {is: failure, after: exponential(48 h), repair: "uniform(2 h, 6 h)", parts: [tugs]}
    rules: [{every: "uniform(4 h, 18 h)", do: "spawn(tanker, kind=choice(1, 2, 3, weights=[25, 55, 20]))"}]
    process: |
      for i in range(5): spawn(tanker, kind=4); wait(48 h)
  tanker:
    vars: {kind: 0}
    parts: {berth: {is: ticket, for: berths}, tug: {is: ticket, for: tugs}}
    process: |
      while true:
        came = now
        wait(berth.request())
        wait(tug.request(hold=1 h))
        wait(mean(kind) + uniform(-1, 1) * spread(kind))
        wait(tug.request(priority=1, hold=1 h))
        berth.release(); observe(stays, now - came, label=kind)
        if kind != 4: remove()
        wait(uniform(216 h, 264 h))
platforms: [{template: port}]
results: {stay2: stays.of(2).mean in h, stay4: stays.of(4).mean in h}
