# Five groups leave the middle of a square for its north-east, then drift south. Most of the work goes with them:
# compare --balance off with the default.
model: crowd
title: A drifting crowd
seed: 1
end: 5 min

params:
  people: 40000
  width: 480 m
  height: 360 m
  groups: 5
  grouped: 0.7                    # fraction of the people who belong to a group
  group_radius: 36 m
  drift: 1 m/s                    # speed of the groups' centres
  route_x: [0.7, 0.7, 0.3, 0.3]   # waypoints, as fractions of the width and height
  route_y: [0.7, 0.2, 0.2, 0.7]
