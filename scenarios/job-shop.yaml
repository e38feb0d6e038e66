# The job shop of Law's "Simulation Modeling and Analysis", with invented names. Five groups of machines have one queue each.
# Three kinds of job visit the groups, each kind in its own order. The lathes are busy for 99 % of the time.
model: platforms
title: A job shop
end: 10000 h
warm_up: 5000 h
streams: stable

params: {orders: 4/h, saws: 3, lathes: 2, mills: 4, drills: 3, grinders: 1}

templates:
  office:
    rules:
      - {rate: 0.3 * params.orders, do: spawn(shaft)}
      - {rate: 0.5 * params.orders, do: spawn(bracket)}
      - {rate: 0.2 * params.orders, do: spawn(gear)}
  group:
    vars: {size: 1}
    parts: {machines: {is: resource, capacity: size}}
  job:
    parts: {turn: {is: ticket, for: machines}}
    process: |
      came = now
      for step in range(len(stops)):
        work = gamma(means[step] / 2, 2)  # an Erlang time with two phases
        wait(turn.request(at=stops[step], hold=work))
      observe(lead, now - came)
      remove()
  shaft:
    extends: job
    vars:
      stops: {list: platform, max: 5, values: [mills, saws, lathes, grinders]}
      means: {list: time, max: 5, values: [30 min, 36 min, 51 min, 30 min]}
  bracket:
    extends: job
    vars:
      stops: {list: platform, max: 5, values: [drills, saws, mills]}
      means: {list: time, max: 5, values: [66 min, 48 min, 45 min]}
  gear:
    extends: job
    vars:
      stops: {list: platform, max: 5, values: [lathes, grinders, saws, drills, mills]}
      means: {list: time, max: 5, values: [72 min, 15 min, 42 min, 54 min, 60 min]}

platforms:
  - {template: office}
  - {template: group, name: saws, vars: {size: params.saws}}
  - {template: group, name: lathes, vars: {size: params.lathes}}
  - {template: group, name: mills, vars: {size: params.mills}}
  - {template: group, name: drills, vars: {size: params.drills}}
  - {template: group, name: grinders, vars: {size: params.grinders}}

results:
  lead_time: lead.mean in h
  wait_for_saws: group.machines.wait.of(saws).mean in h
  wait_for_lathes: group.machines.wait.of(lathes).mean in h
  wait_for_mills: group.machines.wait.of(mills).mean in h
  wait_for_drills: group.machines.wait.of(drills).mean in h
  wait_for_grinders: group.machines.wait.of(grinders).mean in h

titles:
  lead_time:
    title: Mean time in the shop
    rank: 1
    doc: The time from a job's arrival until its last step is done.
  wait_for_saws:
    title: Mean wait for a saw
    rank: 2
    doc: How long a job queues until a saw is free.
  wait_for_lathes:
    title: Mean wait for a lathe
    rank: 3
    doc: How long a job queues until a lathe is free.
  wait_for_mills:
    title: Mean wait for a mill
    rank: 4
    doc: How long a job queues until a mill is free.
  wait_for_drills:
    title: Mean wait for a drill
    rank: 5
    doc: How long a job queues until a drill is free.
  wait_for_grinders:
    title: Mean wait for a grinder
    rank: 6
    doc: How long a job queues until a grinder is free.
  lead:
    title: Time in the shop
    better: lower
    doc: The time from a job's arrival until its last step is done.
  group: Groups of machines
  group.machines.wait:
    title: Wait for a machine
    doc: The time that a job queues before one step.
  group.machines.delayed:
    title: Steps that had to queue
    doc: 1 for a step that found no machine free, and otherwise 0. The mean is the share.
  group.machines.refused:
    title: Jobs turned away
    doc: The jobs that left a queue without getting a machine.
  group.machines.waiting:
    title: Jobs waiting for a machine
    doc: The jobs whose next step has not begun.
  group.machines.busy:
    title: Machines at work
    doc: The machines that are working on a job.
  group.machines.capacity:
    title: Machines
    doc: The machines of the shop, busy or free.
