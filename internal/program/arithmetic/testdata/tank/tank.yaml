model: tank
end: 1 h
