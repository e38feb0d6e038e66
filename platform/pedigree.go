package platform

import (
	"cmp"
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// generations is how many spawns a pedigree looks back. A list of all ancestors would grow for ever
// where each customer spawns the next.
const generations = 3

// pedigree orders spawned platforms without a count that all regions would have to share: by the
// time of their birth, then as their parents, and last as one parent has spawned them. It is zero
// for a listed platform.
type pedigree struct {
	// Born and Number start with the platform itself, and go on with its ancestors. Number counts
	// the children of one parent from 1.
	Born   [generations]sim.Time
	Number [generations]uint64
	// Root is the listed ancestor, or else the nearest ancestor that Born has no room for.
	Root sim.EntityID
}

type descent struct {
	Pedigree pedigree
	// Ancestors holds the IDs of the parent, its parent, and so on.
	Ancestors [generations - 1]sim.EntityID
	Children  uint64
}

func (a *pedigree) compare(b *pedigree) int {
	for i := range generations {
		// A listed ancestor comes before one that was spawned at time 0.
		isSpawned := cmp.Compare(min(a.Number[i], 1), min(b.Number[i], 1))
		if order := cmp.Or(cmp.Compare(a.Born[i], b.Born[i]), isSpawned); order != 0 {
			return order
		}
	}
	order := cmp.Compare(a.Root, b.Root)
	for i := generations - 1; i >= 0 && order == 0; i-- {
		order = cmp.Compare(a.Number[i], b.Number[i])
	}
	return order
}

// passOnDescent gives a child that the platform is spawning its place in the order of births.
func (p *Platform) passOnDescent(t *template, child *core) {
	if t.ties.descent.template == nil {
		return
	}
	own := p.template.ties.descent.Of(p)
	own.Children++
	its := (*descent)(unsafe.Add(unsafe.Pointer(child), t.ties.descent.offset))
	its.Ancestors[0] = p.ID()
	copy(its.Ancestors[1:], own.Ancestors[:])
	its.Pedigree.Born[0] = p.Now()
	copy(its.Pedigree.Born[1:], own.Pedigree.Born[:])
	its.Pedigree.Number[0] = own.Children
	copy(its.Pedigree.Number[1:], own.Pedigree.Number[:])
	its.Pedigree.Root = cmp.Or(own.Ancestors[generations-2], own.Pedigree.Root, p.ID())
}
