# One case in a town of 50. In theory, nobody else is infected in gamma / (beta + gamma) = 1/3 of the runs.
model: epidemic
title: An outbreak in one town
seed: 1
end: 40 d

params:
  population: 50
  infected: 1
  beta: 2             # contacts per day
  gamma: 1            # rate of recovery per day
