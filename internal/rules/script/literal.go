package script

import (
	"fmt"
	"math"
	"math/big"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/internal/base/units"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// Starlark has no units, so numbers are read before it parses a text. Each is replaced by a 0 and
// spaces, which keeps all positions.

var (
	// Groups: number, unit. The digits are bounded to keep exact arithmetic fast.
	numberPattern = regexp.MustCompile(`^((?:\d[\d_]{0,40}(?:\.\d{0,40})?|\.\d{1,40})(?:[eE][-+]?\d{1,3})?)` +
		`((?: +per +\pL+)+| *(?:1/)?[\pL°][\pL\d°²³]*(?:/\pL[\pL\d²³]*)*(?: +per +\pL+)*| *%)?`)
	// operandPattern matches what makes the % before it a remainder rather than a percentage.
	operandPattern = regexp.MustCompile(`^ *(?:[\d(.]|[\pL_][\pL\d_]*)`)
)

// maxLiteral is the length of the longest number with its unit, in characters.
const maxLiteral = 120

// followsValue reports whether a word is a keyword that may follow a value.
func followsValue(word string) bool {
	return slices.Contains([]string{"and", "or", "not", "in", "if", "else", "for"}, word)
}

// isFreed reports whether a word is reserved in Starlark but is an ordinary name in scripts,
// because scenarios need it.
func isFreed(word string) bool {
	return slices.Contains([]string{"load", "from", "class", "yield"}, word)
}

// fullWidth turns an ASCII letter into its wide form, which hides a reserved word from the parser.
const fullWidth = 'ａ' - 'a'

// restoreNames turns the wide letters in names back into ASCII.
func restoreNames(root syntax.Node) {
	syntax.Walk(root, func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.WhileStmt: // which syntax.Walk cannot enter
			restoreNames(&syntax.IfStmt{Cond: n.Cond, True: n.Body})
			return false
		case *syntax.Ident:
			letters := []rune(n.Name)
			letters[0] -= fullWidth
			if isFreed(string(letters)) {
				n.Name = string(letters)
			}
		}
		return true
	})
}

// readLiterals records the value of every number, and returns the text for the parser.
func (u *unit) readLiterals() string {
	// isPlain is set if the last number has no unit, and a / follows it.
	written := []rune(u.source.Text)
	text := []rune(u.source.Text)
	isPlain := false
	for i := 0; i < len(text); {
		switch r := text[i]; {
		case r == '#':
			for ; i < len(text) && text[i] != '\n'; i++ {
			}
		case r == '"' || r == '\'':
			for i++; i < len(text) && text[i] != r && text[i] != '\n'; i++ {
				if text[i] == '\\' {
					i++
				}
			}
			i++
		case unicode.IsLetter(r) || r == '_':
			start := i
			for ; i < len(text) &&
				(unicode.IsLetter(text[i]) || unicode.IsDigit(text[i]) || text[i] == '_'); i++ {
			}
			if isFreed(string(text[start:i])) {
				text[start] += fullWidth
			}
		case isDigit(r) || (r == '.' && i+1 < len(text) && isDigit(text[i+1])):
			end := i + u.readLiteral(i, plainLiteral(text[i:min(len(text), i+maxLiteral)]))
			e := u.literals[i]
			if i > 1 && text[i-1] == '/' && isDigit(written[i-2]) && e.Type.Dim != (units.Dim{}) &&
				isPlain {
				u.report(i, "write a decimal, as in 0.5 h, or put the divisor in brackets",
					"a fraction with a unit is ambiguous")
			}
			isPlain = u.literals[i].Type == Type{Kind: Number} && end < len(text) && text[end] == '/'
			for text[i], i = '0', i+1; i < end; i++ {
				text[i] = ' '
			}
		case r != '\n' && r != '\t' && textfile.IsSpace(r):
			text[i] = ' '
			i++
		case r == '−':
			text[i] = '-'
			i++
		default:
			i++
		}
	}
	return string(text)
}

// plainLiteral replaces the typographic spaces in a text that begins with a number. One that
// separates thousands becomes an underscore.
func plainLiteral(text []rune) string {
	plain := slices.Clone(text)
	for i, r := range text {
		if r <= unicode.MaxASCII || !textfile.IsSpace(r) {
			continue
		}
		rest := string(text[i+1:])
		plain[i] = ' '
		if isDigit(text[i-1]) && len(rest)-len(strings.TrimLeft(rest, "0123456789")) == 3 {
			plain[i] = '_'
		}
	}
	return string(plain)
}

func isDigit(r rune) bool { return r >= '0' && r <= '9' }

// readLiteral records the number with which text begins, and returns its length in characters.
func (u *unit) readLiteral(at int, text string) int {
	g := numberPattern.FindStringSubmatch(text)
	whole := g[0]
	number := g[1]
	name := strings.TrimSpace(g[2])
	operand := strings.TrimSpace(operandPattern.FindString(text[len(whole):]))
	if first, _, _ := strings.Cut(name, " "); followsValue(first) || (name == "%" && operand != "" && !followsValue(operand)) {
		whole, name = number, ""
	}
	e, help, problem := quantity(number, name)
	if problem != "" {
		u.report(at, help, "%s", problem)
	} else if variable := u.variableIn(name); variable != "" {
		e = Failed()
		u.report(at, `put spaces around / to divide by it, or write the unit with "per"`,
			"%s is both a unit and a name of the scenario", variable)
	}
	u.literals[at] = e
	return len([]rune(whole))
}

// variableIn returns a divisor in a unit that is also the name of a value, or "". Symbols such as h
// are always units there, but words such as hours and yr are likely names.
func (u *unit) variableIn(unit string) string {
	for _, term := range strings.Split(unit, "/")[1:] {
		if !IsWord(term) || (units.Symbol(term) == term && term != "yr") {
			continue
		}
		assigned := regexp.MustCompile(`(?:^|[^/\pL\d_.])` + term + `\s*=[^=]|\bfor\s+` + term + `\b`)
		if u.params[term] != nil || assigned.MatchString(u.source.Text) ||
			u.scope.Lookup(term, Type{Kind: Number}) != nil {
			return term
		}
	}
	return ""
}

// quantity converts a number exactly and rounds it once, like every value of a scenario.
func quantity(number, name string) (e *Expr, help, problem string) {
	value, valid := new(big.Rat).SetString(strings.ReplaceAll(number, "_", ""))
	factor, dim, known := units.Parse(name)
	if !known {
		if d, err := sim.ParseDuration(number + name); err == nil {
			return Constant(NumberOf("s"), d.Seconds()), "", ""
		}
		factor, dim, known = units.Read(name)
	}
	switch {
	case !valid:
		return Failed(), "", fmt.Sprintf("%q is not a number", number)
	case name == "%":
		factor = big.NewRat(1, 100)
	case !known:
		help = "to multiply, write *; to divide by a variable, put spaces around /"
		if near := units.Meant(name); near != "" && strings.HasSuffix(name, near) {
			help = fmt.Sprintf("%s does not accept this prefix: convert the number, as in 5e-3 %[1]s", near)
		} else if near != "" {
			help = fmt.Sprintf("did you mean %q?", near)
		} else if strings.HasPrefix(strings.ToLower(name), "db") {
			help = "decibels are written dB, dBi, dBW, dBm or dBsm"
		}
		return Failed(), help, fmt.Sprintf("unknown unit %q", name)
	}
	x, _ := value.Mul(value, factor).Float64()
	if math.IsInf(x, 0) {
		return Failed(), "", fmt.Sprintf("%s is too large", number)
	}
	return Constant(Type{Kind: Number, Dim: dim}, x), "", ""
}
