package platform

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/simnode/simnode/internal/base/spelling"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/rules/script"
)

// This file checks a text that a script compares or asks for, and that no value can equal.

// textSources tells whether such a text may be meant for other params, settings or data.
type textSources struct {
	// passedParams holds the uses of params with a text, except those that are only compared.
	passedParams map[*script.Expr]bool
	// variables holds each use of a variable with a text.
	variables map[*script.Expr]*variable
	// opposites holds what each constant text is compared with.
	opposites map[Text][]*script.Expr
}

func newTextSources() textSources {
	return textSources{
		passedParams: map[*script.Expr]bool{},
		variables:    map[*script.Expr]*variable{},
		opposites:    map[Text][]*script.Expr{},
	}
}

func (src *textSources) noteComparison(a, b *script.Expr) {
	for _, pair := range [][2]*script.Expr{{a, b}, {b, a}} {
		delete(src.passedParams, pair[0])
		if pair[0].Const {
			text := Text(pair[0].Handle(nil))
			src.opposites[text] = append(src.opposites[text], pair[1])
		}
	}
}

// mayBeAnOption reports whether a text may occur once the user gives other params, other values of
// variables or other files. A library, too, may provide for texts that this scenario lacks.
func (c *compiler) mayBeAnOption(text string) bool {
	src := &c.names.sources
	isSetting := func(e *script.Expr) bool {
		v := src.variables[e]
		return e.Const || (v != nil && !v.assigned)
	}
	isFromFile := func(b *batch) bool { return b.publics != nil }
	return slices.ContainsFunc(src.opposites[c.names.intern(text)], isSetting) || len(src.passedParams) > 0 ||
		slices.ContainsFunc(c.roster.batches, isFromFile) || c.doc.Section("include").Exists()
}

// checkText reports a text that nothing gives to a value. It refuses the text unless that may be
// an option, as "lifo" is where a param is "fifo".
func (c *compiler) checkText(text string, at script.Place) {
	texts := slices.Clone(c.options())
	if text == "" || c.names.globals[text] != nil || slices.Contains(texts, text) {
		return
	}
	for other := range c.names.givenTexts {
		if c.world.texts[other] != text {
			texts = append(texts, c.world.texts[other])
		}
	}
	slices.Sort(texts)
	help := "correct its spelling, or remove it"
	near := spelling.Nearest(text, texts)
	if near != "" {
		help = fmt.Sprintf("did you mean %q?", near)
	}
	code := warning.Refused
	if c.mayBeAnOption(text) && !isSlip(text, near) {
		code = warning.UnknownName
	}
	at.Warn(code, help, "nothing in the scenario contains or sets the text %q", text)
}

// refuseNearMiss refuses a compared text if a param, in any run, is a misspelling of it. A param that
// is further from all texts may be meant for an else, or for no branch at all.
func (c *compiler) refuseNearMiss(text string, at script.Place) bool {
	sym := c.names
	chosen := c.doc.Alternatives().Chosen
	if slices.Contains(chosen, text) {
		return false
	}
	handle := sym.intern(text)
	isParam := func(e *script.Expr) bool {
		return e.Const && slices.Contains(chosen, c.world.String(Text(e.Handle(nil))))
	}
	mayAwaitParam := !sym.givenTexts[handle] && len(sym.sources.passedParams) > 0
	if !mayAwaitParam && !slices.ContainsFunc(sym.sources.opposites[handle], isParam) {
		return false
	}
	for _, value := range chosen {
		if !sym.comparedTexts[value] && sym.globals[value] == nil && isNearMiss(value, text) {
			at.Warn(warning.Refused, "correct one of the two, or give them names that differ more",
				"a param is %q, which nothing is compared with, but this is %q", value, text)
			return true
		}
	}
	return false
}

// compileLookup compiles a call of a table. It refuses a param that is a misspelling of a key, which
// would get the value otherwise.
func (sym *symbols) compileLookup(table *script.Table, c *script.Call) *script.Expr {
	checked := *table
	checked.LookedUp = func(key *script.Expr) {
		if table.LookedUp != nil {
			table.LookedUp(key)
		}
		if !sym.sources.passedParams[key] || table.Otherwise == nil {
			return
		}
		value := sym.world.String(Text(key.Handle(nil)))
		names := namesOf(table.Rows, func(r script.Row) string { return r.Name })
		i := slices.IndexFunc(names, func(name string) bool { return isNearMiss(value, name) })
		if i >= 0 && !slices.Contains(names, value) {
			c.Warn(warning.Refused, "correct one of the two, or give it a row",
				"a param is %q, which has no row in %s, but %q has one", value, c.Name, names[i])
		}
	}
	return checked.Compile(c)
}

// isNearMiss reports whether two words differ by a typing error, and not in the way of "fifo" and
// "lifo", "plan1" and "plan2", or "policy_a" and "policy_b".
func isNearMiss(a, b string) bool {
	const shortestWithGap, shortestWithChange = 4, 6
	x := []rune(strings.ToLower(a))
	y := []rune(strings.ToLower(b))
	if len(x) < len(y) {
		x, y = y, x
	}
	if isSlip(a, b) || slices.Equal(x, y) {
		return len(x) >= shortestWithGap
	}
	if len(x) < shortestWithGap || spelling.Distance(x, y) > 1 {
		return false
	}
	i := 0
	for i < len(y) && x[i] == y[i] {
		i++
	}
	if i == 0 || unicode.IsDigit(x[i]) {
		return false
	}
	isWithinWord := i+1 < len(x) && (unicode.IsLetter(x[i-1]) || unicode.IsLetter(x[i+1]))
	return len(x) > len(y) || (len(x) >= shortestWithChange && isWithinWord)
}

// isSlip reports whether two words differ only in their capitals, or in the order of two
// neighbouring letters. Short codes, such as "AB" and "BA", may well do so on purpose.
func isSlip(a, b string) bool {
	const shortestWord = 4
	x := []rune(strings.ToLower(a))
	y := []rune(strings.ToLower(b))
	if len(x) < shortestWord || strings.ContainsAny(a, "0123456789") || spelling.Distance(x, y) > 1 {
		return false
	}
	slices.Sort(x)
	slices.Sort(y)
	return slices.Equal(x, y)
}
