package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/run/turns"
	"github.com/simnode/simnode/saved"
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

// Prune removes the runs of other programs than the one that has started last in out, except the
// runs that this last program has adopted, and those behind the results in out. With onlyShow it
// removes nothing. It is for simnode's own commands, and no promise.
func Prune(ctx context.Context, out string, onlyShow bool) (none turns.Pruning, _ error) {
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
	if _, hasResults := store.sizes[usedFile]; hasResults {
		if err := store.read(ctx, usedFile, &held.Results); err != nil {
			return none, err
		}
	}
	tables, err := store.assignTables(ctx, held)
	if err != nil {
		return none, err
	}
	p := turns.Prune(held)
	if onlyShow {
		return p, nil
	}
	// The turns go last, since rows without a turn would pass for those of an earlier release.
	var names []string
	for _, w := range p.Work {
		names = slices.Concat(names, tables[w.Name], []string{w.Name})
	}
	names = append(names, store.marksOf(p.Builds)...)
	for _, build := range p.Builds {
		names = append(names, build+turns.Suffix)
	}
	for _, name := range names {
		if err := store.Delete(ctx, ledgerDir+"/"+name); err != nil {
			return p, err
		}
	}
	return p, nil
}

// assignTables assigns each kept table to one file of rows that names it, so that the table is
// removed with that file. It prefers a file that the pruning keeps. It adds the tables' sizes to
// held.Work, and returns the names of the tables by file.
func (p *outputStore) assignTables(ctx context.Context, held turns.Store) (map[string][]string, error) {
	isTable := func(name string) bool { return strings.HasPrefix(name, tablesDir+"/") }
	if len(held.Turns) == 0 || !slices.ContainsFunc(slices.Collect(maps.Keys(p.sizes)), isTable) {
		return nil, nil
	}
	isRemoved := map[string]int{}
	for _, w := range turns.Prune(held).Work {
		isRemoved[w.Name] = 1
	}
	slices.SortStableFunc(held.Work, func(a, b turns.Work) int { return isRemoved[a.Name] - isRemoved[b.Name] })
	byFile := map[string][]string{}
	isAssigned := map[string]bool{}
	for i, w := range held.Work {
		names, err := p.tablesNamedIn(ctx, w.Name)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			if !isAssigned[name] {
				isAssigned[name] = true
				byFile[w.Name] = append(byFile[w.Name], name)
				held.Work[i].Bytes += p.sizes[name]
			}
		}
	}
	return byFile, nil
}

// tablesNamedIn returns the names in the ledger of the tables that a file of rows names.
func (p *outputStore) tablesNamedIn(ctx context.Context, file string) (names []string, _ error) {
	var content bytes.Buffer
	if err := p.Get(ctx, ledgerDir+"/"+file, &content); err != nil {
		return nil, err
	}
	for line := range bytes.Lines(content.Bytes()) {
		var row struct {
			Tables []TableFile `json:"tables"`
		}
		if _, _, data, ok := decodeLine(line); ok && json.Unmarshal(data, &row) == nil {
			for _, f := range row.Tables {
				names = append(names, tablesDir+"/"+f.Name())
			}
		}
	}
	return names, nil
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
