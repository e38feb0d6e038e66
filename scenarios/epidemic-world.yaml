# An epidemic travels between the world's 500 largest cities. The disease and the rates of travel are made up.
# The cities are from GeoNames (geonames.org), under CC BY 4.0.
model: epidemic
title: An epidemic in 500 cities (city data from GeoNames)
seed: 1
end: 365 d

params:
  towns: data/world-cities/cities.csv
  origin: London
  infected: 20
  beta: 0.5           # contacts per day
  gamma: 0.25         # rate of recovery per day
  travel: 0.001       # journeys per person and day if distance did not matter
  reach: 500 km
  exact: 100          # towns with more infectious people advance in leaps
