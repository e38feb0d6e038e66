package sweep

import (
	"bytes"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/compat/ruleset"
	"github.com/simnode/simnode/sim"
)

// ruleVersion returns the rule version of a successful row.
func (r Row) ruleVersion() ruleset.Version {
	switch {
	case r.Rules != 0:
		return r.Rules
	case r.Arithmetic != "": // Release 5e4d374 was the first to name it.
		return ruleset.RoadNetworks
	}
	return ruleset.Original
}

// withStoredRules returns s under the rule version of its stored rows if the latest version would
// lose or refuse them: because it changes the sweep's id, or the model lists no correction for it.
// Otherwise it returns nil.
func (s *Sweep) withStoredRules(ctx context.Context, store *outputStore) *Sweep {
	rows := store.newestRules(ctx)
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		row := rows[id]
		lost := !store.hasRows(s.id)
		refused := id == s.id && row.Corrections >= len(s.Template.Model.Corrections)
		if row.ruleVersion() >= ruleset.At(s.Spec.Rules).Version() || !lost && !refused {
			continue
		}
		spec := s.Spec
		spec.Rules = row.ruleVersion()
		was, err := Open(spec, []sim.Model{s.Template.Model})
		if err != nil || was.id != id {
			continue
		}
		was.Program = s.Program
		was.AsRun = s.AsRun
		was.warnOfRules(ctx)
		return was
	}
	return nil
}

// warnOfRules adds the warning about the corrections that the sweep's rule version lacks. Only a
// setup shows which of them matter.
func (s *Sweep) warnOfRules(ctx context.Context) {
	if ruleset.At(s.Spec.Rules).Version() == ruleset.Latest {
		return
	}
	for _, point := range s.trialPoints() {
		s.programAt(ctx, point)
	}
	t := s.Template
	if warning := t.Uncorrected(); warning != "" && !slices.Contains(t.Warnings, warning) {
		t.Warnings = append(t.Warnings, warning)
	}
}

// newestRules returns, by id, a row with the newest rule version among those of other builds.
func (p *outputStore) newestRules(ctx context.Context) map[string]Row {
	rowsName := rowsPattern()
	newest := map[string]Row{}
	seen := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(p.sizes)) {
		m := rowsName.FindStringSubmatch(name)
		if m == nil {
			continue
		}
		id, build := m[1], m[2]
		if build == version.Build() || seen[id+build] {
			continue
		}
		row, found := p.firstSuccess(ctx, name)
		seen[id+build] = found
		if found && row.ruleVersion() >= newest[id].ruleVersion() {
			newest[id] = row
		}
	}
	return newest
}

// firstSuccess returns the first successful row in a file of the ledger.
func (p *outputStore) firstSuccess(ctx context.Context, name string) (Row, bool) {
	var content bytes.Buffer
	_ = p.Get(ctx, ledgerDir+"/"+name, &content) // openLedger reports a file that it cannot read.
	for line := range bytes.Lines(content.Bytes()) {
		var row Row
		_, _, data, ok := decodeLine(line)
		if ok && json.Unmarshal(data, &row) == nil && row.Error == "" {
			return row, true
		}
	}
	return Row{}, false
}
