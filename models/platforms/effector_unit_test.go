package platforms_test

import "testing"

func TestAnExclusiveEffectorCanGiveSomethingWithAUnit(t *testing.T) {
	r := effectorCase(t, "reach: 30 m, gives: 5 L, exclusive: true", "tank: {is: store, capacity: 20 L}", `
      - {at: begin, do: tool.use(car)}`, `
  thirsty:
    parts: {tank: {is: store, capacity: 20 L, level: 0 L}}
    rules: [{at: 1 min, do: "observe(litres, tank.level / 1 L)"}]
platforms: [{template: actor}, {template: thirsty, name: car}]
`).Run()
	r.Expect("litres.max", 5, 1e-9)
}
