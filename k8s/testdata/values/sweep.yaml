shape: sweep
scenario: {builtin: grid-rts79}
