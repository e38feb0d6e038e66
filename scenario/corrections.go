package scenario

import (
	"fmt"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/ruleset"
	"github.com/simnode/simnode/internal/base/warning"
)

// Corrected reports whether an entry of the model's Corrections applies to the run. It is for a
// correction that changes the meaning of stored states: a run that was started without the entry
// gets false and a warning for as long as it lasts, and setup must then follow the earlier rules.
//
// A bundle lists the entries that its setup has asked about, and programs without them refuse it.
func (d *Document) Corrected(entry string) bool {
	applies := isCorrected(d.files.source, entry)
	d.update(func() { d.corrections[entry] = applies })
	if packing, ok := d.files.source.(*keepingSource); ok && applies {
		d.files.mu.Lock()
		defer d.files.mu.Unlock()
		if i, listed := slices.BinarySearch(packing.corrections, entry); !listed {
			packing.corrections = slices.Insert(packing.corrections, i, entry)
		}
	}
	return applies
}

// isCorrected reports whether a correction applies to the scenario of a source. Only the bundle of
// a run can lack one: a packed scenario that a user names starts a new run.
func isCorrected(s source, entry string) bool {
	if packing, ok := s.(*keepingSource); ok && packing.origin != nil {
		return slices.Contains(packing.origin.Corrections, entry)
	}
	bundle, ok := withoutKeeping(s).(*bundleSource)
	return !ok || bundle.index == nil || slices.Contains(bundle.index.Corrections, entry)
}

// reviewCorrections warns of the corrections that the run lacks, and refuses a run that has one
// which this program lacks.
func (l *loader) reviewCorrections() {
	const useLater = "use the program that started the run, or a later one"
	if v := l.options.Rules; v > ruleset.Latest {
		l.add(l.root.At, "model", faultf(useLater, "the run follows rule version %d, which this program does not have", v))
	}
	model := l.scenario.Model
	var asked map[string]bool
	if l.document != nil {
		asked = l.document.corrections
	}
	if bundle, ok := l.files.(*bundleSource); ok && bundle.index != nil {
		for _, entry := range bundle.index.Corrections {
			if !asked[entry] && !slices.Contains(model.Corrections, entry) {
				l.add(l.root.At, "model", faultf(useLater,
					"the run uses a correction that this program does not have: %s", quote(entry)))
			}
		}
	}
	var lacking []string
	for entry, applies := range asked {
		if !applies {
			lacking = append(lacking, entry)
		}
	}
	if len(lacking) == 0 {
		return
	}
	slices.Sort(lacking)
	command := "run"
	if l.sweeping {
		command = "sweep"
	}
	l.warn(warning.EarlierRules, l.root.At, "model", &fault{
		Text: fmt.Sprintf("model %s was corrected after this run had started, so the run keeps the "+
			"earlier %s", model.Name, strings.Join(lacking, "; ")),
		Help: "for corrected results, start over with " + command + " --fresh, or with a new job or archive",
	})
	l.scenario.Uncorrected = l.warnings[len(l.warnings)-1].String()
}
