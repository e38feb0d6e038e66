model: platforms
end: 1 d
lookahead: 0
templates:
  station:
    parts: {pumps: {is: resource, capacity: 2}, tank: {is: buffer, capacity: 200, level: 200}, truck: {is: porter, for: tank}}
    rules: [{every: "uniform(30 s, 300 s)", do: spawn(car)}]
    process: |
      while true:
        if tank.level < 50:
          wait(300 s)
          wait(truck.put(amount=200 - tank.level)); count(deliveries)
        wait(10 s)
  car:
    parts: {pump: {is: ticket, for: pumps}, hose: {is: porter, for: tank}}
    process: |
      came = now; litres = randint(25, 45)
      wait(pump.request())
      wait(hose.get(amount=litres))
      wait(litres * 0.5 s)
      observe(visits, now - came); remove()
platforms: [{template: station}]
results: {visit: visits.mean, trucks: deliveries}
