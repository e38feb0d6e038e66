package sim

import (
	"cmp"
	"fmt"
	"slices"
	"time"
	"unsafe"

	"github.com/simnode/simnode/internal/base/declared"
)

// OpMove marks an observation of TraceSeries that is no handled event but a publication, a hiding
// or a removal. An engine makes these only for tracks.
const OpMove = OpRow + 1

// Tracks describes the tracks that a scenario asks for. They affect no result.
type Tracks struct {
	// Formats lists the files' extensions: geojson, czml or kml.
	Formats []string
	// Kinds tells, by kind, whether its entities are tracked.
	Kinds []bool
	// Named is set if the user chose the kinds, and so expects tracks of each.
	Named bool
	// Tolerance is how far a track may be from its entity at any time, in metres.
	Tolerance float64
	// Start is the date at time 0.
	Start time.Time
	// Origin is the longitude and latitude of the point (0, 0) of a plane or torus.
	Origin Vec
	// Added lists the scenario's entities of the tracked kinds, which the Program forgets once it
	// runs. Program.SetTracks fills it.
	Added []AddedEntity

	// agents is reached through Program.Declared.
	agents declared.Tracked
}

// AddedEntity is an entity of the scenario as setup left it.
type AddedEntity struct {
	ID    EntityID
	Kind  uint16
	Pos   Vec
	Label string
}

// SetTracks sets p.Tracks. The program must have a space, and must not have run. If it is
// partial, some labels are missing until CompleteLabels.
func (p *Program) SetTracks(t Tracks) {
	t.Added = nil
	t.agents = declared.Tracked{Most: declared.TrackedByDefault, Kinds: make([]uint64, len(p.Kinds))}
	for i, kind := range p.EntityKind {
		k, id := p.Kinds[kind], EntityID(i+1)
		if t.Kinds[kind] && k.agents == nil {
			label := ""
			if p.HasState(id) {
				label = k.TrackLabel(id, k.InitialStore().At(p.EntityState[i]))
			}
			t.Added = append(t.Added, AddedEntity{id, kind, p.EntityPos[i], label})
		}
	}
	p.Tracks = &t
}

// CompleteLabels gives Tracks.Added the labels of the states that were left out. That takes another
// run of setup, so only the recorder asks for it. No handler may be running.
func (p *Program) CompleteLabels() error {
	kinds, added := p.lackingLabels(), p.Tracks.Added
	for kind, tracked := range p.Tracks.Kinds {
		if !tracked {
			kinds &^= 1 << kind
		}
	}
	if kinds == 0 {
		return nil
	}
	return p.revisit(kinds, func(id EntityID, kind uint16, state unsafe.Pointer) {
		if i, ok := slices.BinarySearchFunc(added, id, func(e AddedEntity, id EntityID) int { return cmp.Compare(e.ID, id) }); ok {
			added[i].Label = p.Kinds[kind].TrackLabel(id, state)
		}
	})
}

// lackingLabels returns the kinds whose tracks would need states that were left out.
func (p *Program) lackingLabels() (kinds KindSet) {
	for i, k := range p.Kinds {
		if k.Style.label != nil && k.agents == nil && p.Space.Kind != NoSpace {
			kinds |= 1 << i
		}
	}
	return kinds & p.lacking
}

// TrackLabel is Label, but turns a panic into the label, since what is recorded must not decide
// whether a run succeeds.
func (k *KindInfo) TrackLabel(id EntityID, state unsafe.Pointer) (label string) {
	defer func() {
		if v := recover(); v != nil {
			label = clipped(fmt.Sprint("the label panicked: ", v))
		}
	}()
	return k.Label(id, state)
}
