package session

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/control"
	"github.com/simnode/simnode/internal/run/spotcheck"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/limits"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// A member learns which entities it owns only by setting up all entities. If that setup leaves out
// a state that the member owns, the member needs a second setup. To avoid this, the parent of local
// nodes tells them each entity's region, which it knows from its own setup. Members without a
// parent keep all states if they have enough memory.

// regionsFile returns the path of the file that lists each entity's region, in two bytes per
// entity.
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
	// RegionsIn is saved.Brief.RegionsIn, and ParsedIn is saved.Brief.ParsedIn. Both are empty if
	// the member has no parent.
	RegionsIn, ParsedIn string
	// Workers is the number of workers of the member's node, unless the job overrides it.
	Workers int
}

// UnpackFor is UnpackOutline, but the program is likely to have the states that the member needs.
func (u Unpacker) UnpackFor(m Member, bundle []byte, models []sim.Model) (*Plan, error) {
	spec := SpecOf(m.Job)
	options := overrides(models, spec)
	options.Keep, options.Entities = m.likelyShare()
	options.Team.Workers = min(cmp.Or(m.Job.Spec.Workers, m.Workers), limits.Processors())
	if m.ParsedIn != "" {
		options.Parsed = scenario.ParsedTablesIn(m.ParsedIn)
	}
	return u.unpackWith(m.Job.Name, bundle, spec, options)
}

// likelyShare returns the states to keep in the first setup, and the total number of entities,
// which is 0 if unknown.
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
	room = min(max(room, outlineBytes), spotcheck.MaxBytes)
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
