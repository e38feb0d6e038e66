package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/archive"
	"github.com/simnode/simnode/internal/archive/turns"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/usage"
)

// ReadPrograms lists the programs that have worked in the directory or object store of a sweep. It
// is for simnode's own commands, and no promise.
func ReadPrograms(ctx context.Context, out string) (turns.Store, error) {
	store, err := openOutputStore(ctx, out)
	if err != nil {
		return turns.Store{}, err
	}
	defer store.Close()
	return store.readPrograms(ctx)
}

// Prune removes the runs in out of the named builds, and of the programs whose runs newer programs
// have all finished; see turns.Prune. With onlyShow it removes nothing. It is for simnode's own
// commands, and no promise.
func Prune(ctx context.Context, out string, named []string, onlyShow bool) (none turns.Pruning, _ error) {
	if !onlyShow && !archive.IsURL(out) {
		held, err := saved.LockOutput(out)
		if err != nil {
			return none, err
		}
		defer held.Close()
	}
	store, err := openOutputStore(ctx, out)
	if err != nil {
		return none, err
	}
	defer store.Close()
	held, err := store.readPrograms(ctx)
	if err != nil {
		return none, err
	}
	inUse, err := store.turnsInUse(ctx, held, named)
	if err != nil {
		return none, err
	}
	tables, err := store.readAllRuns(ctx, held.Work)
	if err != nil {
		return none, err
	}
	held.Work = append(held.Work, store.checkpointWork()...)
	p, err := turns.Prune(held, inUse, named)
	if err != nil {
		return none, usage.Wrap(err)
	}
	tables = store.assignTables(held.Work, p.Work, tables)
	// The choice is the same, but the sizes now include the tables.
	if p, err = turns.Prune(held, inUse, named); err != nil || onlyShow {
		return p, err
	}
	var tableFiles, rowFiles, turnFiles []string
	for _, w := range p.Work {
		tableFiles = append(tableFiles, tables[w.Name]...)
		rowFiles = append(rowFiles, w.Name)
	}
	for _, build := range p.Builds {
		turnFiles = append(turnFiles, build+turns.Suffix)
	}
	// The turns go last, since rows without a turn would pass for those of an earlier release.
	for _, names := range [][]string{tableFiles, rowFiles, store.marksOf(p.Builds), turnFiles} {
		if err := store.remove(ctx, names); err != nil {
			return p, err
		}
	}
	return p, nil
}

// readAllRuns fills in the runs of each file of rows. It returns the tables that each file names.
func (p *outputStore) readAllRuns(ctx context.Context, work []turns.Work) (map[string][]string, error) {
	named := make([][]string, len(work))
	err := inParallel(ctx, len(work), func(ctx context.Context, i int) (err error) {
		work[i].IsFinished = true
		work[i].Runs, named[i], err = p.readRuns(ctx, work[i].Name)
		return err
	})
	tables := map[string][]string{}
	for i, w := range work {
		tables[w.Name] = named[i]
	}
	return tables, err
}

// turnsInUse returns the turn in which the store's results were written, and the turn that a merge
// by the last program would choose among the builds that are not named. held may lack both turns,
// since a merge that adds no runs stores none.
func (p *outputStore) turnsInUse(ctx context.Context, held turns.Store, named []string) ([]turns.Turn, error) {
	var results turns.Turn
	if _, hasResults := p.sizes[usedFile]; hasResults {
		if err := p.read(ctx, usedFile, &results); err != nil {
			return nil, err
		}
	}
	shares := map[string][]turns.Share{}
	for _, w := range held.Work {
		build, share := buildOf(w.Name), turns.Share(partOf(w.Name))
		if !slices.Contains(named, build) && !slices.Contains(shares[build], share) {
			shares[build] = append(shares[build], share)
		}
	}
	last, _ := turns.Newest(held.Turns)
	merge, _ := turns.ChooseToMerge(held, turns.Request{Program: last.Program}, shares)
	return []turns.Turn{results, merge}, nil
}

// assignTables assigns each table to one of the files of rows that name it, so that the table is
// removed with that file. It prefers a file that is not among removed. It adds the tables' sizes to
// all, and returns the names of the tables by file.
func (p *outputStore) assignTables(all, removed []turns.Work, named map[string][]string) map[string][]string {
	isRemoved := map[string]int{}
	for _, w := range removed {
		isRemoved[w.Name] = 1
	}
	slices.SortStableFunc(all, func(a, b turns.Work) int { return isRemoved[a.Name] - isRemoved[b.Name] })
	byFile := map[string][]string{}
	isAssigned := map[string]bool{}
	for i, w := range all {
		for _, name := range named[w.Name] {
			if !isAssigned[name] {
				isAssigned[name] = true
				byFile[w.Name] = append(byFile[w.Name], name)
				all[i].Bytes += p.sizes[name]
			}
		}
	}
	return byFile
}

// readRuns returns the runs that have succeeded in a file of rows, and the names in the ledger of
// the tables that its rows name.
func (p *outputStore) readRuns(ctx context.Context, file string) (runs []turns.Run, tables []string, _ error) {
	var content bytes.Buffer
	if err := p.Get(ctx, ledgerDir+"/"+file, &content); err != nil {
		return nil, nil, err
	}
	id, _, _ := strings.Cut(file, "-")
	for line := range bytes.Lines(content.Bytes()) {
		var row struct {
			Error  string      `json:"error"`
			Tables []TableFile `json:"tables"`
		}
		point, replication, data, ok := decodeLine(line)
		if !ok || json.Unmarshal(data, &row) != nil {
			continue
		}
		if row.Error == "" {
			runs = append(runs, turns.Run{Scenario: id, Point: point, Replication: replication})
		}
		for _, f := range row.Tables {
			tables = append(tables, tablesDir+"/"+f.Name())
		}
	}
	return runs, tables, nil
}

// marksOf returns the files in which some builds have noted their checks, suspects and finished parts.
func (p *outputStore) marksOf(builds []string) (names []string) {
	for _, name := range slices.Sorted(maps.Keys(p.sizes)) {
		suffix := filepath.Ext(name)
		build := strings.TrimSuffix(name[strings.LastIndex(name, "-")+1:], suffix)
		if slices.Contains([]string{checkSuffix, suspectsSuffix, doneSuffix}, suffix) && slices.Contains(builds, build) {
			names = append(names, name)
		}
	}
	return names
}
