package choice

import (
	"testing"
	"time"
)

func TestAJobKeepsToOneNodeWhileItsWindowsHoldLittleWork(t *testing.T) {
	const us = time.Microsecond
	for _, c := range []struct {
		name         string
		events       uint64
		each, window time.Duration
		workers      int
		rest         float64
		one, several bool
	}{
		{"few events", 10, us, 500 * us, 1, 9, true, false},
		{"few events near the end", 10, us, 500 * us, 1, 0.5, false, false},
		{"few events that run ahead of the exchanges", 10, us, 5 * us, 1, 9, false, false},
		{"few events that wait for a participant", 10, us, 100_000 * us, 1, 9, false, false},
		{"few events and slow links", 10, us, 20_000 * us, 1, 9, true, false},
		{"few slow events", 10, 1000 * us, 2000 * us, 16, 9, false, false},
		{"enough for small nodes", 2000, us, 1000 * us, 2, 9, false, true},
		{"the same on large nodes", 2000, us, 1000 * us, 32, 9, true, false},
		{"between the thresholds", 2000, us, 1000 * us, 12, 9, false, false},
		{"many events near the end", 200_000, us, 10_000 * us, 32, 0.5, false, false},
	} {
		s := Stint{Work: windowsOf(c.events, c.each).Work, Workers: c.workers, Rest: c.rest}
		s.Took = time.Duration(s.Windows) * c.window
		if one, several := s.SuitsOneNode(), s.SuitsSeveralNodes(); one != c.one || several != c.several {
			t.Errorf("%s: suits one node %t and several %t, want %t and %t", c.name, one, several, c.one, c.several)
		}
	}
}

func TestOnlyAlmostEmptyWindowsMoveAJobEarly(t *testing.T) {
	for _, c := range []struct {
		events uint64
		rest   float64
		want   bool
	}{{1, 9, true}, {10, 9, false}, {1, 2, false}} {
		s := Stint{Work: windowsOf(c.events, time.Microsecond).Work, Workers: 1, Rest: c.rest}
		s.Took = time.Duration(s.Windows) * 500 * time.Microsecond
		if s.IsFarTooSparse() != c.want {
			t.Errorf("%+v is far too sparse: %t", c, !c.want)
		}
	}
}
