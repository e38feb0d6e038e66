model: walk
end: 10 min
params: {streets: town.osm}
