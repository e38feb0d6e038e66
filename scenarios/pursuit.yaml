# A pursuer chases a slower evader, which has a head start. Then, each second, both ask for the input "steer":
# a velocity, as shares of the top speed. Until its first answer, the pursuer heads for the evader,
# which flees and swerves.
model: platforms
title: Pursuit and evasion
end: 75001 ms    # just after the 60th step, so that the end cuts off the 61st

params:
  agents: 2      # with 1, controllers steer only the pursuer
  pursuer_speed: 12 m/s
  evader_speed: 8 m/s
  reach: 15 m

messages: {steer: {east: number, north: number}}

templates:
  runner:
    vars: {other: nobody, steered: false}
    accepts: {steer: {east: {min: -1, max: 1}, north: {min: -1, max: 1}}}
    parts:
      move: {is: mover, speed: top}
      mind:
        is: agent
        enabled: false
        action: steer
        every: 1 s
        observes:    # the way to the other
          east: {value: other.position.x - position.x, min: -2 km, max: 2 km}
          north: {value: other.position.y - position.y, min: -2 km, max: 2 km}
        done: distance(other) < params.reach
    rules:
      - {at: 15 s, do: move.set_speed(top); mind.switch_on()}
      - on: outside.steer
        do: |
          steered = true
          move.set_speed(top * clamp(sqrt(it.east * it.east + it.north * it.north), 0, 1))
          move.head(bearing(point(0 m, 0 m), point(it.east * 1 m, it.north * 1 m)))
      - {on: mind.ended, do: move.stop()}

  hunter:
    extends: runner
    vars: {top: params.pursuer_speed}
    parts: {mind: {reward: -distance(other) / 100 m}}
    rules:
      - {on: mind.asked, if: not steered, do: move.head(bearing(other))}
      - {on: [mind.asked, mind.ended], do: "gauge(earned, mind.total)"}
      - {on: mind.ended, do: count(caught); stop()}

  prey:
    extends: runner
    vars: {top: params.evader_speed}
    parts: {mind: {reward: distance(other) / 100 m, controlled: params.agents > 1}}
    rules:
      - {on: start, do: "move.set_speed(top * uniform(0.5, 1)); move.head(uniform(0 deg, 360 deg))"}
      - {on: mind.asked, if: not steered, do: "move.head(bearing(other) + uniform(135 deg, 225 deg))"}

# Nothing is drawn before the run, so episodes share one setup, and a reset is quick.
platforms:
  - {template: hunter, name: pursuer, vars: {other: evader}}
  - {template: prey, name: evader, vars: {other: pursuer}}

results: {pursuer_reward: earned.last, duration: end - 15 s}

titles:
  caught:
    title: Captures
    rank: 1
    doc: 1 if the pursuer has caught the evader. Without a controller, it heads for the evader, which flees and swerves.
  duration:
    title: Length of the chase
    rank: 2
    doc: The time since the head start ended.
  pursuer_reward:
    title: Reward of the pursuer
    rank: 3
    better: higher
    doc: Each step costs 1 for every 100 m between the two.
  earned:
    title: Reward so far
    doc: The sum of the pursuer's rewards up to a step. It falls faster the farther the evader is.
  series.*.mind: Observations    # a pattern, since the evader has none unless it is controlled
