model: traffic
end: 10 s
params: {junctions: junctions.csv, roads: roads.csv, density: 0.05}
