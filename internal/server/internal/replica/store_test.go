package replica

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/internal/record"
	"github.com/simnode/simnode/internal/saved"
	holding "github.com/simnode/simnode/models/phold"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/sim"
)

// pair is two nodes that keep checkpoints for each other.
type pair struct {
	a, b *Store
	mu   sync.Mutex
	// corrupt, if not nil, alters each message from a to b, or drops it by returning nil.
	corrupt func(payload []byte) []byte
}

func newPair(t *testing.T) *pair {
	p := &pair{}
	hand := func(to **Store, from string, corrupted bool) func(context.Context, string, []byte) error {
		return func(_ context.Context, _ string, payload []byte) error {
			p.mu.Lock()
			defer p.mu.Unlock()
			if corrupted && p.corrupt != nil {
				if payload = p.corrupt(bytes.Clone(payload)); payload == nil {
					return nil
				}
			}
			return (*to).Hear(from, payload[1:])
		}
	}
	options := func(name string) checkpoint.Options {
		return checkpoint.Options{Job: "job-1", Node: name, Reserve: 1 << 20}
	}
	log := slog.New(slog.DiscardHandler)
	p.a = New(t.TempDir(), "job-1", options("a"), log, hand(&p.b, "a", true))
	p.b = New(t.TempDir(), "job-1", options("b"), log, hand(&p.a, "b", false))
	p.a.Begin(7)
	p.b.Begin(7)
	t.Cleanup(func() {
		if err := errors.Join(p.a.Close(), p.b.Close()); err != nil {
			t.Error(err)
		}
	})
	return p
}

// captured returns a program and a capture of its initial state, as checkpoint n.
func captured(t *testing.T, n uint64) (*sim.Program, *node.Capture) {
	params := &holding.Params{Entities: 5000, Population: 1, Lookahead: 100 * sim.Millisecond, Mean: sim.Second, Remote: 0.5, Destinations: "uniform", Radius: 3}
	program := func() *sim.Program {
		prog, err := sim.NewProgram(holding.Model(), params, sim.Space{}, 1, sim.Time(sim.Second))
		if err != nil {
			t.Fatal(err)
		}
		return prog
	}
	part, err := node.NewPart(context.Background(), program(), node.PartOptions{Owner: []int{0, 0}, Checkpoints: true})
	if err != nil {
		t.Fatal(err)
	}
	c, err := part.Checkpoint(n, 0)
	if err != nil {
		t.Fatal(err)
	}
	return program(), c
}

func recordedFile(t *testing.T, text string) Recorded {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "rows.csv.partial"), []byte(text+"what came after"), 0o600); err != nil {
		t.Fatal(err)
	}
	return Recorded{Dir: dir, Recording: saved.Recording{State: bytes.Repeat([]byte("state"), 100_000), Files: []record.FileState{{Name: "rows.csv.partial", Length: int64(len(text))}}}}
}

//simnode:race
func TestPartnerHasAllOfACheckpoint(t *testing.T) {
	p := newPair(t)
	prog, c := captured(t, 3)
	rec := recordedFile(t, strings.Repeat("1,2,3\n", 100_000))
	part, err := p.a.Save(context.Background(), c, 7, 0, "b", nil, rec)
	if err != nil {
		t.Fatal(err)
	}
	copied, err := partIn(p.b, 3, 0, part.Root)
	if err != nil {
		t.Fatal(err)
	}
	entities := uint64(0)
	store, err := p.b.Open()
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range saved.Regions(store, copied) {
		sum, err := node.ReadSaved(context.Background(), prog, 0, g.Read, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		entities += sum.Entities
	}
	if entities != 5000 {
		t.Errorf("%d entities", entities)
	}
	got, err := saved.ReadRecording(store, 3, 0) // fails to decode the made-up state
	if state := got.State; !bytes.Equal(state, rec.State) {
		t.Errorf("state of the recording: %d bytes, %v", len(state), err)
	}
	own := filepath.Join(t.TempDir(), "jobs", "job-1", "files")
	if err := p.b.TakeFiles(own, rec.Recording); err != nil {
		t.Fatal(err)
	}
	if data, err := os.ReadFile(filepath.Join(own, "rows.csv.partial")); err != nil || int64(len(data)) != rec.Files[0].Length {
		t.Errorf("%d bytes, %v", len(data), err)
	}
	if _, err := partIn(p.b, 3, 0, "another"); err == nil {
		t.Error("a part with another root was taken")
	}
}

// TestDamagedStoreTakesNewCheckpoints restarts a node with a damaged store. Reads must report the
// damage, but the node must still store its next part and copies of other members' parts.
func TestDamagedStoreTakesNewCheckpoints(t *testing.T) {
	for _, whose := range []string{"own", "copy"} {
		t.Run(whose, func(t *testing.T) {
			p := newPair(t)
			_, c := captured(t, 3)
			old, err := p.a.Save(context.Background(), c, 7, 0, "b", nil, Recorded{})
			if err != nil {
				t.Fatal(err)
			}
			again, other := &p.a, p.b
			if whose == "copy" {
				again, other = &p.b, p.a
			}
			was := *again
			if err := was.Close(); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(was.options.Dir, "identity"), []byte("a flipped bit"), 0o600); err != nil {
				t.Fatal(err)
			}
			p.mu.Lock()
			*again = New(was.dir, was.job, was.options, was.log, was.send)
			p.mu.Unlock()
			other.Begin(8)
			(*again).Begin(8)
			var damage *checkpoint.DamageError
			if _, err := partIn((*again), 3, 0, old.Root); !errors.As(err, &damage) {
				t.Errorf("the damaged copy is read: %v", err)
			}
			_, c = captured(t, 4)
			next, err := p.a.Save(context.Background(), c, 8, 0, "b", nil, Recorded{})
			if err != nil {
				t.Fatalf("the next checkpoint: %v", err)
			}
			for name, k := range map[string]*Store{"a": p.a, "b": p.b} {
				if _, err := partIn(k, 4, 0, next.Root); err != nil {
					t.Errorf("checkpoint 4 on %s: %v", name, err)
				}
			}
			if _, err := partIn(other, 3, 0, old.Root); err != nil {
				t.Errorf("the good copy of checkpoint 3: %v", err)
			}
		})
	}
}

