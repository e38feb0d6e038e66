# 65,536 spins, whose magnetisation falls from 1 to 0.9113.
model: ising
title: The kinetic Ising model below its critical temperature
seed: 1
end: 40 s

params:
  side: 256
  temperature: 2 # the critical one is 2.269
  delay: 1 ns # the lookahead

record: {steady_state: true}
