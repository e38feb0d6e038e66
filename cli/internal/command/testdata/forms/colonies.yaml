model: colony
end: 10 s
