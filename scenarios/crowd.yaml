# Five groups leave the middle of a square for its north-east, then drift south. Most of the work goes with them:
# compare --balance off with the default.
model: crowd
title: A drifting crowd
seed: 1
end: 3 min

params:
  people: 14000
  radius: 7 m                         # how far people look
  width: 480 m
  height: 360 m
  groups: 5
  grouped: 0.7                        # fraction of the people who belong to a group
  group_radius: 22 m
  spacing: 30 m
  drift: 1.15 m/s                     # speed of the groups' centres
  route_x: [0.68, 0.68, 0.32, 0.32]   # waypoints, as fractions of the width and height
  route_y: [0.62, 0.25, 0.25, 0.62]