//simnode:race
func TestCopiesThatCannotBeMade(t *testing.T) {
	for name, corrupt := range map[string]func([]byte) []byte{
		"a flipped bit": func(b []byte) []byte {
			if b[1] == copyChunks {
				b[len(b)-1] ^= 1
			}
			return b
		},
		"another epoch": func(b []byte) []byte { b[2]++; return b },
		"a chunk cut short": func(b []byte) []byte {
			if b[1] == copyChunks {
				b = b[:len(b)-3]
			}
			return b
		},
		"a file outside": func(b []byte) []byte { return bytes.Replace(b, []byte("rows.csv"), []byte("../a.csv"), 1) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newPair(t)
			p.corrupt = corrupt
			_, c := captured(t, 3)
			ctx, cancel := context.WithCancel(context.Background())
			if name == "another epoch" {
				// A refused message gets no reply, so only the next epoch ends the copy.
				go func() { p.a.Begin(8); cancel() }()
			}
			if part, err := p.a.Save(ctx, c, 7, 0, "b", nil, recordedFile(t, "1,2\n")); err == nil {
				t.Errorf("saved %+v", part)
			}
			cancel()
		})
	}
}

func TestCopyOfAnEarlierEpochIsRefused(t *testing.T) {
	p := newPair(t)
	p.b.Begin(8)
	id := copyID{7, 3, 0}
	if err := p.b.Hear("a", append(id.head(copyBegin, 1)[1:], '{', '}')); err == nil || !strings.Contains(err.Error(), "epoch 7") {
		t.Errorf("%v", err)
	}
}

// Messages still queued when their epoch ends must not touch the recorded files, because this node
// may now be the recorder.
func TestMirrorOfAnEarlierEpochIsLeftAlone(t *testing.T) {
	p := newPair(t)
	r := &receiver{k: p.b}
	defer r.abort()
	piece := func(text string) *copyMessage {
		head := `{"name":"rows.csv.partial","offset":0}`
		body := append(binary.LittleEndian.AppendUint32(nil, uint32(len(head))), head...)
		return &copyMessage{copyID: copyID{7, 3, 0}, op: copyFile, body: append(body, text...)}
	}
	if err := errors.Join(r.handle(&copyMessage{copyID: copyID{7, 3, 0}, op: copyBegin, body: []byte("{}")}), r.handle(piece("1,2\n"))); err != nil {
		t.Fatal(err)
	}
	p.b.Begin(8)
	own := filepath.Join(t.TempDir(), "files")
	if err := p.b.TakeFiles(own, saved.Recording{Files: []record.FileState{{Name: "rows.csv.partial", Length: 4}}}); err != nil {
		t.Fatal(err)
	}
	if err := r.handle(piece("old")); err == nil {
		t.Error("a piece of epoch 7 was taken in during epoch 8")
	}
	if data, err := os.ReadFile(filepath.Join(own, "rows.csv.partial")); err != nil || string(data) != "1,2\n" {
		t.Errorf("%q, %v", data, err)
	}
}

func FuzzCopyMessage(f *testing.F) {
	id := copyID{7, 3, 1}
	f.Add(append(id.head(copyBegin, 1)[1:], `{"chain":[1,2]}`...))
	f.Add(append(id.head(copyChunks, 2)[1:], 1, 0, 1, 2, 0, 0, 0, 'a', 'b'))
	f.Add(append(id.head(copyFile, 2)[1:], 2, 0, 0, 0, '{', '}'))
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := parseCopy(b)
		if err != nil {
			return
		}
		if again := append(m.head(m.op, m.serial)[1:], m.body...); !bytes.Equal(again, b) {
			t.Fatalf("%x became %x", b, again)
		}
		n := 0
		if err := eachChunk(m.body, func(_ int, _ byte, data []byte) error {
			if n += 7 + len(data); n > len(m.body) {
				return fmt.Errorf("more than there is")
			}
			return nil
		}); err == nil && n != len(m.body) {
			t.Fatalf("%d of %d bytes", n, len(m.body))
		}
	})
}

func partIn(k *Store, number uint64, part int, root string) (*checkpoint.Part, error) {
	s, err := k.Open()
	if err != nil {
		return nil, err
	}
	return saved.CommittedPart(s, number, part, root)
}
