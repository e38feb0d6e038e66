package sweep

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/compat/ruleset"
)

// ruleVersion returns the rule version of a successful row.
func (r Row) ruleVersion() ruleset.Version {
	return ruleset.OfStored(r.Rules, r.Arithmetic != "")
}

// Following returns the sweep that continues from a successful stored row: s under the row's rule
// version if s could not use the row otherwise, or else s with the row's kind of sums.
func (s *Sweep) Following(ctx context.Context, row Row) *Sweep {
	kept := cmp.Or(s.withRules(s.rulesAfter(row)), s)
	kept.warnOfRules(ctx)
	return kept
}

// rulesAfter returns the rule version with which the sweep continues from a successful stored row.
func (s *Sweep) rulesAfter(row Row) ruleset.Version {
	if s.mustFollow(row) {
		return row.ruleVersion()
	}
	return s.rulesWithSumsOf(row)
}

// rulesWithSumsOf returns the sweep's rule version or, if the row was computed without exact sums,
// the last version without them. Exact sums correct no fault, so a sweep that began without them
// ends without them.
func (s *Sweep) rulesWithSumsOf(row Row) ruleset.Version {
	own := ruleset.At(s.Spec.Rules).Version()
	if row.ruleVersion() < ruleset.ExactSums {
		return min(own, ruleset.ExactSums-1)
	}
	return own
}

// mustFollow reports whether other rules than the row's would be refused: because the model lists
// no correction that explains the difference, or because they do not fit the checkpoint of a fork.
func (s *Sweep) mustFollow(row Row) bool {
	return row.Corrections >= len(s.Template.Model.Corrections) || (s.fork != nil && s.Spec.Rules == 0)
}

// withRules returns s under another rule version, or nil if s already has that version or cannot be
// opened under it.
func (s *Sweep) withRules(v ruleset.Version) *Sweep {
	if ruleset.At(v).Version() == ruleset.At(s.Spec.Rules).Version() {
		return nil
	}
	spec := s.Spec
	spec.Rules = v
	return s.withSpec(spec)
}

// withStoredRules returns s under the rule version of the rows in a store, if its own version would
// refuse them, sum in another way or give the sweep another id. Otherwise it returns nil.
func (s *Sweep) withStoredRules(ctx context.Context, store *outputStore) *Sweep {
	rows := store.newestRules(ctx)
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		rules := rows[id].ruleVersion()
		if id == s.id {
			rules = s.rulesAfter(rows[id])
		} else if store.hasRows(s.id) {
			continue
		}
		if was := s.withRules(rules); was != nil && was.id == id {
			was.warnOfRules(ctx)
			return was
		}
	}
	return nil
}

// withStoredSums returns s, but without exact sums if its rows in a store lack them.
func (s *Sweep) withStoredSums(ctx context.Context, store *outputStore) *Sweep {
	row, isStored := store.newestRules(ctx)[s.id]
	if !isStored {
		return s
	}
	was := s.withRules(s.rulesWithSumsOf(row))
	if was == nil {
		return s
	}
	was.setID(s.id)
	return was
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
