model: crowd
end: 10 s
params: {people: 12, width: 40 m, height: 30 m, radius: 8 m, speed: 1 m/s, noise: 0, groups: 0}
