package radial

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/simnode/simnode/sim"
)

// State holds only what differs from the normal network, so its size does not depend on the
// network's. The zero State has no faults.
type State struct {
	Disturbed disturbances
	// Responses is ordered by ID.
	Responses []response
	NextID    int
	// Open holds a link once for each fault that keeps it open.
	Open bag
	// BrokenTies holds a link once for each of its faults.
	BrokenTies bag
}

// disturbance is the state of a section that lacks its normal supply.
type disturbance struct {
	// Dark is set if the section has no supply at all.
	Dark bool
	// Feed is the link that supplies the section or last did so. It is none once such a tie has opened.
	Feed int32
	// Blocks counts the faults from which the section is not isolated.
	Blocks int32
	// Since is when the section became dark.
	Since sim.Time
	// Luck is that of the fault which made the section dark.
	Luck uint64
}

type disturbances struct{ bySection map[int]disturbance }

type storedDisturbance struct {
	Section int32
	State   disturbance
}

// AppendState implements sim.StateCodec.
func (d *disturbances) AppendState(dst []byte) []byte {
	for _, section := range slices.Sorted(maps.Keys(d.bySection)) {
		stored := storedDisturbance{int32(section), d.bySection[section]}
		dst, _ = binary.Append(dst, binary.LittleEndian, &stored) // A fixed size cannot fail.
	}
	return dst
}

// LoadState implements sim.StateCodec.
func (d *disturbances) LoadState(data []byte) error {
	d.bySection = nil
	for len(data) > 0 {
		var stored storedDisturbance
		size, err := binary.Decode(data, binary.LittleEndian, &stored)
		if err != nil {
			return fmt.Errorf("reading the disturbed sections: %w", err)
		}
		d.set(int(stored.Section), stored.State)
		data = data[size:]
	}
	return nil
}

func (d disturbances) String() string { return fmt.Sprint(len(d.bySection), " sections") }

func (d *disturbances) set(section int, state disturbance) {
	if d.bySection == nil {
		d.bySection = map[int]disturbance{}
	}
	d.bySection[section] = state
}

func (d *disturbances) has(section int) bool {
	_, found := d.bySection[section]
	return found
}

// bag is a sorted list in which a number may occur several times.
type bag []int

func (b bag) has(x int) bool {
	_, found := slices.BinarySearch(b, x)
	return found
}

func (b *bag) add(x int) {
	at, _ := slices.BinarySearch(*b, x)
	*b = slices.Insert(*b, at, x)
}

func (b *bag) remove(x int) {
	if at, found := slices.BinarySearch(*b, x); found {
		*b = slices.Delete(*b, at, at+1)
	}
}
