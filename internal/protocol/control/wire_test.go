package control

import (
	"bytes"
	"encoding/binary"
	"errors"
	"reflect"
	"runtime"
	"testing"
	"time"

	"github.com/simnode/simnode/internal/base/tree"
	"github.com/simnode/simnode/internal/results/sums"
	"github.com/simnode/simnode/internal/sizing/stepclock"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/sim"
	"pgregory.net/rapid"
)

// drawMessage draws a random message. Empty lists are nil, as Parse returns them.
func drawMessage(t *rapid.T) Message {
	u := rapid.OneOf(rapid.Uint64(), rapid.Uint64Range(0, 300))
	number := func() uint64 { return u.Draw(t, "number") }
	tm := rapid.OneOf(rapid.Int64Range(0, 1000), rapid.Just(int64(sim.Never)), rapid.Int64Min(0))
	moment := func() sim.Time { return sim.Time(tm.Draw(t, "time")) }
	span := func() sim.Duration { return sim.Duration(moment()) }
	flag := func() bool { return rapid.Bool().Draw(t, "flag") }
	region := func() int { return rapid.IntRange(0, MaxRegions-1).Draw(t, "region") }
	count := func() int { return rapid.IntRange(0, 4).Draw(t, "count") }
	text := func() string { return rapid.String().Draw(t, "text") }
	data := func() []byte {
		if b := rapid.SliceOf(rapid.Byte()).Draw(t, "data"); len(b) > 0 {
			return b
		}
		return nil
	}
	frames := func() (list []uint64) {
		for range count() {
			list = append(list, number())
		}
		return list
	}
	grid := func() sums.Grid {
		if flag() {
			return sums.Grid{Bins: 1 + count(), End: moment()}
		}
		return sums.Grid{}
	}
	asides := func() Asides {
		a := Asides{StopAsked: flag(), Backlog: flag(), Observed: number(), Events: number()}
		if flag() {
			a.StopAt = lbts.FirstStop(moment())
		}
		if flag() {
			a.Counters = []loadbalance.Counters{{Busy: time.Duration(moment()), Events: number(), Entities: 3, Duty: 7, Ghosts: 4}}
		}
		if flag() {
			a.Failure = &Failure{moment(), uint32(count()), number(), number(), text()}
		}
		if flag() {
			a.Hop, a.Rollback = 1+float64(number()), "a jump"
		}
		if flag() {
			a.Window = sim.Duration(moment())
		}
		a.Deferred = Deferred{flag(), moment(), Summing(count() % 3), grid()}
		for range count() {
			a.Labels = append(a.Labels, sums.Label{Series: uint16(number()), Key: number()})
		}
		return a
	}
	h := Header{number(), number()}
	finish := func() *Finish {
		timing := lbts.Timing{Pace: 0.5, Covered: sim.Duration(moment()), Busy: 1, ForPace: 2, ForParticipants: 3, Median: 4, P99: 5, Worst: 6}
		return &Finish{h, moment(), Ending(rapid.IntRange(1, 4).Draw(t, "how")), text(), timing}
	}
	switch rapid.ByteRange(kindAssume, kindRollCall).Draw(t, "kind") {
	case kindRollCall:
		m := &rollCall{Header: h, number: number(), at: moment(), agenda: Agenda{number(), number(), string(data())}}
		members := rapid.IntRange(0, MaxMembers-1)
		for range count() {
			m.parcels = append(m.parcels, tree.Count{Member: members.Draw(t, "member"), Messages: uint32(members.Draw(t, "parcels"))})
		}
		return m
	case kindRelease:
		return &Release{h, moment(), Summing(count() % 3), grid()}
	case kindEnvelope:
		m := &Envelope{Header: h, Coordinator: text()}
		for range count() {
			if x := drawMessage(t); Relayed(x) {
				m.Letters = append(m.Letters, Letter{region(), x})
			}
		}
		return m
	case kindAssume:
		return &Assume{h}
	case kindSettle:
		return &Settle{h, frames(), flag()}
	case kindGrants:
		m := &Grants{Header: h, Serial: number(), Cut: number()}
		for range count() {
			g := lbts.Grant{Region: region(), Bound: moment()}
			for range count() {
				g.Needs = append(g.Needs, lbts.Need{From: region(), Batch: number()})
			}
			m.Grants = append(m.Grants, g)
		}
		return m
	case kindWindow:
		m := &Window{Header: h, Cut: number(), End: moment()}
		for range count() {
			m.Needs = append(m.Needs, lbts.Need{From: region(), Batch: number()})
		}
		return m
	case kindCut:
		return &Cut{h, number(), moment(), Agenda{number(), number(), string(data())}}
	case kindRetrieve:
		return &Retrieve{h}
	case kindSurvey:
		return &Survey{h, number(), moment()}
	case kindSurveyed:
		return &Surveyed{h, number(), [][]loadbalance.Sample{nil, {{Pos: sim.Vec{X: -0.1, Y: 2, Z: 1e300}, Entities: 2.5, Active: flag(), Pairs: 7}}}}
	case kindRetrieved:
		return &Retrieved{h}
	case kindAbandon:
		return &Abandon{h, number()}
	case kindUnfit:
		return &Unfit{h, number(), region(), text()}
	case kindStored:
		m := &Stored{Header: h, Number: number(), Err: text()}
		m.Part = CheckpointPart{Member: text(), Boot: text(), Partner: text(), Archived: flag(), Root: text(), Base: number(), Chunks: count(),
			Bytes: number(), Entities: number(), Events: number(), Digest: number()}
		for range count() {
			m.Part.Regions = append(m.Part.Regions, region())
		}
		return m
	case kindRestored:
		return &Restored{h, data(), flag()}
	case kindFloor:
		return &Floor{h, moment(), frames()}
	case kindFinish:
		return finish()
	case kindPing:
		return &Ping{h}
	case kindFrozen:
		m := &Frozen{Header: h, Sent: frames(), Observed: number(), CutNumber: number(), CutAt: moment(), CutDone: flag(),
			CutAgenda: Agenda{number(), number(), string(data())}, Save: number(), SaveAt: moment(), SaveGivenUp: flag(), Restored: flag(), Floor: moment()}
		if flag() {
			m.Finishing = finish()
		}
		return m
	case kindFull:
		m := &Full{Header: h, Shape: Shape{End: moment(), CutEvery: span(), StopEvery: span(), Digest: number()}, Asides: asides()}
		m.Shape.Clock = stepclock.Clock{Step: span(), First: span(), End: span(), Phases: 3, Weight: 0.5}
		for range count() {
			m.Regions = append(m.Regions, RegionState{region(), moment(), moment()})
		}
		for range count() {
			m.Shape.Lookahead = append(m.Shape.Lookahead, span())
		}
		return m
	case kindReport:
		m := &Report{Header: h, Asides: asides()}
		for range count() {
			r := lbts.Report{Region: region(), Next: moment()}
			for range count() {
				r.Sent = append(r.Sent, lbts.Sent{To: region(), Batch: number(), Least: moment()})
			}
			for range count() {
				r.Received = append(r.Received, lbts.Received{From: region(), Batch: number()})
			}
			m.Regions = append(m.Regions, r)
		}
		return m
	case kindCutDone:
		m := &CutDone{Header: h, Number: number(), Asides: asides()}
		if flag() {
			m.Lookahead = []sim.Duration{sim.Duration(moment())}
		}
		for range count() {
			m.Next = append(m.Next, moment())
		}
		if flag() {
			m.shape = &Shape{moment(), stepclock.Clock{}, span(), span(), []sim.Duration{span()}, number(), data(), float64(number()), region(), 0.5}
		}
		return m
	case kindRecorded:
		return &Recorded{h, data()}
	case kindBroken:
		return &Broken{h, text(), flag()}
	case kindPong:
		return &Pong{h, text()}
	case kindBatch:
		return &Batch{Header: h, Number: number(), Data: data()}
	case kindParcel:
		return &Parcel{h, number(), moment(), Agenda{number(), number(), string(data())}, data()}
	case kindObserved:
		return &Observed{h, number(), data()}
	}
	return &Final{h, data(), flag()}
}

