package script

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/spelling"
)

// This file holds the remedies for what people write out of habit.

var (
	wordIs         = regexp.MustCompile(`\bis\b`)
	wordYield      = regexp.MustCompile(`\byield\b`)
	withOrTry      = regexp.MustCompile(`(?m)^\s*(with\s|try\s*:)`)
	wordThenNumber = regexp.MustCompile(`^\s*\pL+ +\d`)
)

const powerHelp = "write pow(x, 2), or a unit such as m2 or m/s2"

func (u *unit) syntaxHelp(message string) string {
	text, key := u.source.Text, "do"
	if u.process != nil {
		key = "process"
	}
	switch {
	case wordYield.MatchString(text):
		return "in a process, write wait(x) in place of yield x, as in wait(5 min) or wait(turn.request())"
	case withOrTry.MatchString(text):
		return "scripts have neither with nor try: write wait(turn.request(hold=5 min)), " +
			"or \"if not wait(5 min, wear.down == true):\" for an interrupt"
	case strings.Contains(text, "&&") || strings.Contains(text, "||") || strings.Contains(message, "'!'"):
		return "use the operators \"and\", \"or\" and \"not\""
	case strings.Contains(message, "nesting"):
		return fmt.Sprintf("a script can be nested at most %d levels deep", maxDepth)
	case strings.Contains(message, "**") || strings.ContainsAny(message, "²³"):
		return powerHelp
	case wordIs.MatchString(message):
		return "write == or !=, as in target == nobody"
	case strings.Contains(message, "import"):
		return "remove it; functions such as sqrt and uniform need no import"
	case strings.Contains(message, "got '='"):
		return "to compare, write =="
	case strings.Contains(message, "does not associate"):
		return "write a < b and b < c"
	case strings.Contains(message, "end of file") || strings.Contains(message, "want ')'"):
		return "check the brackets"
	case strings.Contains(message, "got int literal") && wordThenNumber.MatchString(text):
		return "write a number first, and then its unit, as in 450 kt"
	case strings.Contains(message, "want newline") && !strings.Contains(strings.TrimSpace(text), "\n"):
		return "separate statements with ; or, after \"" + key + ": |\", write one on each line"
	}
	return "scripts are written like Python"
}

// nameHelp says what to write instead of an unknown name.
func (u *unit) nameHelp(name string, want Type) string {
	switch name {
	case "int":
		return "write floor(x) or round(x)"
	case "float", "str", "bool":
		return "values need no conversion; to drop a unit, divide by it"
	case "math", "np", "numpy":
		return "call the function by its own name, as in sqrt(x)"
	case "random", "rand":
		return "write uniform(0, 1), chance(0.3) or another distribution"
	case "env":
		return "write now for the time, wait(5 min) for a timeout, and spawn(TEMPLATE) for a new process"
	case "wait":
		if want.Kind == Function {
			return "only a template's process can wait, and no function that it calls; a rule has \"after\""
		}
	case "time":
		return "use now for the current time"
	case "range":
		if want.Kind == Function {
			return "range is only for loops, as in \"for i in range(3):\""
		}
	}
	if help := u.scope.Help(name); help != "" {
		return help
	}
	near := spelling.Nearest(name, slices.Concat(u.localNames(), u.scope.Names(), builtinNames()))
	if near != "" {
		return fmt.Sprintf("did you mean %q?", near)
	}
	if want.Kind == Function {
		return "the command \"parts every-platform\" lists the functions"
	}
	return "declare a variable under vars, or put text in quotes"
}
