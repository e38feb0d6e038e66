model: traffic
end: 10 min
params: {map: town.osm, density: 0.1}