func TestMessageRoundTrip(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := drawMessage(t)
		data := Append([]byte("before"), m)[6:]
		got, err := Parse(data)
		if err != nil {
			t.Fatalf("%#v: %v", m, err)
		}
		if !reflect.DeepEqual(got, m) {
			t.Fatalf("got %#v\nwant %#v", got, m)
		}
		// Neither a prefix nor an extension of a message is a valid message.
		cut := rapid.IntRange(0, len(data)-1).Draw(t, "cut")
		for _, wrong := range [][]byte{data[:cut], append(bytes.Clone(data), 0)} {
			var malformed *Malformed
			if got, err := Parse(wrong); !errors.As(err, &malformed) {
				t.Fatalf("%x was read as %#v", wrong, got)
			}
		}
	})
}

// drawMessage draws each kind too seldom to be sure of the limits of a roll call.
func TestRollCallsOfTheLargestJobAreReadAndNoLarger(t *testing.T) {
	all := &rollCall{Header: Header{Epoch: 1}, number: 2, at: 3}
	for member := range MaxMembers {
		all.parcels = append(all.parcels, tree.Count{Member: member, Messages: MaxMembers - 1})
	}
	if !reflect.DeepEqual(reparse(t, all), all) {
		t.Error("the roll call of the largest job was read as another")
	}
	for name, parcels := range map[string][]tree.Count{
		"too many counts":  make([]tree.Count, MaxMembers+1),
		"no such member":   {{Member: MaxMembers, Messages: 1}},
		"negative member":  {{Member: -1, Messages: 1}},
		"too many parcels": {{Messages: MaxMembers}},
	} {
		_, err := Parse(Append(nil, &rollCall{parcels: parcels}))
		if _, ok := errors.AsType[*Malformed](err); !ok {
			t.Errorf("%s: got %v, want a malformed message", name, err)
		}
	}
}

