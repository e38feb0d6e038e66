package simtest_test

import (
	"context"
	"encoding/json"
	"fmt"
	"log"

	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// These examples show package sim. As examples of sim itself, they would have go test compile the
// engine a second time.

// simulate runs a model without parameters in memory, with seed 1, and prints its results. A real
// program passes its model to cli.Main instead.
func simulate(end sim.Duration, setup func(b *sim.Builder)) {
	model := sim.Define(sim.Model{Name: "example", Version: 1},
		func(b *sim.Builder, _ *struct{}) error {
			setup(b)
			return nil
		})
	results, err := resultsOf(model, sim.Time(end))
	if err != nil {
		log.Fatal(err)
	}
	line, err := json.Marshal(results)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(string(line))
}

func resultsOf(model sim.Model, end sim.Time) (map[string]any, error) {
	program, err := sim.NewProgram(model, model.NewParams(), sim.Space{}, 1, end)
	if err != nil {
		return nil, err
	}
	recorder, err := record.New(program, record.Options{})
	if err != nil {
		return nil, err
	}
	outcome, err := node.Run(context.Background(), program, node.Options{Sink: recorder})
	if err != nil {
		return nil, err
	}
	if err := recorder.Finish(outcome.End); err != nil {
		return nil, err
	}
	return program.Results(outcome.Final(recorder))
}

// An entity counts once a second. The end time is exclusive, so the tick at 10 s does not run.
func Example_counter() {
	type counter struct{ N int }
	simulate(10*sim.Second, func(b *sim.Builder) {
		counters := sim.DefineKind[counter](b, "counter", "counts once a second")
		tick := sim.DefineEvent[sim.None](b, "tick", sim.Planned)
		sim.OnStart(counters, func(c *sim.Context, _ *counter) {
			tick.Schedule(c, sim.Second, sim.None{})
		})
		sim.Handle(counters, tick, func(c *sim.Context, s *counter, _ sim.None) {
			s.N++
			c.Again(sim.Second)
		})
		sim.Add(counters, sim.Vec{}, counter{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			ticks := 0
			sim.Each(f, counters, func(_ sim.EntityID, s *counter) { ticks += s.N })
			return map[string]any{"ticks": ticks}, nil
		})
	})
	// Output: {"ticks":9}
}

// Two players return a ball, which carries the number of hits, until the end of the run.
func Example_send() {
	type player struct{ Opponent sim.EntityID }
	type ball struct{ Hits int32 }
	simulate(5*sim.Second, func(b *sim.Builder) {
		b.SetLimits(sim.Limits{Lookahead: sim.Second}) // the minimum delay of a Send
		players := sim.DefineKind[player](b, "player", "returns the ball")
		arrive := sim.DefineEvent[ball](b, "arrive", sim.Planned)
		hits := sim.DefineGauge(b, "hits", "", "hits of the ball so far", 0)
		sim.Handle(players, arrive, func(c *sim.Context, s *player, p ball) {
			p.Hits++
			hits.Set(c, float64(p.Hits))
			arrive.Send(c, s.Opponent, 2*sim.Second, p)
		})
		first := sim.Add(players, sim.Vec{}, player{Opponent: 2}) // IDs count from 1
		sim.Add(players, sim.Vec{}, player{Opponent: first})
		arrive.Init(b, first, 0, ball{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			return map[string]any{"hits": hits.Of(f).Last}, nil
		})
	})
	// Output: {"hits":3}
}

// A lamp goes out 30 s after the last movement: each movement cancels the pending timeout.
func Example_cancel() {
	type lamp struct{ Timeout sim.Ref }
	simulate(2*sim.Minute, func(b *sim.Builder) {
		lamps := sim.DefineKind[lamp](b, "lamp", "is lit while something moves")
		movement := sim.DefineEvent[sim.None](b, "movement", sim.Planned)
		timeout := sim.DefineEvent[sim.None](b, "timeout", sim.Planned)
		lit := sim.DefineGauge(b, "lit", "", "1 while the lamp is lit", 0)
		sim.Handle(lamps, movement, func(c *sim.Context, s *lamp, _ sim.None) {
			lit.Set(c, 1)
			c.Cancel(s.Timeout)
			s.Timeout = timeout.Schedule(c, 30*sim.Second, sim.None{})
		})
		sim.Handle(lamps, timeout, func(c *sim.Context, _ *lamp, _ sim.None) { lit.Set(c, 0) })
		id := sim.Add(lamps, sim.Vec{}, lamp{})
		movement.Init(b, id, sim.Time(10*sim.Second), sim.None{})
		movement.Init(b, id, sim.Time(25*sim.Second), sim.None{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			return map[string]any{"lit_s": lit.Of(f).Sum}, nil // the integral over time
		})
	})
	// Output: {"lit_s":45}
}

// A ship publishes its motion once. A radar at the origin looks every 10 s, and sees where the ship
// is by then, as long as that is within 100 m.
func Example_near() {
	type ship struct{}
	type radar struct{}
	simulate(sim.Minute, func(b *sim.Builder) {
		b.SetSpace(sim.Space{Kind: sim.Plane, Dims: 2, Bounds: sim.Box{Max: sim.Vec{X: 500, Y: 500}}})
		b.SetLimits(sim.Limits{Lookahead: sim.Second, Range: 100, Speed: 5})
		ships := sim.DefineKind[ship](b, "ship", "sails east")
		radars := sim.DefineKind[radar](b, "radar", "looks for ships")
		look := sim.DefineEvent[sim.None](b, "look", sim.Planned)
		distance := sim.DefineSample(b, "distance", "m", "distance of a detected ship")
		sim.OnStart(ships, func(c *sim.Context, _ *ship) {
			c.Publish(sim.Motion{Start: c.Now(), Stop: sim.Never, From: c.Position(), Vel: sim.Vec{X: 3}})
		})
		sim.Handle(radars, look, func(c *sim.Context, _ *radar, _ sim.None) {
			for _, seen := range c.Near(100, ships.Set()) {
				distance.Observe(c, seen.Distance)
			}
			c.Again(10 * sim.Second)
		})
		sim.Add(ships, sim.Vec{}, ship{})
		look.Init(b, sim.Add(radars, sim.Vec{}, radar{}), sim.Time(10*sim.Second), sim.None{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			d := distance.Of(f)
			return map[string]any{"detections": d.Count, "farthest_m": d.Max}, nil
		})
	})
	// Output: {"detections":3,"farthest_m":90}
}

// After an hour, a cell is replaced by two new ones.
func Example_spawn() {
	type cell struct{}
	simulate(3*sim.Hour+sim.Minute, func(b *sim.Builder) {
		cells := sim.DefineKind[cell](b, "cell", "divides after an hour")
		divide := sim.DefineEvent[sim.None](b, "divide", sim.Planned)
		sim.OnStart(cells, func(c *sim.Context, _ *cell) { divide.Schedule(c, sim.Hour, sim.None{}) })
		sim.Handle(cells, divide, func(c *sim.Context, _ *cell, _ sim.None) {
			sim.Spawn(c, cells, sim.Vec{}, cell{})
			sim.Spawn(c, cells, sim.Vec{}, cell{})
			c.Remove()
		})
		sim.Add(cells, sim.Vec{}, cell{})
		b.Results(func(f *sim.Final) (map[string]any, error) {
			n := 0
			sim.Each(f, cells, func(sim.EntityID, *cell) { n++ })
			return map[string]any{"cells": n}, nil
		})
	})
	// Output: {"cells":8}
}

// Three customers arrive together at a bank with one teller, who needs a minute for each.
func Example_resource() {
	type customer struct{ Number int32 }
	type bank struct{ Line sim.Queue[customer] }
	simulate(sim.Hour, func(b *sim.Builder) {
		banks := sim.DefineKind[bank](b, "bank", "serves customers")
		arrive := sim.DefineEvent[customer](b, "arrive", sim.Planned)
		done := sim.DefineEvent[customer](b, "done", sim.Planned)
		tellers := sim.DefineResource(b, banks, sim.ResourceSpec[bank, customer]{
			Name: "teller", Labels: []string{"bank"}, Servers: []int{1},
			Queue: func(s *bank) *sim.Queue[customer] { return &s.Line },
			Start: func(c *sim.Context, _ *bank, j customer, _ sim.Duration) {
				done.Schedule(c, sim.Minute, j)
			},
		})
		sim.Handle(banks, arrive, func(c *sim.Context, s *bank, j customer) {
			tellers.Request(c, s, j, 0, sim.Forever)
		})
		sim.Handle(banks, done, func(c *sim.Context, s *bank, _ customer) { tellers.Release(c, s) })
		id := sim.Add(banks, sim.Vec{}, bank{})
		for i := range int32(3) {
			arrive.Init(b, id, 0, customer{Number: i})
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			wait := tellers.Wait.Of(f)
			return map[string]any{"mean_wait_s": wait.Mean, "longest_wait_s": wait.Max}, nil
		})
	})
	// Output: {"longest_wait_s":120,"mean_wait_s":60}
}

