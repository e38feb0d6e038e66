package plan

import (
	"context"
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/duty"
	"github.com/simnode/simnode/internal/base/parallel"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/internal/sizing/footprint"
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

// WriteRegions writes the regionsFile of the program, on Spec.Nodes nodes, into a directory.
func (p *Plan) WriteRegions(ctx context.Context, dir string, regions int, team parallel.Team) error {
	list, err := node.RegionsOfEntities(ctx, p.Program, regions, duty.Rule{}.Spared(min(p.Spec.Nodes, regions)), team)
	if err != nil {
		return err
	}
	data, err := binary.Append(nil, binary.LittleEndian, list)
	if err != nil {
		return err
	}
	return os.WriteFile(regionsFile(dir, regions), data, 0o600)
}

// WriteParsed writes the tables that local nodes need not parse again, and reports whether it has.
func (p *Plan) WriteParsed(dir string) bool { return p.parsed != nil && p.parsed.Write(dir) == nil }

// Brief returns what local nodes need to know of the plan before they have set it up.
func (p *Plan) Brief() saved.Brief {
	brief := saved.Brief{Name: p.Name, Pace: p.Pace, Rules: p.Program.Rules, Note: p.note, Repeats: p.repeats}
	brief.Corrected = p.sample.RepeatLine()
	brief.Builds = p.Builds
	if len(p.Program.Apart) == 0 { // Otherwise the leader reads the sets from the scenario.
		brief.MostRegions = p.MostRegions()
	}
	return brief
}

// FreeProgram drops the program of a plan that other processes run.
func (p *Plan) FreeProgram() {
	p.table = p.tableName()
	p.Program = nil
}

// Member names one member of a job.
type Member struct {
	Job *control.Job
	// Index is the member's place in Job.Members.
	Index int
	// RegionsIn is saved.Brief.RegionsIn, and ParsedIn is saved.Brief.ParsedIn. Both are empty if
	// the member has no parent.
	RegionsIn, ParsedIn string
	// Team sets the member up.
	Team parallel.Team
	// Spare is nil unless the member is a rank.
	Spare *Spare
}

// UnpackFor is UnpackOutline, but the program is likely to have the states that the member needs.
func (u Unpacker) UnpackFor(m Member, bundle []byte, models []sim.Model) (*Plan, error) {
	spec := SpecOf(m.Job)
	if p := m.Spare.Take(m.Job.Name, bundle, spec); p != nil && m.Job.Restore == nil && u.Paging == nil {
		return p, nil
	}
	options := overrides(models, spec)
	options.Keep, options.Entities = m.likelyShare()
	options.Team = m.Team
	if m.ParsedIn != "" {
		options.Parsed = scenario.ParsedTablesIn(m.ParsedIn)
	}
	return u.unpackWith(m.Job.Name, bundle, spec, options)
}

// SetUpMember gives a partial program the states of a member's entities, if it lacks any. A restore
// takes them from the checkpoint instead.
func (p *Plan) SetUpMember(ctx context.Context, job *control.Job, o *node.PartOptions) error {
	if !p.Program.IsPartial() || job.Restore != nil {
		return nil
	}
	keep, err := o.Share(ctx, p.Program)
	if err != nil {
		return err
	}
	for i := range len(p.Program.EntityKind) {
		if id := sim.EntityID(i + 1); keep(id, 0) && !p.Program.HasState(id) {
			return p.SetUpShare(ctx, keep)
		}
	}
	return nil
}

// likelyShare returns the states to keep in the first setup, and the total number of entities,
// which is 0 if unknown.
func (m Member) likelyShare() (keep sim.Keep, entities int) {
	if m.Job.Restore != nil {
		return Outline, 0
	}
	if m.RegionsIn != "" {
		if data, err := os.ReadFile(regionsFile(m.RegionsIn, len(m.Job.Owner))); err == nil {
			return m.shareOf(data), len(data) / 2
		}
	}
	return KeepWhatFits(len(m.Job.Members)), 0
}

// KeepWhatFits returns the states that one of so many members keeps until it knows its share.
func KeepWhatFits(members int) sim.Keep {
	// The members may share a machine, and together take at most an eighth of its free memory.
	room := footprint.Free() / 8 / uint64(max(members, 1))
	room = min(max(room, OutlineBytes), spotcheck.MaxBytes)
	return func(id sim.EntityID, size uintptr) bool { return uint64(id)*uint64(size) <= room }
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
