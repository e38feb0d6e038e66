# A fire from the western edge, in a forest a little denser than it needs to get across.
model: wildfire
title: A wildfire
seed: 1

params:
  density: 0.62
