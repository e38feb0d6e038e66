package main

import (
	"math"
	"math/rand/v2"
)

// plainTown is the model as a plain loop in random order. It keeps counts by cell, and reads each
// cell of the disc.
type plainTown struct {
	side   int32
	people []plainPerson
	// first holds, by cell, 1 + the index of its first person.
	first []int32
	// count is by status and cell.
	count  [4][]uint8
	order  []int32
	random *rand.Rand
	// reach holds half the width of each row of the disc, and disc all its offsets.
	reach [2*plainVision + 1]int32
	disc  [][2]int32
}

type plainPerson struct {
	hardship, aversion float64
	x, y, next         int32
	term               int16
	status             int8
}

const plainVision = 7

func newPlainTown(side int, seed uint64) *plainTown {
	cells := side * side
	w := &plainTown{side: int32(side), first: make([]int32, cells), random: rand.New(rand.NewPCG(seed, 7))}
	for status := range w.count {
		w.count[status] = make([]uint8, cells)
	}
	for dy := int32(-plainVision); dy <= plainVision; dy++ {
		reach := int32(math.Sqrt(float64(plainVision*plainVision - dy*dy)))
		w.reach[dy+plainVision] = reach
		for dx := -reach; dx <= reach; dx++ {
			w.disc = append(w.disc, [2]int32{dx, dy})
		}
	}
	cops := cells * 4 / 100
	for i := range int32(cops + cells*70/100) {
		p := plainPerson{hardship: w.random.Float64(), aversion: w.random.Float64(), x: w.random.Int32N(w.side), y: w.random.Int32N(w.side)}
		if int(i) < cops {
			p.status = police
		}
		w.people, w.order = append(w.people, p), append(w.order, i)
		w.put(i)
	}
	return w
}

func (w *plainTown) wrap(at int32) int32 {
	if at < 0 {
		return at + w.side
	}
	if at >= w.side {
		return at - w.side
	}
	return at
}

func (w *plainTown) put(i int32) {
	if p := &w.people[i]; p.status != jailed {
		cell := p.y*w.side + p.x
		p.next, w.first[cell] = w.first[cell], i+1
		w.count[p.status][cell]++
	}
}

func (w *plainTown) set(i, x, y int32, status int8) {
	p := &w.people[i]
	if cell := p.y*w.side + p.x; p.status != jailed {
		link := &w.first[cell]
		for *link != i+1 {
			link = &w.people[*link-1].next
		}
		*link = p.next
		w.count[p.status][cell]--
	}
	p.x, p.y, p.status = x, y, status
	w.put(i)
}

func (w *plainTown) see(x, y int32) (cops, rebels int) {
	copsIn, rebelsIn := w.count[police], w.count[active]
	for row, reach := range &w.reach {
		start := w.wrap(y+int32(row)-plainVision) * w.side
		for dx := -reach; dx <= reach; dx++ {
			cell := start + w.wrap(x+dx)
			cops += int(copsIn[cell])
			rebels += int(rebelsIn[cell])
		}
	}
	return cops, rebels
}

// suspect returns the rebel in sight who has an index among those.
func (w *plainTown) suspect(x, y int32, index int) int32 {
	for _, d := range w.disc {
		cell := w.wrap(y+d[1])*w.side + w.wrap(x+d[0])
		for i := w.first[cell]; w.count[active][cell] > 0 && i != 0; i = w.people[i-1].next {
			if w.people[i-1].status == active {
				if index--; index < 0 {
					return i - 1
				}
			}
		}
	}
	panic("no such rebel")
}

// turn reports whether the person rebels.
func (w *plainTown) turn(i int32) bool {
	p := &w.people[i]
	if p.term = max(p.term-1, 0); p.term > 0 {
		return false
	}
	x, y, status := p.x, p.y, p.status
	for range len(w.disc) {
		d := w.disc[w.random.IntN(len(w.disc))]
		if toX, toY := w.wrap(x+d[0]), w.wrap(y+d[1]); w.first[toY*w.side+toX] == 0 {
			x, y = toX, toY
			break
		}
	}
	cops, rebels := w.see(x, y) // a rebel counts itself, in the cell that it leaves
	if status != police {
		status = quiet
		if p.hardship*(1-0.82)-p.aversion*(1-math.Exp(-2.3*float64(cops/(1+rebels)))) > 0.1 {
			status = active
		}
	} else if rebels > 0 {
		arrested := w.suspect(x, y, w.random.IntN(rebels))
		x, y = w.people[arrested].x, w.people[arrested].y
		w.people[arrested].term = int16(w.random.IntN(30))
		w.set(arrested, x, y, jailed)
	}
	w.set(i, x, y, status)
	return status == active
}

// run returns the rebels of each step.
func (w *plainTown) run(steps int) []float64 {
	rebels := make([]float64, steps)
	for step := range rebels {
		w.random.Shuffle(len(w.order), func(i, j int) { w.order[i], w.order[j] = w.order[j], w.order[i] })
		for _, i := range w.order {
			if w.turn(i) {
				rebels[step]++
			}
		}
	}
	return rebels
}
