package node

import (
	"math/rand/v2"
	"testing"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// bystander returns the world of member 0, with only a directory. Member i owns region i.
func bystander(entities, n int) *world {
	w := &world{prog: &sim.Program{}, regions: n, members: &members{n: n}, dir: newDirectory(entities, true)}
	for i := range n {
		w.members.owner = append(w.members.owner, i)
	}
	for i := range entities {
		w.dir.set(sim.EntityID(i+1), makePlace(1, 0, 0))
	}
	return w
}

// parcelsWith returns the parcels of member 0 for a cut with nothing but the given moves.
func parcelsWith(n int, moves []move) []*parcel {
	out := []*parcel{{moves: moves}}
	for len(out) < n {
		out = append(out, new(parcel))
	}
	return out
}

func TestMembersThatOnlyHearOfMovesShareAParcel(t *testing.T) {
	const entities = 5
	moves := []move{{1<<60 + 7, 2}} // a spawned entity
	for i := range entities {
		moves = append(moves, move{sim.EntityID(i + 1), 2 + i%2})
	}
	w, out := bystander(entities, 4), parcelsWith(4, moves)
	out[2].gone = []goneFrom{{2, 1}}
	data := w.encodeParcels(out)
	if &data[1][0] != &data[3][0] || len(data[2]) <= len(data[1]) {
		t.Error("only members 1 and 3 should share a parcel")
	}
	if err := w.unpack(1, data[3], 0); err != nil {
		t.Fatal(err)
	}
	for _, m := range moves {
		if got := w.dir.find(m.id).region(); got != m.to {
			t.Errorf("entity %d is in region %d, want %d", m.id, got, m.to)
		}
	}
}

// BenchmarkMove measures what it costs to tell one member of a migration elsewhere:
// the sender up to the link, and the receiver with a directory far beyond the caches.
func BenchmarkMove(b *testing.B) {
	entities, n, each := 1<<27, 256, 22_000
	if testing.Short() {
		entities, n, each = 1<<10, 4, 100
	}
	w, moves := bystander(entities, n), make([]move, each)
	parcels := make([][]byte, n-1)
	for k := range parcels {
		for i := range moves {
			moves[i] = move{sim.EntityID(1 + rand.IntN(entities)), 1 + k}
		}
		parcels[k] = w.encodeParcels(parcelsWith(2, moves))[1]
	}
	measure := func(name string, cut func(b *testing.B)) {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				cut(b)
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*(n-1)*each), "ns/move")
		})
	}
	measure("send", func(*testing.B) {
		for _, data := range w.encodeParcels(parcelsWith(n, moves))[1:] {
			control.Payload(0, &control.Parcel{Data: data})
		}
	})
	measure("receive", func(b *testing.B) {
		for _, data := range parcels {
			if err := w.unpack(1, data, 0); err != nil {
				b.Fatal(err)
			}
		}
	})
}
