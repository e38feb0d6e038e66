package scenario

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/reading/quantity"
	"github.com/simnode/simnode/sim"
)

// A single value may contain spaces, as in "50 100" and "1 h 30 min", but other programs use spaces
// to separate list elements. This file detects values that may have been meant as lists.

// listLikelihood rates how likely it is that a valid single value was meant as several.
type listLikelihood uint8

const (
	oneValue listLikelihood = iota
	perhapsSeveral
	probablySeveral
)

// durationTerm matches a number and its unit, and captures the unit.
var durationTerm = regexp.MustCompile(`[\d.]+ *(\pL+)`)

func (f *field) listLikelihood(text string) listLikelihood {
	// Typographic spaces separate thousands only.
	if text = strings.TrimSpace(text); !f.numeric() || !strings.Contains(text, " ") {
		return oneValue
	}
	if _, fault := f.measure.Parse(text, false); fault != nil {
		return oneValue
	}
	if terms := durationTerm.FindAllStringSubmatch(text, -1); f.measure.Dimension == quantity.Duration && len(terms) > 1 {
		return termsLikelihood(text, terms)
	}
	n := quantity.NewNumeral(text)
	groups := strings.Split(n.Body, " ")[1:]
	padded := func(group string) bool { return group[0] == '0' }
	switch {
	case len(groups) == 0, !strings.Contains(text, n.Body):
		return oneValue
	case !slices.ContainsFunc(groups, padded):
		return probablySeveral
	case len(groups) > 2 && slices.ContainsFunc(groups[1:], func(g string) bool { return !padded(g) }):
		return perhapsSeveral // 100 000 200 000
	}
	return oneValue
}

// termsLikelihood rates a duration of several terms. In a single duration, the units decrease from
// term to term.
func termsLikelihood(text string, terms [][]string) listLikelihood {
	previous := sim.Forever
	for _, term := range terms {
		unit, err := sim.ParseDuration("1 " + term[1])
		if err != nil {
			return oneValue
		}
		if unit >= previous {
			return probablySeveral
		}
		previous = unit
	}
	if strings.Contains(text, terms[0][0]+" ") {
		return perhapsSeveral
	}
	return oneValue
}

// checkElementSpaces reports a list element that looks like several values. The element is rejected
// if the list has no commas at all, except in a bundle: a stored run must resume with the values
// that it started with.
func (b *binder) checkElementSpaces(f *field, path string, items []*node, i int) {
	n, alone := items[i], len(items) == 1
	switch likelihood := f.listLikelihood(n.Text); {
	case likelihood == probablySeveral && alone && !b.fromBundle():
		b.add(n.At, path, faultf("separate values with commas, or write one value without spaces",
			"%s is ambiguous: it may be one value or several", quote(n.Text)))
	case likelihood == probablySeveral && hasSeveralTerms(n.Text):
		b.warn(warning.Refused, n.At, path, f.readAsOne(n.Text, "separate values with commas"))
	case likelihood == probablySeveral, likelihood == perhapsSeveral && alone:
		b.warn(warning.AssumedValue, n.At, path, f.readAsOne(n.Text, "separate values with commas"))
	}
}

// checkValueSpaces refuses a single value that looks like several. "3 600 s" is plausible in a
// scenario file, but on a command line it may be an attempt to vary a parameter.
func (b *binder) checkValueSpaces(f *field, path string, n *node) {
	if (hasSeveralTerms(n.Text) || n.At.File == setFlag) && f.listLikelihood(n.Text) == probablySeveral {
		b.warn(warning.Refused,
			n.At, path, f.readAsOne(n.Text, "to try several values, use sweep --vary with commas"))
	}
}

func hasSeveralTerms(text string) bool { return len(durationTerm.FindAllString(text, 2)) > 1 }

func (f *field) readAsOne(text, help string) *fault {
	one, _ := quantity.PlainNumber(text)
	if d, fault := quantity.ParseDuration(text); f.measure.Dimension == quantity.Duration && fault == nil {
		one = d.String()
	}
	return faultf(fmt.Sprintf("%s; if you mean a single value, write %s", help, one), "%s is read as one value", quote(text))
}

// fromBundle reports whether the scenario comes from a bundle, and so was already accepted when it
// was packed.
func (b *binder) fromBundle() bool {
	switch withoutKeeping(b.files).(type) {
	case *bundleSource, packedScenario:
		return true
	}
	return false
}
