package platforms_test

import "testing"

// Ten customers come at once, in a shift with two servers and in one without a limit.
func TestACapacityMayBeInfinite(t *testing.T) {
	for capacity, wait := range map[string]float64{
		"rota(now)": (0 + 0 + 1 + 1 + 2 + 2 + 3 + 3 + 4 + 4) * 60 / 20.0,
		"inf":       0,
	} {
		r := caseOf(t, `
end: 1 d
lookahead: 0
tables: {rota: {repeat: 1 d, rows: {"08:00-16:00": 2, "16:00-20:00": inf}, otherwise: 0}}
templates:
  shop:
    parts: {tills: {is: resource, capacity: %[1]s}, bin: {is: buffer, capacity: %[1]s}}
    rules: [{at: 9 h, every: 8 h, do: "for i in range(10): spawn(job)"}]
  job:
    parts: {till: {is: ticket, for: tills}}
    rules: [{on: start, do: till.request(hold=1 min)}]
platforms: [{template: shop}]
`, capacity).Run()
		r.Expect("shop.tills.wait.count", 20, 0)
		r.Expect("shop.tills.wait.mean", wait, 1e-9)
	}
}
