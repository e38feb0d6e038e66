# An ambulance service in an invented town. Calls follow the hour of the day, and the nearest free crew takes the most urgent.
# Only advanced crews take the calls of grade 1. A crew is free again once the hospital has taken its patient over.
model: platforms
title: Ambulances in a town
start: 2025-03-03 00:00Z
end: 28 d

params: {basic: 4, advanced: 3, bays: 2, demand: 1, target: 10 min}

places: {west: [-4 km, 1 km], east: [4 km, -1 km]}
areas: {town: {centre: [0 km, 0 km], radius: 8 km}}
messages: {call: {at: position, grade: number}}
tables:
  demand: {repeat: 1 d, rows: {"0:00": 2/h, "6:00": 3/h, "9:00": 5/h, "18:00": 4/h, "22:00": 3/h}}
  on_scene: {rows: {1: 25 min, 2: 18 min, 3: 12 min}}

templates:
  control:
    parts:
      desk:
        is: dispatcher
        task: call
        cost: inf if it.task.grade == 1 and it.template == ambulance else it.distance
    rules:
      - rate: params.demand * demand(now)
        do: |
          grade = 1 if chance(0.15) else choice(2, 3)
          desk.add(call(anywhere(town), grade), priority=grade)
  hospital:
    parts: {bays: {is: resource, capacity: params.bays}}
  ambulance:
    vars: {home: west, stage: resting}
    parts:
      move: {is: mover, speed: 45 km/h}
      crew: {is: responder, task: call}
      bay: {is: ticket, for: bays}
    rules:
      - {on: crew.assigned, do: 'stage = "called"; move.go(it.at)'}
      - on: move.arrived
        if: stage == "called"
        do: |
          observe(response, now - crew.task.sent, label=crew.task.grade)
          observe(in_time, 1 if now - crew.task.sent <= params.target else 0, label=crew.task.grade)
      - on: move.arrived
        if: stage == "called"
        after: exponential(on_scene(crew.task.grade))
        do: |
          if crew.task.grade == 1 or chance(0.5):
            stage = "carrying"
            move.go(general)
          else:
            crew.finish()
      - {on: move.arrived, if: stage == "carrying", do: "bay.request(priority=crew.task.grade, hold=uniform(10 min, 25 min))"}
      - {on: bay.released, do: crew.finish()}
      - {when: not crew.busy, do: 'stage = "resting"; move.go(home)'}
  advanced_ambulance: {extends: ambulance}

platforms:
  - {template: control}
  - {template: hospital, name: general, at: [1 km, 2 km]}
  - {template: ambulance, count: ceil(params.basic / 2), at: west}
  - {template: ambulance, count: floor(params.basic / 2), at: east, vars: {home: east}}
  - {template: advanced_ambulance, count: floor(params.advanced / 2), at: west}
  - {template: advanced_ambulance, count: ceil(params.advanced / 2), at: east, vars: {home: east}}

results:
  urgent_p90: response.of(1).p90 in min
  urgent_in_time: in_time.of(1).mean in %
  response_p90: response.p90 in min
  queued: control.desk.delayed.mean in %
  utilisation: control.desk.busy.mean / control.desk.capacity.mean in %
  wait_at_hospital: hospital.bays.wait.mean in min

titles:
  urgent_in_time:
    title: Urgent calls reached in time
    rank: 1
    doc: The calls of grade 1 that a crew reached within the target.
  urgent_p90:
    title: 90 % of urgent calls reached in
    rank: 2
    doc: One call of grade 1 in ten waits longer for its crew.
  response_p90:
    title: 90 % of all calls reached in
    rank: 3
    doc: One call in ten waits longer for its crew.
  queued:
    title: Calls that had to queue
    rank: 4
    doc: The calls for which no suitable crew was free.
  utilisation:
    title: Crews busy
    rank: 5
    doc: The share of their time that crews spend on calls.
  wait_at_hospital:
    title: Mean wait at the hospital
    rank: 6
    doc: How long a crew waits for a free bay.
  response:
    title: Response time
    better: lower
    doc: The time from a call until a crew arrives at the scene.
  response.of.1: Response time of urgent calls
  response.of.2: Response time at grade 2
  response.of.3: Response time at grade 3
  in_time:
    title: Calls reached in time
    better: higher
    doc: 1 for a call that is reached within the target, and otherwise 0. The mean is the share.
  in_time.of.1: Urgent calls reached in time
  in_time.of.2: Calls of grade 2 reached in time
  in_time.of.3: Calls of grade 3 reached in time
  control: Control room
  control.desk.wait:
    title: Wait for a crew
    doc: The time from a call until a crew is assigned to it.
  control.desk.delayed:
    title: Calls that queued
    doc: 1 for a call that found no suitable crew free, and otherwise 0. The mean is the share.
  control.desk.refused:
    title: Calls dropped
    doc: The calls that left the queue without getting a crew.
  control.desk.waiting:
    title: Calls in the queue
    doc: The calls to which no crew has been assigned yet.
  control.desk.busy:
    title: Crews on a call
    doc: The crews that are on their way to a call, at the scene, or taking a patient to hospital.
  control.desk.capacity:
    title: Crews on duty
    doc: The basic and advanced crews together, busy or free.
  hospital: Hospital
  hospital.bays.wait:
    title: Wait for a bay
    doc: The time from a crew's arrival at the hospital until it gets a bay.
  hospital.bays.delayed:
    title: Crews that queued for a bay
    doc: 1 for a crew that found no bay free, and otherwise 0. The mean is the share.
  hospital.bays.refused:
    title: Crews turned away
    doc: The crews that asked for a bay and left without one.
  hospital.bays.waiting:
    title: Crews waiting for a bay
    doc: The crews that queue at the hospital with a patient.
  hospital.bays.busy:
    title: Bays in use
    doc: The bays in which a crew is handing a patient over.
  hospital.bays.capacity:
    title: Bays
    doc: The bays of the hospital, in use or free.
