model: survey
end: 1 s
space: {kind: earth}
params: {land: land.shp}
