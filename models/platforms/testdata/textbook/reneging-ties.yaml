model: platforms
end: 200 s
lookahead: 0
templates:
  door:
    process: |
      for n in range(100): wait(1 s); spawn(customer, number=n + 1)
  desk: {parts: {till: resource}}
  customer:
    vars: {number: 0}
    parts: {turn: {is: ticket, for: till}}
    process: |
      if wait(turn.request(at=turn.shortest(), patience=9 s, hold=4.5 s)): observe(ends, now)
      else: observe(left, number)
      remove()
platforms: [{template: door}, {template: desk, count: 4}]
results: {wait: desk.till.wait.mean, gave_up: desk.till.refused, who: left.sum, first_to_leave: left.min, last_end: ends.max}