// Ten sheep share a pasture of four cells, whose grass needs two steps to grow again. In every
// other step, one sheep in each cell wins a meal.
func Example_field() {
	type sheep struct{ Cell sim.Cell }
	simulate(6*sim.Second, func(b *sim.Builder) {
		b.SetSteps(sim.Second, sim.AllAtOnce)
		grass := sim.DefineField(b, "grass", "height", sim.Lattice{Width: 4, Height: 1})
		grass.Fill(func(sim.Cell) float64 { return 2 })
		grass.Regrow(1, 2)
		meals := sim.DefineTotal(b, "meals", "1", "meals of all sheep")
		flock := sim.DefineKind[sheep](b, "sheep", "grazes")
		sim.OnPhase(flock, sim.DefinePhase(b, "graze"), func(c *sim.Context, s *sheep) {
			grass.Take(c, s.Cell, 2)
		})
		sim.OnAnswer(flock, grass, func(c *sim.Context, _ *sheep, a sim.Answer) {
			if a.Won {
				meals.Add(c, 1)
			}
		})
		for i := range 10 {
			cell := sim.Cell{X: i % 4}
			sim.Add(flock, grass.Centre(cell), sheep{cell})
		}
		b.Results(func(f *sim.Final) (map[string]any, error) {
			return map[string]any{"meals": meals.Of(f).Sum}, nil
		})
	})
	// Output: {"meals":12}
}
