package sweep

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/simnode/simnode/internal/base/limits"
)

// suspectsTimeout bounds a write of suspects, during which the workers are frozen.
const suspectsTimeout = 5 * time.Second

// suspicion is how strongly a run is suspected of exhausting the memory. The values are stored.
type suspicion int

const (
	unsuspected suspicion = iota
	// suspected is the largest of the runs that were filling the memory. It is repeated alone.
	suspected
	// guilty is a run that was filling the memory alone. It has failed.
	guilty
)

type runID struct {
	Point       int `json:"point"`
	Replication int `json:"replication"`
}

func runOf(r Row) runID { return runID{r.Point, r.Replication} }

// suspectsFile is the content of a .memory file.
type suspectsFile struct {
	// Limit is the memory limit of the process that wrote the file, in bytes.
	Limit int64     `json:"limit"`
	Runs  []suspect `json:"runs"`
}

type suspect struct {
	runID
	Suspicion suspicion `json:"suspicion"`
}

// suspects keeps a file that tells the next process which runs to blame if this process is killed.
// The file names runs only while they fill the memory. A kill at any other time therefore blames no
// run, and a sweep that stays within its limit never writes the file. The memoryGuard serializes
// all calls.
type suspects struct {
	store  *outputStore
	file   string
	notify func(string)
	limit  int64
	// inherited is what the file held at the start. It stays there until the rows of those runs are
	// stored, which a second kill could prevent.
	inherited map[runID]suspicion
	// named holds the runs that are filling the memory.
	named map[runID]suspicion
	// stale is set if the last write has failed.
	stale bool
}

func (e *execution) loadSuspects(ctx context.Context) (*suspects, error) {
	s := &suspects{
		store: e.store, file: fmt.Sprintf("%s-%dof%d%s%s", e.id, e.Part.Index, e.Part.Of, e.buildSuffix(), suspectsSuffix),
		notify: e.Notify, limit: limits.Memory(), inherited: map[runID]suspicion{}, named: map[runID]suspicion{},
	}
	if _, exists := e.store.sizes[s.file]; !exists {
		return s, nil
	}
	var f suspectsFile
	// A file that is damaged or has just been removed costs at most another kill.
	if err := e.store.read(ctx, s.file, &f); errors.As(err, new(*StoreError)) {
		return nil, err
	}
	for _, run := range f.Runs {
		if s.limit == 0 || s.limit > f.Limit {
			run.Suspicion = suspected // it may fit this limit
		}
		s.inherited[run.runID] = run.Suspicion
	}
	if len(f.Runs) > 0 {
		e.Notify(fmt.Sprintf("an earlier process was killed while replication %d of point %d was filling its memory: "+
			"such a run is repeated alone, and fails if that kills the process again", f.Runs[0].Replication, f.Runs[0].Point))
	}
	return s, nil
}

// name adds a run that is filling the memory. Like release and releaseAll, it reports whether the
// file must be saved.
func (s *suspects) name(run runID, alone bool) bool {
	if s.named[run] != unsuspected {
		return false
	}
	s.named[run] = suspected
	if alone {
		s.named[run] = guilty
	}
	return true
}

func (s *suspects) release(run runID) bool {
	_, was := s.named[run]
	delete(s.named, run)
	return was
}

func (s *suspects) releaseAll() bool {
	was := len(s.named) > 0
	clear(s.named)
	return was
}

// settle drops the inherited runs that have a row in a ledger whose rows are all stored.
func (s *suspects) settle(l Ledger) {
	before := len(s.inherited)
	maps.DeleteFunc(s.inherited, func(run runID, _ suspicion) bool {
		rows, _ := l.Read(run.Point, run.Replication, run.Replication+1)
		return len(rows) > 0
	})
	if s.stale || len(s.inherited) < before {
		s.save()
	}
}

// save also works after a signal, since a process that ends in order must leave no run named.
func (s *suspects) save() {
	ctx, cancel := context.WithTimeout(context.Background(), suspectsTimeout)
	defer cancel()
	all, f := maps.Clone(s.inherited), suspectsFile{Limit: s.limit}
	maps.Copy(all, s.named)
	for run, suspicion := range all {
		f.Runs = append(f.Runs, suspect{run, suspicion})
	}
	slices.SortFunc(f.Runs, func(a, b suspect) int {
		return slices.Compare([]int{a.Point, a.Replication}, []int{b.Point, b.Replication})
	})
	var err error
	if len(f.Runs) == 0 {
		err = s.store.Delete(ctx, ledgerDir+"/"+s.file)
	} else {
		err = s.store.write(ctx, s.file, f)
	}
	if err != nil && !s.stale {
		s.notify(fmt.Sprintf("cannot record which runs are filling the memory: %v", err))
	}
	s.stale = err != nil
}
