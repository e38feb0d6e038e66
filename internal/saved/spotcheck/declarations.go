package spotcheck

import (
	"encoding/json"

	"github.com/cespare/xxhash/v2"

	"github.com/simnode/simnode/internal/program/schema"
	"github.com/simnode/simnode/sim"
)

// maxPacked limits Declarations.Packed, so that a sample fits into a command of a cluster's log.
const maxPacked = 32 << 10

// Declarations is a schema.Description that is encoded once, and decoded only after an edit.
type Declarations struct {
	// Hash is the same for equal descriptions.
	Hash uint64 `json:"hash,string"`
	// Packed is the description's JSON. If that would exceed maxPacked, Packed is empty. An edit is
	// then detected but not named, and only the restore of a checkpoint can refuse the edit.
	Packed json.RawMessage `json:"packed,omitempty"`

	// own is set for this program. Unlike Packed, it has the names of labels.
	own *schema.Description
}

func declarationsOf(p *sim.Program) *Declarations {
	description := schema.Of(p)
	d := &Declarations{Hash: xxhash.Sum64(description.Encode()), own: description}
	if packed, err := json.Marshal(description); err == nil && len(packed) <= maxPacked {
		d.Packed = packed
	}
	return d
}

// forgetProgram leaves only what is stored. A sample lasts for the whole run, and its description
// would keep all that the setup of a spent program has made.
func (d *Declarations) forgetProgram() { d.own = nil }

// mappingTo returns the mapping of declarations that editsTo has accepted, or nil if they were too
// many to store.
func (d *Declarations) mappingTo(now *Declarations) *schema.Mapping {
	var before schema.Description
	if json.Unmarshal(d.Packed, &before) != nil {
		return nil
	}
	m, _ := schema.Match(&before, now.own)
	return m
}

// editsTo is schema.Compare. It finds no edits if d is nil. now must be from declarationsOf.
func (d *Declarations) editsTo(now *Declarations) ([]string, error) {
	if d == nil || d.Hash == now.Hash {
		return nil, nil
	}
	if len(d.Packed) == 0 {
		return []string{"its declarations differ, and are too many to compare by name"}, nil
	}
	var before schema.Description
	if err := json.Unmarshal(d.Packed, &before); err != nil {
		return nil, err
	}
	edits, err := schema.Compare(&before, now.own)
	if err == nil && len(edits) == 0 && !before.Equal(now.own) && !d.mappingTo(now).DiffersUndigested() {
		edits = []string{"details of its declarations differ"}
	}
	return edits, err
}
