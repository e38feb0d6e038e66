model: platforms
end: 15 h
lookahead: 0
tables:
  staff: {rows: {0 h: 4, 1 h: 6, 2 h: 8, 5 h: 7, 6 h: 8, 8 h: 6, 10 h: 4}}
  calls: {rows: {0 h: 100/h, 1 h: 150/h, 3 h: 180/h, 4 h: 200/h, 5 h: 150/h, 8 h: 120/h, 9 h: 100/h, 10 h: 80/h, 11 h: 70/h, 12 h: 60/h, 13 h: 0/h}}
templates:
  centre:
    vars: {busyness: "gamma(1 / 400, 400)"}
    parts: {agents: {is: resource, capacity: staff(now)}}
    rules: [{rate: "min(busyness * calls(now), 300/h)", do: spawn(call)}]
  call:
    parts: {agent: {is: ticket, for: agents}}
    process: |
      served = wait(agent.request(patience=0 s if chance(0.1) else exponential(1000 s)))
      observe(waits, it.waited); count(soon, 1 if it.waited < 20 s else 0)
      if served: wait(exponential(100 s))
      remove()
platforms: [{template: centre}]
results: {wait: waits.sum / 1660, quick: soon / 1660, lost: centre.agents.refused / 1660}
