# A year of the IEEE Reliability Test System 1979: 32 units with 3,405 MW in all.
# On average, capacity is below load for 9.394 h a year. `simnode sweep grid-rts79` estimates that.
model: grid
title: IEEE Reliability Test System 1979
seed: 1
end: 8736 h           # 52 weeks

params:
  units: data/rts79/units.csv
  load: data/rts79/load.csv
  peak: 2850 MW

sweep:
  until: {output: lole, relative: 0.05, confidence: 0.95}
  fewest: 1000        # many years lose no load and a few lose much, so a small sample misleads

titles:
  # While a run lasts one year, "per run" is shown as "a year".
  lole: {unit: hours per run}
  lolf: {unit: per run}
  eens: {unit: MWh per run}