// Payload gives the same bytes as Append, even when it encodes a Batch in place.
func TestPayload(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := drawMessage(t)
		want := append([]byte{7}, Append(nil, m)...)
		if b, ok := m.(*Batch); ok {
			frame := append(make([]byte, rapid.IntRange(0, 2*FrameRoom).Draw(t, "room")), b.Data...)
			b.Room = frame[:len(frame)-len(b.Data)]
			b.Data = frame[len(b.Room):]
		}
		if got := Payload(7, m); !bytes.Equal(got, want) {
			t.Fatalf("got %x, want %x", got, want)
		}
	})
}

// A message that claims a huge length is refused without allocating that much.
func TestMalformedMessagesAllocateLittle(t *testing.T) {
	huge := binary.AppendUvarint(nil, 1<<32)
	for kind := byte(0); kind < 40; kind++ {
		for _, tail := range [][]byte{nil, huge, bytes.Repeat(huge, 3), bytes.Repeat([]byte{0xff}, 40), bytes.Repeat([]byte{0x80}, 12)} {
			data := append([]byte{kind, 1, 1}, tail...)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			m, err := Parse(data)
			runtime.ReadMemStats(&after)
			if got := after.TotalAlloc - before.TotalAlloc; got > 1<<16 {
				t.Errorf("kind %d: %d bytes were allocated for a message of %d", kind, got, len(data))
			}
			if err == nil && !bytes.Equal(Append(nil, m), data) {
				t.Errorf("%x was read as %#v", data, m)
			}
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, m := range []Message{
		&Assume{Header{1, 2}}, &Settle{Header{1, 2}, []uint64{1, 2}, true},
		&Grants{Header{1, 2}, 3, 1, []lbts.Grant{{Region: 1, Bound: 5, Needs: []lbts.Need{{From: 0, Batch: 4}}}}, true},
		&Report{Header{1, 2}, []lbts.Report{{Region: 1, Next: 4, Sent: []lbts.Sent{{To: 0, Batch: 1, Least: 9}}, Received: []lbts.Received{{From: 2, Batch: 7}}}}, Asides{Failure: &Failure{1, 4, 2, 3, "x"}}},
		&Frozen{Header: Header{1, 2}, Sent: []uint64{0, 4}, Finishing: &Finish{Header{1, 1}, 9, EndFailed, "why", lbts.Timing{Pace: 1, Worst: 2}}},
		&Full{Header: Header{1, 2}, Regions: []RegionState{{1, 2, 3}}, Shape: Shape{End: 9, Lookahead: []sim.Duration{4}}},
		&CutDone{Header: Header{1, 2}, Number: 2, Next: []sim.Time{sim.Never}}, &Batch{Header: Header{1, 0}, Number: 4, Data: []byte("data")}, &Final{Header{1, 0}, nil, true},
		&Finish{Header{1, 2}, 7, EndStopped, "", lbts.Timing{}}, &Parcel{Header{1, 0}, 1, 5, Agenda{4, 3, "map"}, []byte("p")},
		&Cut{Header{1, 2}, 3, 50, Agenda{4, 3, "map"}}, &Retrieve{Header{1, 2}}, &Retrieved{Header{1, 2}}, &Abandon{Header{1, 2}, 4}, &Unfit{Header{1, 2}, 4, 1, "why"},
		&Stored{Header{1, 2}, 4, CheckpointPart{Member: "a", Regions: []int{0, 1}, Root: "ab", Base: 3, Digest: 7}, ""}, &Restored{Header{1, 0}, []byte("x"), true},
		&rollCall{Header{1, 0}, 3, 50, Agenda{4, 3, "map"}, []tree.Count{{Member: 1, Messages: 2}}},
		&CutDone{Header: Header{1, 2}, Number: 2, shape: &Shape{End: 9, Lookahead: []sim.Duration{4}, Map: []byte("map"), Margin: 5}},
	} {
		f.Add(Append(nil, m))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		m, err := Parse(data)
		if err != nil {
			return
		}
		if again := Append(nil, m); !bytes.Equal(again, data) {
			t.Fatalf("%x was read as %#v, which is written as %x", data, m, again)
		}
	})
}

// TestMessagesOfAnyKindNeverPanic feeds random messages to both machines.
func TestMessagesOfAnyKindNeverPanic(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := &toyModel{seed: 1, entities: 3, regions: 2, ahead: 2, end: 30, cutEvery: 10, stopper: -1, first: []toyEvent{{1, 0, 1, 1, 5}}}
		c := newToyCluster(m, []string{"a", "b"}, []Role{Both, Both}, patient())
		c.submit(Spec{Regions: 2, Nodes: 2}, nil)
		c.lead(0)
		steps := rapid.IntRange(0, 120).Draw(t, "steps")
		k := 0
		pick := func(n int) int { k++; return (k * 7919) % n }
		for range steps {
			if list := c.actions(3); len(list) > 0 {
				list[pick(len(list))].do()
			}
		}
		for range 5 {
			x := drawMessage(t)
			h := x.Head()
			h.Epoch, h.Term = rapid.Uint64Range(0, 2).Draw(t, "epoch"), rapid.Uint64Range(0, 2).Draw(t, "term")
			if safeForToy(x) {
				c.give(rapid.IntRange(0, 1).Draw(t, "to"), Heard{rapid.SampledFrom([]string{"a", "b", "z"}).Draw(t, "from"), "1", x})
			}
		}
	})
}

// safeForToy reports whether the toy executor can take m. It does not validate payloads.
func safeForToy(m Message) bool {
	switch m := m.(type) {
	case *Batch, *Parcel, *rollCall, *Observed, *Final, *Restored, *Retrieve, *Abandon:
		return false
	case *Cut:
		return m.Save == 0
	case *Grants:
		return len(m.Grants) == 0
	case *Floor:
		return len(m.Frames) == 2
	}
	return true
}

func reparse(t *testing.T, m Message) Message {
	t.Helper()
	m, err := Parse(Append(nil, m))
	if err != nil {
		t.Fatal(err)
	}
	return m
}
