model: platforms
end: 10 min
space: {kind: earth}
areas: {lake: {file: town.osm, where: {natural: water}}}
templates: {post: {rules: [{every: 1 min, do: "observe(wet, 1 if inside(lake) else 0)"}]}}
platforms: [{template: post, at: {file: town.osm, where: {barrier: any}}}]
