model: crowd
