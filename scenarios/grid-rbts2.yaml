# A century of Bus 2 of the Roy Billinton Test System: four feeders with 1,908 customers.
# On average, a customer has 0.248 interruptions a year (saifi), which last 3.61 h in all (saidi).
#
#   simnode sweep grid-rbts2
#   simnode sweep grid-rbts2 --vary params.plan=none,recloser,tie --set sweep.baseline=0
model: grid
title: RBTS Bus 2
seed: 1
end: 36500 d          # 100 years; the results are per year

params:
  buses: data/rbts2/buses.csv
  lines: data/rbts2/lines.csv
  plans: data/rbts2/plans.csv
  sources: [B2]
  faults_per_km_year: 0.065
  repair_time: 5 h
  transformer_faults_per_year: 0.015
  transformer_repair_time: 200 h      # 10 h with a spare
  switching_time: 1 h

sweep:
  replications: 500
  common: true        # all plans meet the same faults

titles:
  eens: {unit: MWh a year}
