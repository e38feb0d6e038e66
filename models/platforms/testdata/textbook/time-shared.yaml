model: platforms
end: 1 d
lookahead: 0
templates:
  computer:
    parts: {cpu: resource, finished: buffer, clerk: {is: porter, for: finished}}
    process: wait(clerk.get(amount=1000)); stop()
  terminal:
    parts: {turn: {is: ticket, for: cpu}, report: {is: porter, for: finished}}
    process: |
      while true:
        wait(exponential(25 s))
        sent = now; left = exponential(0.8 s)
        while left > 0 s:
          wait(turn.request(hold=min(left, 0.1 s) + 15 ms))
          left -= 0.1 s
        observe(responses, now - sent); wait(report.put())
platforms: [{template: computer}, {template: terminal, count: 80}]
results: {response: responses.mean, queue: computer.cpu.waiting.mean, jobs: responses.count}
