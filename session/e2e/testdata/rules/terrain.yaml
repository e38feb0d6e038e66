model: platforms
end: 10 min
services: {ground: {is: grid, file: dem.asc}}
templates: {post: {rules: [{every: 1 min, do: "observe(height, ground.height(position))"}]}}
platforms: [{template: post, at: [4000900 m, 2700900 m]}]
