package platforms_test

import "testing"

func TestAScriptFindsTheSettingThatItHasChanged(t *testing.T) {
	const (
		battery = "{is: store, capacity: 20 kWh, drain: 10 kW if busy else -10 kW}"
		charger = "{is: store, capacity: 20 kWh, drain: -10 kW if busy else 0 kW}"
	)
	for _, c := range []struct {
		part, script string
		minutes      float64
	}{
		{"{is: resource, capacity: 12 if busy else 0}", "busy = true; wait(x.free == 0, 13 min)", 13},
		{battery, "busy = true; wait(x.full)", 80},
		{charger, "for i in range(3): busy = true; wait(x.full); busy = false; wait(1 min)", 3},
		{"{is: store, capacity: 20 kWh if busy else 10 kWh}", "busy = true; x.fill(); wait(x.level / 60 kW)", 20},
		{"{is: store, capacity: 10 kWh * (n + m)}", "n = 0; m = 1; wait(x.level / 60 kW)", 10},
		{`{is: resource, capacity: "min(n, 9)"}`, "while x.free < 5: n += 1\n      wait(n * 1 min)", 5},
	} {
		t.Run(c.script, func(t *testing.T) {
			r := caseOf(t, `
end: 9 h
templates:
  a:
    vars: {busy: false, n: 1, m: 0}
    parts: {x: %s}
    rules: [{at: 40 min, do: busy = false}]
    process: |
      %s
      observe(minutes, now / 1 min)
platforms: [{template: a}]
`, c.part, c.script).Run()
			r.Expect("minutes.count", 1, 0)
			r.Expect("minutes.mean", c.minutes, 1e-6)
		})
	}
}

func TestAMoveThatGoesOnAfterARefillHasNotFailed(t *testing.T) {
	for rescue, minutes := range map[string]float64{
		"wait(20 min); battery.fill()":                            30,
		"battery.fill(); wait(1 h)":                               66,
		"wait(20 min)":                                            -26,
		"battery.fill(); wait(1 min); recalled = true; wait(1 h)": -67,
	} {
		r := caseOf(t, `
end: 9 h
templates:
  van:
    vars: {recalled: false}
    parts:
      move: {is: mover, speed: 60 km/h, consumption: 1 kWh/km}
      battery: {is: store, capacity: 6 kWh}
    rules: [{when: recalled, do: "move.go(point(7 km, 1 km))"}]
    process: |
      move.go(point(10 km, 0 km))
      wait(battery.empty)
      %s
      if wait(move.arrived): observe(minutes, now / 1 min)
      else: observe(minutes, -now / 1 min)
platforms: [{template: van}]
`, rescue).Run()
		r.Expect("minutes.mean", minutes, 1e-6)
	}
}
