package script

import (
	"regexp"
	"unicode/utf8"

	"go.starlark.net/syntax"

	"github.com/simnode/simnode/internal/rules/analysis"
)

// Observer receives the names and texts of a script as the compiler resolves them. Its methods may
// be called more than once for the same place.
type Observer interface {
	// Name is given a name with the meaning that the scope has supplied. The meaning is nil for a
	// name of the script itself, such as a local.
	Name(at Place, name string, meaning *Expr)
	// Member is called for a name after a dot. The name is the last element of path, which is [a b
	// c] for a.b.c.
	Member(at Place, path []string, of *Expr)
	// Text is given a text in quotes, or a bare word that stands for a text.
	Text(at Place, text string, value *Expr, role TextRole)
	// Failed is given a source in which a fault may have kept words from being read.
	Failed(Source)
}

// TextRole says what a script does with a text.
type TextRole uint8

const (
	// GivenText is used as a value, such as the value of a variable.
	GivenText TextRole = iota
	// ComparedText is only compared with other texts.
	ComparedText
	// ChosenText is one of a fixed list, such as the modes of a part.
	ChosenText
)

// Position returns where the place is in its file, if any file has the text.
func (p Place) Position() (analysis.Position, bool) { return p.unit.source.Position(p.offset) }

// PlaceIn returns the place of a character of a source.
func (c *Compiler) PlaceIn(s Source, offset int) Place {
	at := c.Start(s)
	at.offset = offset
	return at
}

// Scope returns the scope in which the place is compiled.
func (p Place) Scope() Scope { return p.unit.scope }

// WordAt returns the place of the name that Word has returned.
func (c *Call) WordAt(param string) Place { return c.unit.wordStart(c.find(param)) }

// KeywordAt returns the place of the name at an index of Keywords.
func (c *Call) KeywordAt(index int) Place { return c.unit.start(c.named[index]) }

// wordStart returns the first character of a name, or of a text within its quotes.
func (u *unit) wordStart(n syntax.Expr) Place {
	at := u.start(n)
	if _, quoted := n.(*syntax.Literal); quoted {
		at.offset++
	}
	return at
}

func (u *unit) observeName(n *syntax.Ident, meaning *Expr) {
	if u.Observer != nil {
		u.Observer.Name(u.start(n), n.Name, meaning)
	}
}

func (u *unit) observeMember(n *syntax.DotExpr, of *Expr) {
	if u.Observer != nil {
		u.Observer.Member(u.start(n.Name), dottedPath(n), of)
	}
}

func (u *unit) observeFault() {
	if u.Observer != nil {
		u.Observer.Failed(u.source)
	}
}

// text compiles a text that is written at n.
func (u *unit) text(n syntax.Expr, text string, handle uint64, want Want) *Expr {
	value := ConstantHandle(HandleOf(Text), handle)
	if want.Choices.Chosen != nil {
		want.Choices.Chosen(u.wordStart(n), text)
	}
	if u.Observer == nil {
		return value
	}
	role := GivenText
	if want.Choices.Texts != nil {
		role = ChosenText
	} else if want.compared {
		role = ComparedText
	}
	u.Observer.Text(u.wordStart(n), text, value, role)
	return value
}

// dottedPath returns the names in a.b.c. Any other expression before a dot is an empty name.
func dottedPath(n syntax.Expr) []string {
	switch n := n.(type) {
	case *syntax.Ident:
		return []string{n.Name}
	case *syntax.ParenExpr:
		return dottedPath(n.X)
	case *syntax.DotExpr:
		return append(dottedPath(n.X), n.Name.Name)
	}
	return []string{""}
}

// Word is a name in a text that has not been compiled.
type Word struct {
	Name string
	// Offset counts characters.
	Offset int
	// After holds the names before the word's dot. It is empty if the word follows no dot.
	After []string
	// IsKeyword is set for the name of an argument, and IsCalled for the name of a function.
	IsKeyword, IsCalled bool
}

// Words lists the names in a script. If the script has a syntax error, it lists all words.
func Words(text string) (words []Word, parsed bool) {
	ignore := func(int, string, string) {}
	quiet := func(int, string, string, string) {}
	u := &unit{Compiler: new(Compiler), source: Source{Text: text, Report: ignore, Warn: quiet}}
	stmts, parsed := u.parse()
	if !parsed {
		return allWords(text), false
	}
	// The walk meets an expression before the names in that expression.
	roles := map[syntax.Expr]Word{}
	var visit func(n syntax.Node) bool
	visit = func(n syntax.Node) bool {
		switch n := n.(type) {
		case *syntax.WhileStmt: // which syntax.Walk cannot enter
			syntax.Walk(&syntax.IfStmt{Cond: n.Cond, True: n.Body}, visit)
			return false
		case *syntax.CallExpr:
			roles[n.Fn] = Word{IsCalled: true}
		case *syntax.DotExpr:
			roles[n.Name] = Word{After: dottedPath(n.X)}
		case *syntax.BinaryExpr:
			roles[n.X] = Word{IsKeyword: n.Op == syntax.EQ}
		case *syntax.Ident:
			word := roles[n]
			word.Name = n.Name
			word.Offset = u.offset(n.NamePos)
			words = append(words, word)
		}
		return true
	}
	syntax.Walk(&syntax.File{Stmts: stmts}, visit)
	return words, true
}

func allWords(text string) (words []Word) {
	for _, span := range namePattern.FindAllStringIndex(text, -1) {
		offset := utf8.RuneCountInString(text[:span[0]])
		words = append(words, Word{Name: text[span[0]:span[1]], Offset: offset})
	}
	return words
}

// namePattern does not limit the length of a name, because a pattern with such a limit would take
// milliseconds to compile at every start of the program.
var namePattern = regexp.MustCompile(`[\pL_][\pL\d_]*`)

// NameHelp describes the rules for names that IsWord and IsKeyword check.
const NameHelp = "use up to 60 letters, digits and _, starting with a letter, and avoid the keywords of the script language"

// IsWord reports whether a text has the form of a name.
func IsWord(text string) bool {
	return text != "" && utf8.RuneCountInString(text) <= 60 && namePattern.FindString(text) == text
}
