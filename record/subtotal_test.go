package record

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"testing"

	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// memberSink deals the observations of a run to members, and passes on what their adders leave.
type memberSink struct {
	recorder *Recorder
	adders   [3]*Adder
	obs      []sim.Observation
	periods  int
	summed   int
}

func (s *memberSink) Observe(obs []sim.Observation) error {
	for _, o := range obs {
		o.Row = bytes.Clone(o.Row)
		o.Index = uint32(len(s.obs))
		s.obs = append(s.obs, o)
		if len(s.obs) < 500 {
			continue
		}
		if err := s.endPeriod(); err != nil {
			return err
		}
	}
	return nil
}

func (s *memberSink) endPeriod() error {
	members := make([][]sim.Observation, len(s.adders))
	for _, o := range s.obs {
		members[o.Entity%3] = append(members[o.Entity%3], o)
	}
	exact := true
	for m, adder := range s.adders {
		adder.Count(members[m])
		exact = exact && adder.IsExact()
	}
	if exact {
		for m, adder := range s.adders[:2] { // the third member sends every increment
			members[m] = adder.Sum(members[m])
		}
	}
	s.summed += len(s.obs) - len(slices.Concat(members...))
	s.obs = nil
	s.periods++
	if s.periods%2 == 0 {
		s.recorder.Reduce(members)
	}
	rest := slices.Concat(members...)
	slices.SortFunc(rest, func(a, b sim.Observation) int { return cmp.Compare(a.Index, b.Index) })
	return s.recorder.Observe(rest)
}

// orderedStatistics is Statistics, but does not show the order in which a sample got its few values.
func orderedStatistics(r *Recorder) []byte {
	for _, s := range r.series {
		meters := []meter{total(s.meter)}
		if l, ok := s.meter.(*labeled); ok {
			meters = append(meters, l.each...)
		}
		for _, m := range meters {
			if values, ok := m.(*sample); ok {
				inOrder := values.quantiles.exact
				values.quantiles.exact = slices.Sorted(slices.Values(inOrder))
				defer func() { values.quantiles.exact = inOrder }()
			}
		}
	}
	return r.Statistics()
}

// checkSubtotals compares a recording of subtotals with one of every increment.
func checkSubtotals(t *testing.T, start func() *Recorder, want *Recorder, wantErr error) {
	r := start()
	s := &memberSink{recorder: r}
	for m := range s.adders {
		adder, err := NewAdder(r.prog, r.options, len(s.adders))
		if err != nil || adder == nil {
			t.Fatalf("adder %v, error %v", adder, err)
		}
		s.adders[m] = adder
	}
	_, err := node.Run(t.Context(), r.prog, node.Options{Regions: 1, Sink: s})
	err = errors.Join(err, s.endPeriod())
	if rejected, ok := errors.AsType[*ObservationError](wantErr); ok {
		if got, ok := errors.AsType[*ObservationError](err); !ok || *got != *rejected {
			t.Errorf("subtotals: error %v, want %v", err, wantErr)
		}
	} else if !bytes.Equal(orderedStatistics(r), orderedStatistics(want)) {
		t.Errorf("subtotals: the statistics differ; error %v, want %v", err, wantErr)
	}
	if s.summed == 0 {
		t.Error("no increment is summed")
	}
	resumed, _ := NewAdder(r.prog, r.options, 1)
	resumed.CountRecorded(r)
	exact := !slices.ContainsFunc(s.adders[:], func(a *Adder) bool { return !a.IsExact() })
	if resumed.IsExact() != exact {
		t.Errorf("exact after a resume: %v, before: %v", resumed.IsExact(), exact)
	}
}
