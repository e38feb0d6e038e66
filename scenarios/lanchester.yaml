# Two forces march toward each other, come within reach after 200 s, and fight until one is gone.
# Lanchester's square law says that of 100 against 60, sqrt(100² - 60²) = 80 are left, 69.315 s
# after contact. As aggregates they follow that law within the error of the step. With
# --set params.split=true they split into single units, whose shots are random: 80 is then about
# the mean of many seeds.
model: platforms
title: Two forces meet
end: 10 min
params:
  blue: 100
  red: 60
  rate: 0.01 / s # how many one unit puts out of action
  step: 0.25 s   # between two volleys of a whole force
  split: false

sides:
  blue: {hostile: [red]}
  red: {}
places:
  bridge: [0 m, 0 m]

templates:
  combatant:
    rules:
      - on: hit
        do: |
          observe(losses, it.amount)
          if side == blue: gauge(blue_left, by=-it.amount)
          else: gauge(red_left, by=-it.amount)

  force:
    extends: combatant
    parts:
      move: {is: mover, speed: 5 m/s}
      guns:
        is: effector
        effect: hit
        targets: hostile
        reach: 1 km
        every: params.step
        damage: params.rate * params.step * strength
      units:
        is: aggregate
        members: unit
        spread: 20 m
        split_within: 1.5 km
        merge_after: 1 min
        enabled: params.split
    rules:
      - {on: start, do: move.go(bridge)}
      - {on: start, if: side == blue, do: "gauge(blue_left, strength)"}
      - {on: start, if: side == red, do: "gauge(red_left, strength)"}
      - {on: removed, do: "observe(defeated_at, now)"}

  unit:
    extends: combatant
    parts:
      move: {is: mover, speed: 5 m/s}
      gun:
        is: effector
        effect: hit
        targets: hostile
        reach: 1 km
        every: exponential(1 / params.rate)
        pick: random # the nearest would be hit by many at once
        damage: 1

platforms:
  - {template: force, name: blue_force, side: blue, strength: params.blue, at: [-1.5 km, 0 m]}
  - {template: force, name: red_force, side: red, strength: params.red, at: [1.5 km, 0 m]}

results:
  battle_s: defeated_at.min - 200 s

titles:
  strength.blue:
    title: Blue survivors
    rank: 1
    doc: The strength of the blue side at the end.
  strength.red:
    title: Red survivors
    rank: 2
    doc: The strength of the red side at the end.
  battle_s:
    title: Length of the battle
    rank: 3
    doc: The time from contact until a force is gone.
  blue_left:
    title: Blue strength
    doc: What is left of the blue side as the run goes on.
  red_left:
    title: Red strength
    doc: What is left of the red side as the run goes on.
  losses:
    title: Size of a loss
    doc: The strength that one hit takes from a force or a unit of either side.
  defeated_at:
    title: Time of defeat
    doc: The time from the start of the run until a force is gone.
