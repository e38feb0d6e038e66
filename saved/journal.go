package saved

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"os"

	"github.com/simnode/simnode/internal/live/gate"
	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/stored"
)

// The journal file of a run with participants starts with journalHeader. Its next line is a
// gate.State, and each further one a gate.Change. A line is JSON, after its CRC-32 and a space.
const journalHeader = "simnode run, journal 1\n"

// Journal is the open journal file of a run directory.
type Journal struct {
	file *os.File
	// size is the length of the lines that were written whole.
	size int64
}

// Gate returns the state of the run's participants for a start at p, or nil if it has none. A
// directory that was made from an archive or export has no journal, and gets what p's checkpoint
// holds.
func (d *Dir) Gate(p Point) (*gate.State, error) {
	if len(d.Settings.Participants) == 0 {
		return nil, nil
	}
	data, err := os.ReadFile(d.file(journalFile))
	if errors.Is(err, fs.ErrNotExist) {
		if p.Recording.State == nil {
			return gate.New(d.Settings.Participants, 0, nil), nil
		}
		sent, err := record.Inputs(p.Recording.State)
		return gate.New(d.Settings.Participants, p.At, sent), err
	}
	if err != nil {
		return nil, d.Errorf("the journal cannot be read: %v", err)
	}
	state, err := readJournal(data)
	if err == nil && state.Fence() < p.At {
		err = fmt.Errorf("it ends at %v, before the checkpoint at %v", state.Fence(), p.At)
	}
	if err != nil {
		return nil, d.Errorf("file %s is damaged: %v: restore it from a backup, or remove it to go on with the inputs that the checkpoint holds", journalFile, err)
	}
	for _, terms := range d.Settings.Participants {
		if p := state.Find(terms.Name); p != nil {
			p.Terms = terms
		}
	}
	return state, nil
}

// readJournal ignores a last line that a crash has left incomplete: it was never acknowledged.
func readJournal(data []byte) (state *gate.State, err error) {
	data, ok := bytes.CutPrefix(data, []byte(journalHeader))
	if !ok {
		return nil, errors.New("it does not start as a journal of this version does")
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
	data, err := appendLine([]byte(journalHeader), state)
	if err == nil {
		err = stored.WriteFile(d.file(journalFile), data)
	}
	if err != nil {
		return nil, err
	}
	file, err := os.OpenFile(d.file(journalFile), os.O_WRONLY, 0)
	if err != nil {
		return nil, err
	}
	return &Journal{file, int64(len(data))}, nil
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
	return nil
}

// Close closes the file.
func (j *Journal) Close() error { return j.file.Close() }
