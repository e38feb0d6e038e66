model: vicsek
end: 10 s
params: {birds: 2100, side: 2 km, speed: 10 m/s, noise: 0 deg}
