package scenario

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"sync"

	"github.com/simnode/simnode/sim"
)

// maxCompiled bounds the scenarios that a TableCache keeps set up.
const maxCompiled = 8

// keptSetup is a scenario that LoadAsRun has set up, and of which it can make copies with any seed,
// as a sweep does for the replications of a point. Its own program never runs.
type keptSetup struct {
	key    string
	loader *loader
	asRun  *AsRun
	read   *readFiles
}

// readFiles holds the state of each file that a setup has tried to open, from just before that.
type readFiles struct {
	mu     sync.Mutex
	states map[string]fileState
}

// fileState is the content of a file. Its time would miss an edit within one tick of the clock. The
// zero value is that of something whose edits cannot be noticed cheaply, such as a directory.
type fileState struct {
	known, missing bool
	sum            [sha256.Size]byte
}

func stateOf(path string) fileState {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		return fileState{known: true, missing: true}
	}
	if err != nil || !info.Mode().IsRegular() || info.Size() > largeTable {
		return fileState{}
	}
	data, err := os.ReadFile(path)
	return fileState{known: err == nil, sum: sha256.Sum256(data)}
}

func (r *readFiles) note(path string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if _, noted := r.states[path]; !noted {
		r.states[path] = stateOf(path)
	}
}

func (r *readFiles) areUnchanged() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for path, state := range r.states {
		if !state.known || stateOf(path) != state {
			return false
		}
	}
	return true
}

// toCompile returns an empty keptSetup for a scenario, which from now on notes the files that f
// opens. It returns nil if the scenario cannot be kept.
func toCompile(f *scenarioFile, o Options) *keptSetup {
	files, onDisk := f.files.(builtinSource)
	if o.Cache == nil || o.Keep != nil || o.request != nil || !onDisk {
		return nil
	}
	if o.Paging != nil { // The file belongs to one run.
		return nil
	}
	key := fmt.Sprintf("%q %q %q %q %q %t %v %x", f.path, o.Set, o.End, o.Pace, o.Vary, o.Seed == "",
		o.Rules, sha256.Sum256(f.text))
	c := &keptSetup{key: key, read: &readFiles{states: map[string]fileState{}}}
	files.opening = c.read.note
	f.files = files
	return c
}

// findCompiled returns the kept scenario that equals wanted, or nil. wanted may be nil.
func (c *TableCache) findCompiled(wanted *keptSetup) *keptSetup {
	if wanted == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.compiled, func(k *keptSetup) bool { return k.key == wanted.key })
	if i < 0 {
		return nil
	}
	found := c.compiled[i]
	c.compiled = slices.Delete(c.compiled, i, i+1)
	if !found.read.areUnchanged() {
		return nil
	}
	c.compiled = append(c.compiled, found)
	return found
}

func (c *TableCache) keepCompiled(k *keptSetup) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.compiled = append(c.compiled, k)
	c.compiled = slices.Delete(c.compiled, 0, max(len(c.compiled)-maxCompiled, 0))
}

// instance returns the scenario with the seed in o. It returns nil, nil if that needs a setup of
// its own. c may be nil.
func (c *keptSetup) instance(o Options) (*Scenario, *AsRun) {
	if c == nil {
		return nil, nil
	}
	s := new(*c.loader.scenario)
	if o.Seed != "" {
		seed, err := strconv.ParseUint(o.Seed, 10, 64)
		if err != nil || strconv.FormatUint(seed, 10) != o.Seed {
			return nil, nil
		}
		s.Seed = seed
	}
	if !c.isShareable(s.Program) {
		return nil, nil
	}
	if s.Program = s.Program.Reseeded(s.Seed, false); s.Program == nil {
		return nil, nil
	}
	s.Warnings = slices.Clip(s.Warnings)
	l := *c.loader
	l.scenario = s
	s.Hash = l.hashProgram()
	a := new(*c.asRun)
	a.options.Seed = o.Seed
	return s, a
}

// isShareable reports whether the program is small, and does only what a run of a sweep can do too.
func (c *keptSetup) isShareable(p *sim.Program) bool {
	records := p.Tracks != nil || p.Profile || c.loader.scenario.AgentRecord.Every > 0
	return !records && len(c.asRun.large) == 0 && len(p.EntityKind) <= mostReusedEntities
}
