package saved

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"
	"slices"

	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/internal/live/journal"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/sim"
)

// The journal file of a run with participants starts with journalHeader. Its next line is a
// gate.State, and each further one a gate.Change. A line is JSON, after its CRC-32 and a space.
// One that has rolled over or has a block has rolledHeader, so that a program which would misread
// it refuses it. For the same reason, one with a governor has governedHeader.
const (
	journalHeader  = "simnode run, journal 1\n"
	rolledHeader   = "simnode run, journal 2\n"
	governedHeader = "simnode run, journal 3\n"
)

// leastWaste is the size of the governor's bounds from which the file may be rewritten without them.
const leastWaste = 1 << 20

// Journal is the open journal file of a run directory.
type Journal struct {
	path string
	// file is nil after a failed replace, which may have left either file at path.
	file *os.File
	// size is the length of the lines that were written whole.
	size int64
	// blocks is set once the file has a block.
	blocks bool
	// waste is the length of the lines that only raise the governor's bound.
	waste int64
}

// Gate returns the state of the run's participants and governor for a start at p, or nil if it has
// neither. A directory that was made from an archive or export has no journal, and gets what p's
// checkpoint holds.
func (d *Dir) Gate(p Point) (*gate.State, error) {
	state, err := d.storedGate()
	if err != nil {
		return nil, err
	}
	if state == nil {
		if p.Recording.State == nil {
			return gate.New(d.Settings.Participants, 0, nil), nil
		}
		return p.Recording.gate(d.Settings.Participants, p.At)
	}
	if err := d.checkReaches(state, p.At); err != nil {
		return nil, err
	}
	for _, terms := range d.Settings.Participants {
		if p := state.Find(terms.Name); p != nil {
			p.Terms = terms
		}
	}
	if p.Manifest == nil {
		return state, nil
	}
	if state, err = d.Recall(state, p.At); err != nil {
		return nil, d.Errorf("%v", cannotRecall(p.Manifest, err))
	}
	return state, nil
}

// storedGate returns the state in the journal file, or nil if there is no such file.
func (d *Dir) storedGate() (*gate.State, error) {
	data, err := os.ReadFile(d.file(journalFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, d.damaged("the journal cannot be read: %w", err)
	}
	state, err := readJournal(data)
	if err != nil {
		return nil, d.damagedJournal(err)
	}
	return state, nil
}

// checkReaches returns an error if the journal's state ends before a checkpoint's time. The
// governor's bound may be earlier; see Journal.Commit.
func (d *Dir) checkReaches(state *gate.State, at sim.Time) error {
	if fence := state.ParticipantsFence(); fence < at {
		return d.damagedJournal(fmt.Errorf("it ends at %v, before the checkpoint at %v", fence, at))
	}
	return nil
}

func (d *Dir) damagedJournal(why error) error {
	return d.damaged("file %s is damaged: %v: restore it from a backup, "+
		"or remove it to continue with the inputs stored in the checkpoint", journalFile, why)
}

// gate returns the state of the participants that a checkpoint at a time holds.
func (r Recording) gate(terms []gate.Terms, at sim.Time) (*gate.State, error) {
	sent, gone, err := record.Journal(r.State)
	if err != nil && len(terms) == 0 {
		return nil, nil // opening the recording reports its damage
	}
	return gate.Restored(terms, at, sent, gone), err
}

// readJournal ignores a last line that a crash has left incomplete: it was never acknowledged.
func readJournal(data []byte) (state *gate.State, err error) {
	header, data, _ := bytes.Cut(data, []byte("\n"))
	if !slices.Contains([]string{journalHeader, rolledHeader, governedHeader}, string(header)+"\n") {
		return nil, errors.New("it does not have a journal header that this version supports")
	}
	for number := 2; len(data) > 0 && err == nil; number++ {
		line, rest, whole := bytes.Cut(data, []byte("\n"))
		sum, text, _ := bytes.Cut(line, []byte(" "))
		var change gate.Change
		switch data = rest; {
		case !whole && state != nil:
		case string(sum) != checksum(text):
			err = errors.New("its checksum does not match")
		case state == nil:
			state = new(gate.State)
			err = errors.Join(json.Unmarshal(text, state), state.Check())
		default:
			if err = json.Unmarshal(text, &change); err == nil {
				state, err = state.Apply(change)
			}
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
	}
	if state == nil {
		return nil, errors.New("it is empty")
	}
	return state, nil
}

func checksum(text []byte) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE(text)) }

func appendLine(dst []byte, v any) ([]byte, error) {
	text, err := json.Marshal(v)
	return fmt.Appendf(dst, "%s %s\n", checksum(text), text), err
}

// OpenJournal replaces the journal file by one that starts with a state.
func (d *Dir) OpenJournal(state *gate.State) (*Journal, error) {
	j := &Journal{path: d.file(journalFile)}
	if err := j.replace(state); err != nil {
		return nil, err
	}
	return j, nil
}

func (j *Journal) replace(state *gate.State) error {
	_ = j.Close() // every write has been synced
	j.file = nil
	header := journalHeader
	if j.blocks = hasBlock(state.Since(0)); j.blocks || state.Forgotten.Before > 0 {
		header = rolledHeader
	}
	if state.IsGoverned() {
		header = governedHeader
	}
	j.waste = 0
	data, err := appendLine([]byte(header), state)
	if err == nil {
		err = stored.WriteFile(j.path, data)
	}
	if err == nil {
		j.file, err = os.OpenFile(j.path, os.O_WRONLY, 0)
	}
	j.size = int64(len(data))
	return err
}

func hasBlock(inputs []sim.Input) bool {
	return slices.ContainsFunc(inputs, func(in sim.Input) bool { return journal.IsBlock(&in) })
}

// Commit is Append for any change, also a roll-over. next is the state after the change.
//
// A bound of the governor is stored only if the run has participants, since they may have seen what
// happened before it. Otherwise a resume may decide anew from its checkpoint or the last change on.
func (j *Journal) Commit(c gate.Change, next *gate.State) error {
	if c.IsMereBound() && len(next.Participants) == 0 {
		return nil
	}
	if j.waste > max(leastWaste, j.size/2) {
		return j.replace(next)
	}
	if c.Forget != 0 || j.file == nil || (!j.blocks && hasBlock(c.Inputs)) {
		return j.replace(next)
	}
	return j.Append(c)
}

// Append makes a change durable. After an error, such as a full disk, it may be called again.
func (j *Journal) Append(c gate.Change) error {
	line, err := appendLine(nil, c)
	if err == nil {
		_, err = j.file.WriteAt(line, j.size)
	}
	if err == nil {
		err = j.file.Sync()
	}
	if err != nil {
		return errors.Join(err, j.file.Truncate(j.size))
	}
	j.size += int64(len(line))
	if c.IsMereBound() {
		j.waste += int64(len(line))
	}
	return nil
}

// Close closes the file.
func (j *Journal) Close() error { return j.file.Close() }
