model: wolf-sheep
end: 10 s
params: {activation: all-at-once, side: 40, sheep: 30, wolves: 5}
