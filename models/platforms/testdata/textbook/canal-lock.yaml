model: platforms
end: 50000 min
messages: {ship: {bank: number, length: length}}
templates:
  lock:
    vars: {waiting: {list: ship, max: 1000}, inside: {list: ship, max: 3}, bank: 0}
    rules: [{rate: 4/h, do: "waiting.append(ship(randint(0, 1), uniform(20 m, 40 m)))"}]
    process: |
      while true:
        wait(len(waiting) > 0)
        room = 60 m; k = 0
        while k < len(waiting):
          if waiting[k].bank == bank and waiting[k].length <= room:
            room -= waiting[k].length; inside.append(waiting.pop(k))
            wait(2 min)
          else: k += 1
        wait(10 min)
        bank = 1 - bank
        while len(inside) > 0:
          wait(2 min)
          observe(stays, now - inside.pop(0).sent)
platforms: [{template: lock}]
results: {stay: stays.mean in min}
