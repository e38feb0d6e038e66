package saved

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved/spotcheck"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// meta is the content of checkpoint.Manifest.Meta.
type meta struct {
	Regions  int    `json:"regions"`
	Nodes    int    `json:"nodes"`
	Entities uint64 `json:"entities"`
	Events   uint64 `json:"events"`
	Digest   string `json:"digest"`
	// Wall is the run's wall time so far, excluding pauses.
	Wall  time.Duration `json:"wall"`
	End   sim.Time      `json:"end"`
	Level string        `json:"level"`
	// Recorder is the number of the part that holds the recorder's state.
	Recorder int `json:"recorder,omitempty"`
	// Sample is nil in the checkpoints of earlier releases.
	Sample *spotcheck.Sample `json:"sample,omitempty"`
}

func metaOf(m *checkpoint.Manifest) (out meta, err error) {
	if err := json.Unmarshal(m.Meta, &out); err != nil {
		return out, fmt.Errorf("checkpoint %d: cannot read its run metadata: %w", m.Number, err)
	}
	return out, nil
}

// Run holds the facts about a run that are stored in its manifests and its archive.
type Run struct {
	Settings Settings
	Bundle   []byte
	Seed     uint64
	End      sim.Time
	Level    record.Level
	// Sample identifies the program; it may be nil.
	Sample *spotcheck.Sample
	// Tables has the large tables that Bundle names.
	Tables scenario.TableStore
	// Closing is set if the run takes a closing checkpoint and keeps its spool, for a later end.
	Closing bool
}

// Manifest returns the manifest for checkpoint c. wall is the run's wall time up to c.
func (r *Run) Manifest(c *control.Checkpoint, wall time.Duration) *checkpoint.Manifest {
	s := &r.Settings
	m := &checkpoint.Manifest{
		Format: checkpoint.Format, Number: c.Number, Parent: c.Parent, Epoch: c.Epoch, Chain: slices.Clone(c.Chain), At: c.At,
		Scenario: s.Hash, Model: fmt.Sprintf("%s %d", s.Model, s.ModelVersion), Seed: strconv.FormatUint(r.Seed, 10), Arch: s.Arch,
		Written: time.UnixMilli(c.Committed),
		Closing: r.Closing && c.At == lbts.ClosingTime(r.End),
	}
	about := meta{Nodes: len(c.Parts), Wall: wall, End: r.End, Level: r.Level.String(), Recorder: c.Recorder, Sample: r.Sample}
	digest := uint64(0)
	for i, p := range c.Parts {
		about.Regions += len(p.Regions)
		about.Entities += p.Entities
		about.Events += p.Events
		digest += p.Digest
		holders := slices.DeleteFunc([]string{p.Member, p.Partner}, func(name string) bool { return name == "" })
		m.Parts = append(m.Parts, checkpoint.PartRef{Part: i, Root: p.Root, Base: p.Base, Chunks: p.Chunks, Bytes: p.Bytes, Holders: holders})
	}
	about.Digest = fmt.Sprintf("%016x", digest)
	m.Meta, _ = json.Marshal(about) // cannot fail for numbers and strings
	return m
}

// SumUp summarizes a part for a manifest and for a cluster's log.
func SumUp(p *checkpoint.Part) control.CheckpointPart {
	ref := p.Ref()
	out := control.CheckpointPart{Root: p.Root, Base: ref.Base, Chunks: ref.Chunks, Bytes: ref.Bytes}
	for _, r := range Regions(nil, p) {
		out.Regions = append(out.Regions, r.Region)
		out.Entities += r.Entities
		out.Events += r.Events
		out.Digest += r.Digest
	}
	return out
}

// Chain lists the checkpoints whose increments a part needs, oldest first and its own last.
func Chain(p *checkpoint.Part) (numbers []uint64) {
	for _, l := range p.Chain {
		numbers = append(numbers, l.Number)
	}
	return append(numbers, p.Number)
}

// Logged converts a manifest back to the form that Run.Manifest takes, without the parts' regions,
// digests and holders. A manifest has only the total numbers of entities and events, which Logged
// assigns to part 0.
func Logged(m *checkpoint.Manifest) (*control.Checkpoint, error) {
	about, err := metaOf(m)
	if err != nil {
		return nil, err
	}
	c := &control.Checkpoint{Number: m.Number, Parent: m.Parent, Epoch: m.Epoch, At: m.At, Committed: m.Written.UnixMilli(), Chain: m.Chain, Recorder: about.Recorder}
	for i, p := range m.Parts {
		if p.Part != i {
			return nil, fmt.Errorf("found part %d, expected part %d", p.Part, i)
		}
		c.Parts = append(c.Parts, control.CheckpointPart{Root: p.Root, Base: p.Base, Chunks: p.Chunks, Bytes: p.Bytes})
	}
	if c.Recorder < 0 || c.Recorder >= len(c.Parts) {
		return nil, fmt.Errorf("it has %d parts, but the recording should be in part %d", len(c.Parts), c.Recorder)
	}
	c.Parts[0].Entities, c.Parts[0].Events = about.Entities, about.Events
	return c, nil
}
