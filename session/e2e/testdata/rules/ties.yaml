model: platforms
end: 1 h
services: {city: {is: roads, file: grid.geojson, trips: 40}}
