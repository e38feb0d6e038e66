package timeshares

import (
	"strings"

	"github.com/simnode/simnode/internal/base/resultpath"
	"github.com/simnode/simnode/sim"
)

// IsShare reports whether a path names a share of one machine or of all.
func IsShare(path string) bool {
	rest, isWithin := strings.CutPrefix(path, Result+".")
	if !isWithin {
		return false
	}
	ofOne, hasLabel := strings.CutPrefix(rest, resultpath.ByLabel+".")
	for a := range Activities {
		if rest == a.Key() || (hasLabel && strings.HasSuffix(ofOne, "."+a.Key())) {
			return true
		}
	}
	return false
}

// Titles returns those of all shares.
func Titles() (list []sim.ResultTitle) {
	for a := range Activities {
		title := "Share of time " + a.String()
		if a == Other {
			title = "Share of other time"
		}
		list = append(list,
			sim.ResultTitle{Result: Result + "." + a.Key(), Title: title + " (all machines)"},
			sim.ResultTitle{Result: Result + "." + resultpath.ByLabel + ".*." + a.Key(), Title: title})
	}
	return list
}

// Percentages is Results with texts such as "12.5 %".
func (l Line) Percentages() map[string]any {
	return l.tree(func(t Times) map[string]any {
		shares := map[string]any{}
		for a, text := range t.percentages() {
			shares[Activity(a).Key()] = text
		}
		return shares
	})
}
