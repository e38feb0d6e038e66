package schema

import (
	"encoding/binary"
	"reflect"
	"slices"

	"github.com/simnode/simnode/internal/base/declared"
	"github.com/simnode/simnode/sim"
)

// tileMapping says what becomes of a stored tile.
type tileMapping struct {
	number uint32
	// value converts what entities show on a grid. It is nil for other layers.
	value *conversion
	// groups is nil unless the tile holds the groups.
	groups numbering
}

func (m *Mapping) matchLayers() {
	stored, now := m.stored.Layers, m.now.Layers
	m.firstTile = m.now.firstTile()
	first := make([]int, len(now)+1)
	for i, l := range now {
		first[i+1] = first[i] + l.Tiles
	}
	m.isNewTile = slices.Repeat([]bool{true}, first[len(now)])

	numbers := matchNames(stored, now, func(l layer) string { return l.Name })
	for i, was := range stored {
		if numbers[i] == missing {
			m.refuseFixed(was.Name)
			continue
		}
		tile := m.matchLayer(was, now[numbers[i]], m.now.program.Layers[numbers[i]].Value)
		for number := first[numbers[i]]; number < first[numbers[i]+1]; number++ {
			tile.number = uint32(number)
			m.tiles = append(m.tiles, tile)
			m.isNewTile[number] = false
		}
	}
	for _, i := range numbers.added(len(now)) {
		if now[i].Sets == nil {
			m.change("%s is new, and starts at the checkpoint", now[i].Name)
		}
		m.matchSets(nil, now[i].Sets)
	}
	m.noteOrder(numbers, "grids, fields and totals")
}

func (m *Mapping) matchLayer(was, now layer, value reflect.Type) (tile tileMapping) {
	mustKeep(m, was.Name, was.Shape, now.Shape)
	sets := m.matchSets(was.Sets, now.Sets)
	if was.Value != nil && now.Value != nil {
		at := place{owner: was.Name, whole: "the value", goType: value}
		tile.value = new(m.conversionOf(at, *was.Value, *now.Value))
	} else if len(sets) > 0 {
		tile.groups = sets
	}
	return tile
}

func (m *Mapping) matchSets(stored, now []declared.Set) numbering {
	numbers := matchNames(stored, now, func(s declared.Set) string { return s.Name })
	for i, was := range stored {
		if numbers[i] == missing {
			m.refuseFixed(was.Name)
			continue
		}
		m.checkMembers(was, now[numbers[i]])
	}
	for _, i := range numbers.added(len(now)) {
		m.change("%s is new", now[i].Name)
		m.checkMembers(declared.Set{}, now[i])
	}
	m.noteOrder(numbers, "groups")
	return numbers
}

// checkMembers refuses a grid or group whose stored tiles would lack entities that belong there.
func (m *Mapping) checkMembers(was, now declared.Set) {
	if was.Added != now.Added {
		m.refuse("setup added %d entities to %s and now adds %d: let them join or leave in a handler",
			was.Added, now.Name, now.Added)
	}
	for number, storedNumber := range m.kinds.inverse(len(m.now.Kinds)) {
		k := m.now.Kinds[number]
		belongs := now.Kinds>>number&1 != 0
		belonged := storedNumber != missing && was.Kinds>>storedNumber&1 != 0
		switch {
		case belongs == belonged || k.Tiles:
		case storedNumber != missing:
			m.refuse("whether kind %s belongs to %s has changed: change it back; "+
				"entities can join and leave a group in a handler", k.Name, now.Name)
		case k.Entities.Count > 0:
			m.refuse("setup adds entities of the new kind %s to %s: spawn them in a handler instead",
				k.Name, now.Name)
		}
	}
}

// StoredTiles returns the tiles of the program that were stored, in their stored order.
func (m *Mapping) StoredTiles(tiles []sim.Tile) []sim.Tile {
	stored := make([]sim.Tile, len(m.tiles))
	for i, t := range m.tiles {
		stored[i] = tiles[t.number]
	}
	return stored
}

// Patch converts a pending write to a whole stored tile.
func (m *Mapping) Patch(p *sim.Patch) { p.Tile = m.tiles[p.Tile].number }

// Change converts a pending write to one cell of a stored tile.
func (m *Mapping) Change(ch *sim.Change) error {
	tile := m.tiles[ch.Tile]
	ch.Tile = tile.number
	ch.Source = m.Entity(ch.Source)
	if tile.groups != nil {
		ch.Value[0] = tile.groups.of(ch.Value[0])
	}
	if tile.value == nil {
		return nil
	}
	// A change that places no occupant has the kind 0, which may be dropped.
	if int(ch.Kind) < len(m.kinds) {
		ch.Kind = uint8(max(m.kinds[ch.Kind], 0))
	}
	value, err := m.convertBody(*tile.value, sim.Body{A: ch.Value[0], B: ch.Value[1]})
	ch.Value = [2]uint64{value.A, value.B}
	return err
}

// tileState converts the state of a tile. Only those of grids and groups depend on declarations.
func (m *Mapping) tileState(tile *tileMapping, state []byte) (_ []byte, err error) {
	if tile.value == nil && tile.groups == nil {
		return state, nil
	}
	if len(state) < lengthSize {
		return nil, errMisfit
	}
	converted := make([]byte, lengthSize, len(state))
	if tile.value != nil {
		converted, err = m.appendOccupants(converted, *tile.value, state[lengthSize:])
	} else {
		converted, err = appendGroups(converted, tile.groups, state[lengthSize:])
	}
	if err != nil {
		return nil, err
	}
	binary.LittleEndian.PutUint64(converted, uint64(len(converted)-lengthSize))
	return converted, nil
}

// appendOccupants converts what gridTile.AppendState of package sim wrote. Each entry has a cell, a
// tag that contains the occupant's kind, an ID, and the memory of a value.
func (m *Mapping) appendOccupants(dst []byte, value conversion, entries []byte) ([]byte, error) {
	const (
		tagAt    = 2
		valueAt  = 11
		occupied = 1 << 6
	)
	size := valueAt + m.stored.Types[value.from].Size
	if len(entries)%size != 0 {
		return nil, errMisfit
	}
	for entry := range slices.Chunk(entries, size) {
		head := [valueAt]byte(entry)
		if tag := head[tagAt]; tag&occupied != 0 {
			head[tagAt] = tag - tag%occupied + byte(m.Kind(uint16(tag%occupied)))
		}
		memory, err := m.convertMemory(value, entry[valueAt:])
		if err != nil {
			return nil, err
		}
		dst = append(dst, head[:]...)
		dst = append(dst, memory...)
	}
	return dst, nil
}

// appendGroups converts what groupsTile.AppendState of package sim wrote: a list of IDs for each
// group, of which the last ones may be absent.
func appendGroups(dst []byte, numbers numbering, stored []byte) ([]byte, error) {
	const idSize = 8
	empty := make([]byte, lengthSize)
	lists := slices.Repeat([][]byte{empty}, slices.Max(numbers)+1)
	for group := 0; len(stored) > 0; group++ {
		if group == len(numbers) || len(stored) < lengthSize {
			return nil, errMisfit
		}
		rest, err := skipBytes(stored[lengthSize:], binary.LittleEndian.Uint64(stored), idSize)
		if err != nil {
			return nil, err
		}
		lists[numbers[group]] = stored[:len(stored)-len(rest)]
		stored = rest
	}
	return append(dst, slices.Concat(lists...)...), nil
}
