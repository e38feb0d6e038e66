package session

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// A member learns which entities are its own only from a setup of all. If that setup has left out
// any of their states, the member needs a second. So the parent of local nodes tells them the
// regions that its own setup gives, and other members keep all states if they can afford to.

// regionsFile returns the file that has the region of each entity, in two bytes.
func regionsFile(dir string, regions int) string {
	return filepath.Join(dir, fmt.Sprintf("regions-%d", regions))
}

// writeRegions writes the regionsFile of a program.
func writeRegions(ctx context.Context, p *sim.Program, dir string, regions int) error {
	list, err := node.RegionsOfEntities(ctx, p, regions)
	if err != nil {
		return err
	}
	data, err := binary.Append(nil, binary.LittleEndian, list)
	if err != nil {
		return err
	}
	return os.WriteFile(regionsFile(dir, regions), data, 0o600)
}

// Member names one member of a job.
type Member struct {
	Job *control.Job
	// Index is the member's place in Job.Members.
	Index int
	// RegionsIn and ParsedIn are those of saved.Brief, or empty without a parent.
	RegionsIn, ParsedIn string
	// Workers is the number of workers of the member's node, unless the job overrides it.
	Workers int
}

// UnpackFor is UnpackOutline, but the program is likely to have the states that the member needs.
func (u Unpacker) UnpackFor(m Member, bundle []byte, models []sim.Model) (*Plan, error) {
	options := overrides(models, m.Job.Spec)
	options.Keep, options.Entities = m.likelyShare()
	options.Team.Workers = min(cmp.Or(m.Job.Spec.Workers, m.Workers), limits.Processors())
	if m.ParsedIn != "" {
		options.Parsed = scenario.ParsedTablesIn(m.ParsedIn)
	}
	return u.unpackWith(m.Job.Name, bundle, m.Job.Spec, options)
}

// likelyShare returns the states to keep in the first setup, and the number of all entities or 0.
func (m Member) likelyShare() (keep sim.Keep, entities int) {
	if m.Job.Restore != nil {
		return outline, 0
	}
	if m.RegionsIn != "" {
		if data, err := os.ReadFile(regionsFile(m.RegionsIn, len(m.Job.Owner))); err == nil {
			return m.shareOf(data), len(data) / 2
		}
	}
	// The members may share a machine, and together take at most an eighth of its free memory.
	room := footprint.Free() / 8 / uint64(max(len(m.Job.Members), 1))
	room = min(max(room, outlineBytes), maxSampledBytes)
	return func(id sim.EntityID, size uintptr) bool { return uint64(id)*uint64(size) <= room }, 0
}

// shareOf returns the member's entities, given the content of a regionsFile.
func (m Member) shareOf(data []byte) sim.Keep {
	entities := len(data) / 2
	own := make([]byte, entities/8+1) // one bit for each ID
	for id := 1; id <= entities; id++ {
		region := int(binary.LittleEndian.Uint16(data[2*(id-1):]))
		if region < len(m.Job.Owner) && m.Job.Owner[region] == m.Index {
			own[id/8] |= 1 << (id % 8)
		}
	}
	return func(id sim.EntityID, _ uintptr) bool { return int(id) <= entities && own[id/8]>>(id%8)&1 != 0 }
}
