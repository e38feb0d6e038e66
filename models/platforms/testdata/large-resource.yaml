# A resource whose holders, queue and paused requests grow to hundreds, and dwindle again.
model: platforms
end: 69 s
lookahead: 10 ms
space: {kind: plane, max: [1 km, 1 km]}
params: {n: 400}
templates:
  park:
    parts: {places: {is: resource, capacity: params.n, queue: 2 * params.n, preemption: resume, on_failure: resume}}
    rules:
      - {at: 20 s, do: places.fail()}
      - {at: 22 s, do: places.repair()}
      - {at: 66 s, do: remove()}
  car:
    parts: {place: {is: ticket, for: places}}
    rules: [{on: place.granted, do: "observe(numbers, it.number)"}]
    process: |
      while true:
        wait(exponential(2 s))
        if now > 35 s and now < 45 s: wait(now >= 45 s); wait(uniform(0 s, 5 s))
        place.request(priority=floor(uniform(0, 3)), hold=exponential(4 s), patience=exponential(8 s))
        wait(place.owner == nobody, exponential(10 s))
        place.release()
platforms: [{template: park}, {template: car, count: 4 * params.n, in: everywhere}]
