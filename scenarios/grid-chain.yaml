# The fault chain of grid-fault, without Go. A line fails at 5,000 ms, and its breaker opens at 5,080 ms.
# The buses then pass the lowest of their numbers along the closed lines, so each island has one number.
# They add up its load and supply, know of the split at 5,200 ms, and shed 150 MW at 5,230 ms.
# The harbour's agent falls silent at 5,500 ms, and is lost at 8,010 ms, after three missing heartbeats.
model: platforms
title: A line fault splits a grid of platforms
end: 10 s

params:
  faulty_line: north_city # try works_city, which the ring can spare
  breaker_delay: 80 ms
  islanding_delay: 120 ms # the first half is for the numbers, 1 ms a step; the second for the sums
  shedding_delay: 30 ms
  latency: 10 ms
  heartbeat: 1 s
  missed: 3

places: {dam: [0 km, 60 km], north: [10 km, 40 km], city: [20 km, 10 km], harbour: [40 km, 0 km], works: [40 km, 20 km]}
routes: {wires: [dam, north, city, harbour, works, city]}
messages: {opened: {}, label: {island: number}, balance: {island: number, demand: MW, supply: MW}}

templates:
  station:
    parts: {control: {is: radio, network: control, delay: params.latency}, wire: {is: radio, network: wires, delay: 1 ms}}
  line:
    extends: station
    vars: {a: nobody, b: nobody}
    parts: {breaker: {is: machine, states: [closed, faulted, open]}}
    rules:
      - {at: 5000 ms, if: self == params.faulty_line, do: "breaker.go(faulted); observe(line_fault, now)"}
      - {on: breaker.faulted, after: params.breaker_delay, do: breaker.go(open)}
      - {on: breaker.open, do: 'wire.switch_off(); control.send(opened()); status = "open"; observe(breaker_opened, now)'}
      - {on: wire.label, if: it.sender == a or it.sender == b, do: "wire.send(it, to=b if it.sender == a else a)"}
  bus:
    extends: station
    vars: {number: 0, demand: 0 MW, supply: 0 MW, island: 0, island_demand: 0 MW, island_supply: 0 MW, shed: 0 MW}
    parts: {agent: {is: heartbeat, every: params.heartbeat, radio: control}}
    rules:
      - {on: control.opened, do: "island = number; island_demand = demand; island_supply = supply; wire.send(label(island), group=lines)"}
      - {on: wire.label, if: it.island < island, do: "island = it.island; wire.send(label(island), group=lines)"}
      - {on: control.opened, after: params.islanding_delay / 2 - params.latency, do: "control.send(balance(island, demand, supply))"}
      - {on: control.balance, if: it.island == island, do: "island_demand += it.demand; island_supply += it.supply"}
      - on: control.opened
        after: params.islanding_delay - params.latency
        do: |
          if island > 1: observe(islanded, now)
      - on: control.opened
        after: params.islanding_delay - params.latency + params.shedding_delay
        do: |
          if island_demand > island_supply and demand > 0 MW:
            share = demand * (island_demand - island_supply) / island_demand
            gauge(unserved, by=share - shed); observe(load_shed, now)
            shed = share; status = "shedding"
      - {at: 5500 ms, if: self == harbour, do: agent.fail()}
  operator:
    parts: {control: {is: radio, network: control}, watch: {is: monitor, missed: params.missed}}
    rules: [{on: watch.lost, do: "observe(agent_lost, now)"}]

platforms:
  - {template: bus, name: dam, at: dam, vars: {number: 1, supply: 2 * 150 MW}}
  - {template: bus, name: north, at: north, vars: {number: 2, demand: 50 MW}}
  - {template: bus, name: city, at: city, vars: {number: 3, demand: 240 MW}}
  - {template: bus, name: harbour, at: harbour, vars: {number: 4, demand: 90 MW, supply: 3 * 100 MW}}
  - {template: bus, name: works, at: works, vars: {number: 5, demand: 120 MW}}
  - {template: line, group: lines, name: dam_north, at: [5 km, 50 km], vars: {a: dam, b: north}}
  - {template: line, group: lines, name: north_city, at: [15 km, 25 km], vars: {a: north, b: city}}
  - {template: line, group: lines, name: city_harbour, at: [30 km, 5 km], vars: {a: city, b: harbour}}
  - {template: line, group: lines, name: harbour_works, at: [40 km, 10 km], vars: {a: harbour, b: works}}
  - {template: line, group: lines, name: works_city, at: [30 km, 15 km], vars: {a: works, b: city}}
  - {template: operator, name: operator, at: [35 km, 40 km]}

results:
  line_fault_ms: line_fault.min / 1 ms
  breaker_opened_ms: breaker_opened.min / 1 ms
  islanded_ms: islanded.min / 1 ms
  load_shed_ms: load_shed.min / 1 ms
  agent_lost_ms: agent_lost.min / 1 ms
  max_unserved_mw: unserved.max / 1 MW

titles:
  line_fault_ms:
    title: Line fails at
    unit: ms
    rank: 1
    doc: The time of the fault.
  breaker_opened_ms:
    title: Breaker opens at
    unit: ms
    rank: 2
    doc: The breaker takes the faulty line out of service.
  islanded_ms:
    title: Grid splits at
    unit: ms
    rank: 3
    doc: The first time that a bus knows of the split.
  load_shed_ms:
    title: Load is shed at
    unit: ms
    rank: 4
    doc: The first time that a bus sheds load.
  max_unserved_mw:
    title: Largest shortfall
    unit: MW
    rank: 5
    better: lower
    doc: The most load that was unserved at once.
  agent_lost_ms:
    title: Agent is missed at
    unit: ms
    rank: 6
    doc: The first time that the operator misses a heartbeat.
  line_fault:
    title: Time of a fault
    doc: The time at which a line fails.
  breaker_opened:
    title: Time of opening a breaker
    doc: The time at which a breaker takes its line out of service.
  islanded:
    title: Time of a split
    doc: The time at which a bus knows that it is cut off from the dam. Each such bus counts.
  load_shed:
    title: Time of shedding
    doc: The time at which a bus sheds load. Each such bus counts.
  agent_lost:
    title: Time of missing an agent
    doc: The time at which the operator gives up on an agent whose heartbeats have stopped.
  unserved:
    title: Unserved load
    better: lower
    doc: The load that all buses together have shed.
  series.line.breaker: State of the lines
  series.line.breaker.closed: Lines in service
  series.line.breaker.faulted: Faulty lines still connected
  series.line.breaker.open: Lines with an open breaker
