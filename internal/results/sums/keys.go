package sums

import (
	"encoding/binary"
	"sync"
	"sync/atomic"

	"github.com/simnode/simnode/sim"
)

const (
	// MaxKeys bounds the labels of a sim.KeyedSeries. The quantiles of each take up to about 100 kB.
	MaxKeys = 1000
	// keyedSize is the size in bytes of a row of a sim.KeyedSeries.
	keyedSize = sim.LabeledSize + 8
	// slotBits gives Keys twice as many slots as keys.
	slotBits = 11
)

// Label is a key of a series.
type Label struct {
	Series uint16
	Key    uint64
}

func keyOf(o *sim.Observation) uint64 { return binary.LittleEndian.Uint64(o.Row[sim.LabeledSize:]) }

// Keys numbers the keys of a series from 0. The numbers depend on the order of the workers, and so
// must reach no result. It is safe for concurrent use, and a known key takes no lock.
type Keys struct {
	// slots is a hash table with linear probing. A slot holds the number of its key plus one, or 0
	// if it is free.
	slots [1 << slotBits]atomic.Uint32
	keys  [MaxKeys]uint64
	// mu guards count, and is held to add a key.
	mu    sync.Mutex
	count int
}

// Number returns the number of a key, which it adds if it is new. ok is false if there is no room.
func (k *Keys) Number(key uint64) (number int, ok bool) {
	if _, number = k.find(key); number >= 0 {
		return number, true
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	slot, number := k.find(key)
	if number < 0 && k.count < MaxKeys {
		number = k.count
		k.keys[number] = key
		k.count++
		slot.Store(uint32(k.count))
	}
	return number, number >= 0
}

// find returns the slot that a key has or would get, and its number or -1.
func (k *Keys) find(key uint64) (slot *atomic.Uint32, number int) {
	const spread = 0x9e3779b97f4a7c15 // keys may differ only in their high bits
	for i := (key ^ key>>32) * spread >> (64 - slotBits); ; i++ {
		slot = &k.slots[i%(1<<slotBits)]
		if number = int(slot.Load()) - 1; number < 0 || k.keys[number] == key {
			return slot, number
		}
	}
}

// from returns the keys whose numbers are first or higher.
func (k *Keys) from(first int) []uint64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.keys[first:k.count]
}

// Key returns the key to which Number has given the number.
func (k *Keys) Key(number int) uint64 { return k.keys[number] }
