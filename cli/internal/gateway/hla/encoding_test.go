package hla

import (
	"bytes"
	"encoding/hex"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/cli/internal/gateway/exchange"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
	"github.com/simnode/simnode/cli/internal/gateway/hla/fom"
	"github.com/simnode/simnode/cli/internal/gateway/hla/timing"
	"github.com/simnode/simnode/participant"
	"github.com/simnode/simnode/sim"
)

func TestEncodingsAreTheStandards(t *testing.T) {
	for want, got := range map[string][]byte{
		"0000000300e9d83dde00": encodeCell("text", []byte("é😀\x00\x00")),
		"00000001":             encodeCell("bool", []byte{1}),
		"fffffffffffffffe":     encodeCell("int", []byte{0xfe, 0xff}),
		"000000000000fffe":     encodeCell("uint", []byte{0xfe, 0xff}),
		"3ff8000000000000":     encodeCell("float", []byte{0, 0, 0xc0, 0x3f}),
		"4004000000000000":     clock{}.encode(second(2.5)).Data,
		"0000000000000003":     clock{sim.Second}.encode(second(2) + 1).Data,
	} {
		if hex.EncodeToString(got) != want {
			t.Errorf("got %x, want %s", got, want)
		}
	}
}

func TestAwkwardNamesGiveAModuleThatIsRead(t *testing.T) {
	awkward := []string{"a.b", "a_b", "HLAobjectRoot", "1<&", "", "Position", "Entity", "Row", "na", "aboard(drone)"}
	d := &participant.Description{Model: "m", Title: "</name>", Space: "plane"}
	var fields []sim.InputField
	var columns []participant.Column
	for _, name := range awkward {
		fields = append(fields, sim.InputField{Name: name, Unit: name})
		columns = append(columns, participant.Column{Name: name, Unit: name})
	}
	for _, name := range awkward {
		d.Kinds = append(d.Kinds, participant.Kind{Name: name, Attributes: awkward})
		d.Inputs = append(d.Inputs, &sim.InputInfo{Name: name, Fields: fields})
		d.Tables = append(d.Tables, participant.Table{Name: name, Columns: columns})
	}
	module, err := fom.Parse("m", FOM(d).XML())
	must(t, err)
	merged, err := fom.New().With(module)
	must(t, err)
	m := newModel(d)
	for _, c := range slices.Concat(m.inputs, m.tables) {
		if n := len(merged.Interactions.Named(c.name).Members()); n != len(c.members) {
			t.Errorf("%s has %d of %q", c.name, n, c.members)
		}
	}
	if got := strings.Join(m.kinds[0].members[velocityAt+1:], " "); got != "a_b a_b_2 _HLAobjectRoot _1__ _ Position_2 Entity Row _na aboard_drone" {
		t.Error(got)
	}
}

func TestReckoningOnTheEarthCrossesTheDateLine(t *testing.T) {
	g := guest{state: exchange.State{Position: sim.Vec{X: 179.5}, Velocity: sim.Vec{X: 111.2, Z: 2}}}
	if p := g.reckon(second(1000), true); math.Abs(p.X+179.5) > 0.01 || math.Abs(p.Y) > 1e-9 || p.Z != 2000 {
		t.Error(p)
	}
}

func TestFloodLeavesRoomForOthersAndForTheNextStep(t *testing.T) {
	b := newMailbox()
	values := &fedpb.ValueMap{Values: []*fedpb.Value{{Value: make([]byte, 1<<20)}}}
	for _, c := range []struct{ senders, kept int }{{2, 2 * 63}, {8, 255}, {1, 63}} {
		for i := range 100 * c.senders {
			b.put(&fedpb.CallbackRequest{Callback: &fedpb.CallbackRequest_ReceiveInteraction{
				ReceiveInteraction: &fedpb.Receive{Producer: fedpb.NewHandle(uint32(1 + i/100)), Values: values}}})
		}
		if kept, dropped := b.takeMessages(); len(kept) != c.kept || int(dropped) != 100*c.senders-c.kept {
			t.Errorf("%+v: %d kept, %d dropped", c, len(kept), dropped)
		}
	}
}

// What is decoded is encoded to the same bytes, and a time stamp falls within its step.
func FuzzDecode(f *testing.F) {
	f.Add(encodeText("é😀"), math.Float64bits(0.3), int64(3e8), int64(0))
	f.Add(encodeNumbers(1, 2, 3), uint64(clock{}.stamp(1<<60+1)), int64(1<<60+1), int64(0))
	f.Add([]byte{0xff, 0xff, 0xff, 0xff}, uint64(math.MaxInt64), int64(5), int64(1000))
	f.Add(encodeWhole(-1), math.Float64bits(math.MaxFloat64), int64(0), int64(0))
	f.Fuzz(func(t *testing.T, data []byte, stamp uint64, ns, tick int64) {
		for _, typ := range []sim.InputType{sim.NumberInput, sim.WholeInput, sim.BoolInput, sim.TextInput, sim.DurationInput} {
			v, err := decodeField(typ, data)
			again := data
			switch v := v.(type) {
			case float64:
				again = encodeNumbers(v)
			case int64:
				again = encodeWhole(v)
			case string:
				if !strings.Contains(v, "\ufffd") { // it stands for half a pair
					again = encodeText(v)
				}
			}
			if err == nil && !bytes.Equal(again, data) {
				t.Errorf("%x as %s is %v", data, typ, v)
			}
		}
		c, now := clock{sim.Duration(max(tick, 0))}, sim.Time(max(ns, 0))
		if v, err := decodeVector(data); err == nil {
			g := guest{state: exchange.State{Position: v, Velocity: v}}
			g.reckon(now, true)
			if !bytes.Equal(encodeVector(v), data) {
				t.Errorf("%x is %v", data, v)
			}
		}
		until := now.Add(sim.Second)
		if at, ok := c.due(timing.Time(stamp), now, until); ok && (at < now || at >= until) {
			t.Errorf("%x is due at %d in the step from %d", stamp, at, now)
		}
		if back := c.time(c.stamp(now)); c.tick > 0 && back < now || c.tick == 0 && now < 1<<50 && back != now {
			t.Errorf("%d comes back as %d", now, back)
		}
	})
}
