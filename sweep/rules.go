package sweep

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/program/compat"
	"github.com/simnode/simnode/sim"
)

// Every new run of a sweep has all corrections. Its rule version only says whether it rounds its
// sums, and whether it is spared the refusals. A sweep keeps both as it began.

// stamp says which corrections a successful row has.
type stamp struct {
	corrections int
	rules       ruleset.Version
}

func (r Row) stamp() stamp { return stamp{r.Corrections, r.ruleVersion()} }

// stored describes rows with the stamp, whose model is m, to package compat.
func (st stamp) stored(m sim.Model) compat.Stored {
	// Each command that continues a sweep packs it anew.
	return compat.Stored{Corrections: st.corrections, Rules: st.rules, Bundled: m.Corrections}
}

// isCurrent reports whether rows with the stamp lack no correction, whatever their scenario uses.
func (st stamp) isCurrent(m sim.Model) bool {
	return st.rules >= ruleset.Spared && st.corrections >= len(m.Corrections)
}

// ruleVersion returns the rule version whose corrections a successful row has.
func (r Row) ruleVersion() ruleset.Version {
	return ruleset.OfStored(r.Rules, r.Arithmetic != "")
}

// hasRoundedSums reports whether a successful row was computed without exact sums.
func (r Row) hasRoundedSums() bool { return r.RoundedSums || r.ruleVersion() < ruleset.ExactSums }

func (s *Sweep) rules() ruleset.Version { return s.Spec.Rules.OrLatest() }

// roundsSums reports whether the sweep's runs are computed without exact sums.
func (s *Sweep) roundsSums() bool { return s.rules() < ruleset.ExactSums }

// Following returns the sweep that continues from a successful stored row. It has the row's kind of
// sums, and is spared the refusals if the row was.
func (s *Sweep) Following(row Row) *Sweep {
	// Keeping the version of release 1.4 keeps the keys and the states of its runs' checkpoints.
	rules := min(s.rules(), max(row.ruleVersion(), ruleset.Release13))
	if row.hasRoundedSums() {
		rules = min(rules, ruleset.ExactSums-1)
	}
	if rules == s.rules() {
		return s
	}
	spec := s.Spec
	spec.Rules = rules
	followed := cmp.Or(s.withSpec(spec), s)
	followed.setID(s.id)
	return followed
}

// followingStored is Following for the rows that other builds have in a store, if any.
func (s *Sweep) followingStored(ctx context.Context, store *outputStore) (*Sweep, error) {
	rows, err := store.newestRules(ctx)
	if err != nil {
		return nil, err
	}
	if row, isStored := rows[s.id]; isStored {
		return s.Following(row), nil
	}
	return s, nil
}

// newestRules returns, by id, a row with the newest rule version among those of other builds.
func (p *outputStore) newestRules(ctx context.Context) (map[string]Row, error) {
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
		row, found, err := p.firstSuccess(ctx, name)
		if err != nil {
			return nil, err
		}
		seen[id+build] = found
		if found && row.ruleVersion() >= newest[id].ruleVersion() {
			newest[id] = row
		}
	}
	return newest, nil
}

// firstSuccess returns the first successful row in a file of the ledger.
func (p *outputStore) firstSuccess(ctx context.Context, name string) (_ Row, found bool, _ error) {
	var content bytes.Buffer
	if err := p.Get(ctx, ledgerDir+"/"+name, &content); isStoreFailure(err) {
		return Row{}, false, err
	}
	for line := range bytes.Lines(content.Bytes()) {
		var row Row
		_, _, data, ok := decodeLine(line)
		if ok && json.Unmarshal(data, &row) == nil && row.Error == "" {
			return row, true, nil
		}
	}
	return Row{}, false, nil
}
