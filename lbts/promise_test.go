package lbts

import "testing"

func TestNewWindowAllowsForEventsFromFarRegions(t *testing.T) {
	const (
		own       = 0
		ownToo    = 1
		neighbour = 2
		far       = 3
	)
	m := NewMatrix(4)
	m.Set(ownToo, own, 1)
	m.Set(neighbour, own, 9)
	m.Set(far, ownToo, 10)
	if err := m.Close(); err != nil {
		t.Fatal(err)
	}
	p := NewPromises(m, []int{own, ownToo, neighbour})
	p.SetWindow(10)
	p.SetTime(ownToo, 100)
	p.SetTime(neighbour, 10)
	if got := p.Bound(own); got != 10 {
		t.Errorf("bound %d, want the end of the window", got)
	}
	p.SetTime(ownToo, 10) // an event from the far region
	p.SetWindow(20)
	if got := p.Bound(own); got != 11 {
		t.Errorf("bound %d, want 11", got)
	}
}
