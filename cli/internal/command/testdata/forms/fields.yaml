model: wildfire
end: 10 min
params: {side: 40, density: 1}
