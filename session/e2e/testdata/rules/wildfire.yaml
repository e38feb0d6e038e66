model: wildfire
end: 10 min
params: {terrain: dem.asc, density: 0.9}
