model: platforms
end: 3600 d
params: {low: 20, high: 40}
functions:
  change(by): stock += by; gauge(held, max(stock, 0)); gauge(owed, max(-stock, 0))
templates:
  shop:
    vars: {stock: 60}
    rules: [{every: exponential(3 d), do: "change(-choice(1, 2, 3, 4, weights=[1, 2, 2, 1]))"}]
    process: |
      change(0)
      for month in range(120):
        wait(month * 30 d - now)
        if stock < params.low:
          ordered = params.high - stock; observe(bills, 32 + 3 * ordered)
          wait(uniform(15 d, 30 d))
          change(ordered)
platforms: [{template: shop}]
results: {cost: bills.sum / 120 + held.mean + 5 * owed.mean}
