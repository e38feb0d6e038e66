# An invented call centre, for staffing.ipynb. Each of four teams answers its own calls, in the order of their arrival.
model: platforms
title: A call centre with four teams
end: 18 h
warm_up: 2 h
streams: stable

# The number of agents in each team.
params: {sales: 6, billing: 6, support: 6, claims: 6}

templates:
  team:
    vars: {staff: 1, calls: 1/h, handling: 1 min}
    parts: {agents: {is: resource, capacity: staff}}
    # A call brings its length with it, so that every staffing meets the same calls.
    rules: [{rate: calls, do: "spawn(call, line=self, length=exponential(handling))"}]
  call:
    vars: {line: nobody, length: 0 s}
    parts: {agent: {is: ticket, for: agents}}
    rules:
      - {on: start, do: "agent.request(at=line, hold=length)"}
      - {on: agent.granted, do: "observe(waited_long, 1 if it.waited > 20 s else 0)"}
      - {on: agent.released, do: remove()}

platforms:
  - {template: team, name: sales, vars: {staff: params.sales, calls: 40/h, handling: 3 min}}
  - {template: team, name: billing, vars: {staff: params.billing, calls: 70/h, handling: 2 min}}
  - {template: team, name: support, vars: {staff: params.support, calls: 35/h, handling: 6 min}}
  - {template: team, name: claims, vars: {staff: params.claims, calls: 15/h, handling: 8 min}}

results:
  late: waited_long.mean in %
  wages: 24 * params.sales + 20 * params.billing + 28 * params.support + 38 * params.claims
  mean_wait: team.agents.wait.mean in s

titles:
  late: {title: Calls answered late, rank: 1, better: lower, doc: The share of all callers who wait for more than 20 seconds.}
  wages: {title: Wages, unit: euros an hour, rank: 2, better: lower, doc: The cost of all four teams.}
  mean_wait: {title: Mean wait, rank: 3, doc: The time until an agent answers.}
  waited_long: Calls answered late
  team.agents.wait: Wait for an agent
