# A repair shop as a Jackson network: one in five items fails its test and is repaired again.
# In theory, 1 + 24/7 + 1.5 + 2/3 = 6.595 items are at the four stations on average.
model: queue
title: A repair shop
seed: 1
end: 30 d

params:
  stations: data/queue-network/stations.csv
  routes: data/queue-network/routes.csv
  traffic: 1          # scale factor of the arrival rates
  transit: 5 min      # travel time to a station
  warmup: 20 h

record: {steady_state: true}
