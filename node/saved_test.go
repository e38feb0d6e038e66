package node

import (
	"bytes"
	"fmt"
	"math"
	"testing"

	"pgregory.net/rapid"

	"github.com/simnode/simnode/sim"
)

// edge draws a number below a limit, often near the ends.
func edge(t *rapid.T, name string, limit uint64) uint64 {
	return rapid.OneOf(rapid.Uint64Range(0, 3), rapid.Uint64Range(limit-3, limit-1), rapid.Uint64Range(0, limit-1)).Draw(t, name)
}

func drawVec(t *rapid.T, name string) sim.Vec {
	f := rapid.OneOf(rapid.SampledFrom([]float64{0, math.Copysign(0, -1), math.Inf(1)}), rapid.Float64())
	return sim.Vec{X: f.Draw(t, name), Y: f.Draw(t, name), Z: f.Draw(t, name)}
}

func drawTime(t *rapid.T, name string) sim.Time { return sim.Time(edge(t, name, 1<<63)) }

const testKinds = 1 << kindBits

func drawSaved(t *rapid.T) saved {
	s := saved{slot: uint32(edge(t, "slot", maxSlots+1))}
	s.gen = uint32(edge(t, "generation", genMask+1))
	if rapid.Bool().Draw(t, "empty") {
		return s
	}
	s.flags, s.id, s.kind = savedLive, sim.EntityID(edge(t, "id", 1<<61)), uint16(edge(t, "kind", testKinds))
	s.seq, s.digest, s.last = edge(t, "sequence", 1<<48), rapid.Uint64().Draw(t, "digest"), drawTime(t, "last")
	s.zeroDelays, s.pos = uint32(edge(t, "zero", 1<<32)), drawVec(t, "position")
	if s.draws = edge(t, "draws", 1<<63); rapid.Bool().Draw(t, "another stream") {
		s.flags, s.draws, s.rng = s.flags|savedStream, 0, sim.NewRand(s.digest, 1)
	}
	s.state = rapid.SliceOfN(rapid.Byte(), 0, 200).Draw(t, "state")
	if rapid.Bool().Draw(t, "published") {
		s.flags |= savedPublished
		s.anchor, s.anchorAt = drawVec(t, "anchor"), drawTime(t, "anchored")
		s.motion = sim.Motion{Start: drawTime(t, "start"), From: drawVec(t, "from"), Vel: drawVec(t, "velocity")}
		if rapid.Bool().Draw(t, "visible") {
			s.flags |= savedVisible
			s.seen = seenEntity{s.motion, sim.Body{D: s.digest}, taggedKind(uint64(s.kind) | edge(t, "public type", sim.MaxPublicTypes+1)<<kindBits)}
		}
	}
	return s
}

// text formats all fields of an entity, including the sign of a zero, except flags that only
// concern the encoding.
func (s saved) text() string {
	s.flags &^= savedGen | savedZero | savedPos
	return fmt.Sprintf("%+v", s)
}

// TestSavedEntitiesAreReadAsWritten round-trips a sequence of random entities through encoding and
// compression.
func TestSavedEntitiesAreReadAsWritten(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var near deltaBase
		data := near.begin(nil, drawTime(t, "time"))
		var want []saved
		for range rapid.IntRange(0, 4).Draw(t, "entities") {
			s := drawSaved(t)
			data, want = s.append(data, &near), append(want, s)
		}
		var in, out []byte
		again, err := expand(&out, compress(&in, data))
		if err != nil || !bytes.Equal(again, data) {
			t.Fatalf("%x is expanded to %x, %v", data, again, err)
		}
		d := newReader(again)
		near = d.begin()
		for i, s := range want {
			if got := d.saved(&near, kindLimits{testKinds, sim.MaxPublicTypes}); got.text() != s.text() || d.Err() != nil {
				t.Fatalf("entity %d is read as\n%s, %v; written was\n%s", i, got.text(), d.Err(), s.text())
			}
		}
		if err := d.done(); err != nil {
			t.Fatal(err)
		}
	})
}

// TestSavedEventsAreReadAsWritten round-trips a sequence of random pending events.
func TestSavedEventsAreReadAsWritten(t *testing.T) {
	type event struct {
		m         sim.Message
		blob      []byte
		cancelled bool
	}
	rapid.Check(t, func(t *rapid.T) {
		var near deltaBase
		data := near.begin(nil, drawTime(t, "time"))
		var want []event
		for range rapid.IntRange(0, 4).Draw(t, "events") {
			e := event{cancelled: rapid.Bool().Draw(t, "cancelled")}
			e.m.Time = drawTime(t, "at")
			e.m.Key = sim.MakeKey(sim.Priority(edge(t, "priority", 8)), sim.EntityID(edge(t, "from", 1<<61)))
			e.m.Seq = edge(t, "sequence", 1<<48)<<16 | edge(t, "event", 1<<16)
			e.m.Dst = uint64(makePlace(0, uint32(edge(t, "slot", maxSlots+1)), uint32(edge(t, "generation", genMask+1))))
			if rapid.Bool().Draw(t, "large") {
				e.blob = rapid.SliceOfN(rapid.Byte(), 1, 200).Draw(t, "payload")
			} else {
				e.m.Body = sim.Body{A: edge(t, "a", 1<<63), B: edge(t, "b", 1<<63), C: edge(t, "c", 1<<63), D: edge(t, "d", 1<<63)}
			}
			data, want = appendPending(data, &near, &e.m, e.blob, e.cancelled), append(want, e)
		}
		d := newReader(data)
		near = d.begin()
		for i, e := range want {
			m, blob, cancelled := d.pending(&near)
			if m != e.m || !bytes.Equal(blob, e.blob) || cancelled != e.cancelled || d.Err() != nil {
				t.Fatalf("event %d is read as %+v, %x, %v, %v; written was %+v", i, m, blob, cancelled, d.Err(), e)
			}
		}
		if err := d.done(); err != nil {
			t.Fatal(err)
		}
	})
}
