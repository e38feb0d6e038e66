model: platforms
end: 24 h
lookahead: 0
messages: {customer: {}}
templates:
  staff: {vars: {tellers: {list: platform, max: 5, values: [t0, t1, t2, t3, t4]}, k: 0}, parts: {hand: {is: porter, for: line}}}
  door:
    extends: staff
    process: |
      while wait(exponential(1 min), now >= 8 h):
        best = t0
        for t in tellers: best = t if t.line.level - t.line.starved < best.line.level - best.line.starved else best
        wait(hand.put(customer(), at=best))
  teller:
    extends: staff
    parts: {line: {is: buffer, item: customer}}
    process: |
      while wait(hand.get()):
        observe(delays, now - hand.item.sent); wait(exponential(4.5 min)); near = 99
        for j in range(5): near = j if tellers[j].line.level > line.level and abs(j - k) < abs(near - k) else near
        if near < 99: wait(hand.get(at=tellers[near], newest=true)); wait(hand.put()); count(moved)
platforms: [{template: door}, {template: teller, name: t0}, {template: teller, name: t1, vars: {k: 1}}, {template: teller, name: t2, vars: {k: 2}}, {template: teller, name: t3, vars: {k: 3}}, {template: teller, name: t4, vars: {k: 4}}]
results: {delay: delays.mean in min, moves: moved}
