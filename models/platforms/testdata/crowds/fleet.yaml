# Shifts take the fleet back and forth across the size from which it has an index.
model: platforms
end: 4 min
lookahead: 100 ms
space: {kind: earth}
areas: {town: {centre: {lat: 60 deg, lon: 180 deg}, radius: 3 km}}
places: {depot: {lat: 60 deg, lon: 179.99 deg}}
messages: {job: {at: position, needs: number}}
templates:
  office:
    parts: {desk: {is: dispatcher, task: job, cost: it.distance, queue: 20}}
    rules:
      - rate: 2/s
        do: desk.add(job(choice(depot, anywhere(town)), randint(1, 9)), priority=randint(0, 3), patience=exponential(3 min))
  van:
    parts:
      move: {is: mover, speed: 80 m/s}
      crew: {is: responder, task: job, rating: "randint(1, 8)"}
    rules:
      - {on: crew.assigned, do: move.go(it.at)}
      - {on: crew.assigned, after: exponential(20 s), do: crew.finish()}
      - {rate: 10/h, do: "crew.give_back(); move.go(anywhere(town))"}
      - {rate: 12/h, do: crew.switch_off()}
      - {every: 80 s, do: crew.switch_on()}
      - {rate: 1/h, do: remove()}
platforms:
  - {template: office, at: depot}
  - {template: van, count: 140, in: town}
  - {template: van, count: 60, at: depot}
