package wolfsheep

import "github.com/simnode/simnode/sim"

// Params are the parameters of the model.
type Params struct {
	Activation sim.Activation `default:"one-after-another" enum:"one-after-another,in-batches,all-at-once" doc:"activation order of the animals"`
	Side       int            `default:"100" min:"1" max:"8192" doc:"cells along each side of the pasture"`
	Sheep      int            `default:"1000" min:"0" max:"20000000" doc:"sheep at the start"`
	Wolves     int            `default:"500" min:"0" max:"20000000" doc:"wolves at the start"`
	Regrowth   int64          `default:"10" min:"1" max:"1000000" doc:"number of steps until eaten grass regrows"`
	SheepGain  int64          `param:"sheep_gain" default:"5" min:"1" max:"1000" fork:"yes" doc:"energy that a sheep gets from a meal"`
	WolfGain   int64          `param:"wolf_gain" default:"13" min:"1" max:"1000" fork:"yes" doc:"energy that a wolf gets from a meal"`
	SheepBirth float64        `param:"sheep_birth" default:"0.4" min:"0" max:"1" fork:"yes" doc:"probability that a sheep breeds in a step"`
	WolfBirth  float64        `param:"wolf_birth" default:"0.2" min:"0" max:"1" fork:"yes" doc:"probability that a wolf breeds in a step"`
}

type animal struct{ Energy float64 }

func setup(b *sim.Builder, p *Params) error {
	b.AllowSpeculation()
	b.SetSteps(sim.Second, p.Activation)
	cells := sim.Lattice{Width: p.Side, Height: p.Side}
	r := b.Stream("world")
	grown := float64(p.Regrowth)
	pasture := sim.DefineGrid[sim.None](b, "pasture", cells, sim.ManyPerCell)
	grass := sim.DefineField(b, "grass", "steps for which the grass has grown", cells)
	grass.SetUnit("steps")
	grass.Regrow(1, grown)
	grass.Fill(func(sim.Cell) float64 { return grown - float64(r.IntN(2)*(1+r.IntN(p.Regrowth))) })
	sheep, wolves := sim.DefineKind[animal](b, "sheep", "eats grass"), sim.DefineKind[animal](b, "wolf", "eats sheep")
	hunt := sim.DefineClaim(b, "hunt")
	sim.OnClaim(sheep, hunt, func(c *sim.Context, _ *animal) bool { c.Remove(); return true })

	// An animal walks and looks for food. It settles its fate at once if there is none to claim, and
	// otherwise when it has the answer.
	species := func(k sim.Kind[animal], name string, n int, gain int64, birth, least float64, food sim.Claimable, claim func(*sim.Context, sim.Cell) bool) {
		count := sim.DefineStepTotal(b, name, "1", "animals that take their turn")
		settle := func(c *sim.Context, s *animal, meal sim.Answer) {
			if meal.Won {
				s.Energy += float64(gain)
			}
			if s.Energy < least {
				c.Remove()
			} else if c.Rand().Bernoulli(birth) {
				s.Energy /= 2
				sim.Spawn(c, k, c.Position(), *s)
			}
		}
		sim.Occupy(pasture, k, nil)
		sim.OnAnswer(k, food, settle)
		sim.OnPhase(k, sim.DefinePhase(b, name), func(c *sim.Context, s *animal) {
			to := cells.RandomAround(c.Rand(), pasture.Cell(c), sim.Moore(1))
			pasture.Move(c, to)
			count.Add(c, 1)
			s.Energy--
			if !claim(c, to) {
				settle(c, s, sim.Answer{})
			}
		})
		sim.Scatter(pasture, k, r, n, func(int) animal { return animal{float64(1 + r.IntN(2*gain))} })
	}
	species(sheep, "sheep", p.Sheep, p.SheepGain, p.SheepBirth, 1, grass, func(c *sim.Context, here sim.Cell) bool {
		if grass.At(c, here) < grown {
			return false
		}
		grass.Take(c, here, grown)
		return true
	})
	species(wolves, "wolves", p.Wolves, p.WolfGain, p.WolfBirth, 0, hunt, func(c *sim.Context, here sim.Cell) bool {
		prey := pasture.In(c, here, sheep.Set())
		if len(prey) > 0 {
			hunt.On(c, prey[c.Rand().IntN(int64(len(prey)))].ID)
		}
		return len(prey) > 0
	})
	b.Plot("Animals", "sheep", "wolves")
	return nil
}
