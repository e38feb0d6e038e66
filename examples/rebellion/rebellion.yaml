# A town that is mostly calm, with sudden outbursts. Below a legitimacy of about 0.7, the unrest never ends.
model: rebellion
title: Outbursts of civil violence
seed: 1
end: 500 s

params:
  side: 40
  legitimacy: 0.82
  activation: one-after-another # in-batches gives nearly the same answer, on any number of cores and nodes

titles:
  mean_rebels: {title: Rebels in a step, rank: 1, doc: The mean over all steps.}
  most_rebels: {title: Largest outburst, rank: 2, doc: The most rebels in one step.}
  series.rebels: Rebels
