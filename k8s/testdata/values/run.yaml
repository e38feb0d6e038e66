scenario: {builtin: airspace-us}
