//go:build unix && !nocloud

package command_test

import (
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

// A user works in a folder, and nothing that cannot be computed again is lost. The files beside this
// one have the user's steps, the rule that must hold after each, the program and the store.
//
//simnode:norace the commands run one after another, and each has marked tests of its own
func TestRandomSequencesOfCommandsLoseNothing(t *testing.T) {
	m := newMachine(t)
	first, end := tier.Seeds(tier.Sizes[uint64](45, 45, 2000))
	for seed := first; seed < end; seed++ {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			const steps = 8
			q := newSequence(t, m, seed)
			habits := q.habits()
			for len(q.steps) < steps {
				oneOf(q, habits...)()
				q.checkNothingIsLost()
			}
		})
	}
}

// sequence is a user at work.
type sequence struct {
	*machine
	t      *testing.T
	seed   uint64
	random *rand.Rand
	// root holds the projects. All paths of a sequence begin with a project, or with the bucket.
	root string
	// project is the folder in which the user works.
	project  string
	projects []string
	// files is the snapshot after the last step.
	files snapshot
	owed  debts
	// steps describes what has happened, for the message of a failure.
	steps []string
}

func newSequence(t *testing.T, m *machine, seed uint64) *sequence {
	q := &sequence{
		machine: m, t: t, seed: seed, random: rand.New(rand.NewPCG(seed, 136)), root: t.TempDir(),
		project: "study", projects: []string{"study"}, files: snapshot{}, owed: newDebts(),
	}
	m.store.setObjects(nil)
	m.store.cold = map[string]bool{}
	q.write("study/s.yaml", diaryScenario)
	q.write("study/w.yaml", sweepScenario)
	return q
}

func (q *sequence) tell(format string, args ...any) {
	q.steps = append(q.steps, fmt.Sprintf(format, args...))
}

func (q *sequence) fail(format string, args ...any) {
	q.t.Helper()
	q.t.Fatalf("SIMNODE_SEEDS=%d-%d: %s\nafter these steps:\n%s",
		q.seed, q.seed+1, fmt.Sprintf(format, args...), strings.Join(q.steps, "\n"))
}

func oneOf[T any](q *sequence, choices ...T) T { return choices[q.random.IntN(len(choices))] }

func (q *sequence) oneIn(n int) bool { return q.random.IntN(n) == 0 }

// unique returns a name that no other step has.
func (q *sequence) unique(stem string) string { return stem + "-" + strconv.Itoa(len(q.steps)) }

// pathOf returns the path of what a command line names.
func (q *sequence) pathOf(name string) string {
	if strings.HasPrefix(name, bucket) {
		return name
	}
	return path.Join(q.project, name)
}

// nameOf is the inverse of pathOf.
func (q *sequence) nameOf(path string) string { return strings.TrimPrefix(path, q.project+"/") }

func (q *sequence) onDisk(path string) string { return filepath.Join(q.root, path) }

// write gives a file or object a content of the user's.
func (q *sequence) write(path, text string) {
	q.owed.files[path] = text
	q.files[path] = text
	if strings.HasPrefix(path, bucket) {
		q.store.setObjects(q.files)
	} else {
		writeFile(q.t, q.onDisk(path), text)
	}
}

// snapshot has the contents of files and objects by their paths.
type snapshot map[string]string

func (q *sequence) takeSnapshot() snapshot {
	s := q.store.objects()
	must(q.t, fs.WalkDir(os.DirFS(q.root), ".", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		text, err := os.ReadFile(q.onDisk(path))
		s[path] = string(text)
		return err
	}))
	return s
}

// find lists the paths that match, sorted.
func (s snapshot) find(matches func(path, text string) bool) (paths []string) {
	for path, text := range s {
		if matches(path, text) {
			paths = append(paths, path)
		}
	}
	slices.Sort(paths)
	return paths
}

// changes lists the paths in which two snapshots differ. A new empty lock is no change.
func (s snapshot) changes(after snapshot) []string {
	gone := s.find(func(path, _ string) bool {
		_, exists := after[path]
		return !exists
	})
	return append(gone, after.find(func(path, text string) bool {
		was, existed := s[path]
		return text != was || (!existed && !strings.HasSuffix(path, "lock"))
	})...)
}

func isIn(path, folder string) bool { return path == folder || strings.HasPrefix(path, folder+"/") }
