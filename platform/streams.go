package platform

import (
	"unsafe"

	"github.com/simnode/simnode/sim"
)

// lineage is the state of a platform in a scenario with "streams: stable". Unlike an ID, it does
// not depend on how many events a parent has scheduled, or on how many platforms precede an entry.
type lineage struct {
	// Key selects the platform's random stream. It does not depend on the seed.
	Key uint64
	// Children counts the platforms that this one has spawned.
	Children uint64
}

// childKey returns the key of a child with a number, counted from 0.
func childKey(parent, number uint64) uint64 {
	hash := sim.NewRand(parent, sim.EntityID(number))
	return hash.Uint64()
}

// listedKey returns the key of a platform with a number in an entry of the section platforms.
func listedKey(entry, number int) uint64 {
	return childKey(childKey(0, uint64(entry)), uint64(number))
}

// lineageIn returns nil unless streams are stable.
func (t *template) lineageIn(state *core) *lineage {
	if t.lineage.template == nil {
		return nil
	}
	return (*lineage)(unsafe.Add(unsafe.Pointer(state), t.lineage.offset))
}

// passOnLineage gives its key and its descent to a child that the platform is spawning.
func (p *Platform) passOnLineage(t *template, child *core) {
	p.passOnDescent(t, child)
	p.countChild(t)
	if own := p.template.lineageIn(p.core); own != nil {
		t.lineageIn(child).Key = childKey(own.Key, own.Children)
		own.Children++
	}
}

// startStream replaces the stream that the engine has derived from the ID, if streams are stable.
// It must precede all draws, both when the platform starts and in a fork.
func (p *Platform) startStream() {
	if own := p.template.lineageIn(p.core); own != nil {
		p.context.RestartStream(own.Key)
	}
}
