package life

import (
	"bytes"
	"cmp"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/simnode/simnode/textfile"
)

// maxSide is the largest width and height of a pattern, maxLive the most live cells in one.
const (
	maxSide = 1 << 20
	maxLive = 1 << 22
)

// Cell is the place of a live cell: column and row, from 0, rows downwards.
type Cell struct{ Col, Row int32 }

// Pattern is what an RLE file holds.
type Pattern struct {
	Width, Height int
	Rule          Rule
	// Live lists the live cells, ordered by row and then by column.
	Live []Cell
}

// Rule says, for each number of live neighbours, whether a cell is born and whether it survives:
// bit n for n neighbours.
type Rule struct{ Birth, Survival uint16 }

// conway is B3/S23.
func conway() Rule { return Rule{Birth: 1 << 3, Survival: 1<<2 | 1<<3} }

// Next reports whether a cell with n live neighbours is alive in the next generation.
func (r Rule) Next(alive bool, n uint8) bool {
	if alive {
		return r.Survival>>n&1 == 1
	}
	return r.Birth>>n&1 == 1
}

// String prints the rule as B.../S....
func (r Rule) String() string { return "B" + digits(r.Birth) + "/S" + digits(r.Survival) }

func digits(set uint16) string {
	var b strings.Builder
	for ; set != 0; set &= set - 1 {
		b.WriteByte('0' + byte(bits.TrailingZeros16(set)))
	}
	return b.String()
}

// parseRule parses a rule written as B3/S23, B3S23 or, in the older order, 23/3. Letters may be
// lower case. Rules with B0 are refused: they make empty space change, so no cell is ever quiet.
func parseRule(text string) (Rule, error) {
	if _, grid, bounded := strings.Cut(text, ":"); bounded {
		return Rule{}, fmt.Errorf("rule %.40q specifies a bounded grid: remove the colon and everything after it, and %s",
			text, gridHelp(grid))
	}
	first, second, ok := strings.Cut(withSlash(text), "/")
	if !ok || len(text) > 40 {
		return Rule{}, fmt.Errorf("rule %.40q: write it as B3/S23", text)
	}
	birth, survival := first, second
	if !strings.HasPrefix(strings.ToUpper(first), "B") {
		birth, survival = second, first
	} else if !strings.HasPrefix(strings.ToUpper(second), "S") {
		return Rule{}, fmt.Errorf("rule %q: the slash must be followed by S, as in B3/S23", text)
	}
	b, errB := neighbourCounts(strings.TrimLeft(birth, "Bb"))
	s, errS := neighbourCounts(strings.TrimLeft(survival, "Ss"))
	switch err := cmp.Or(errB, errS); {
	case err != nil:
		return Rule{}, fmt.Errorf("rule %q: %w", text, err)
	case b&1 == 1:
		return Rule{}, fmt.Errorf("rule %q: B0 is not supported: empty space would change everywhere", text)
	}
	return Rule{b, s}, nil
}

// withSlash respells the rules that collections write without a slash.
func withSlash(text string) string {
	text = strings.ToLower(strings.Join(strings.Fields(text), ""))
	switch {
	case text == "life" || text == "conway" || text == "conway'slife":
		return "b3/s23"
	case text == "highlife":
		return "b36/s23"
	case strings.HasPrefix(text, "b") && !strings.Contains(text, "/"):
		return strings.Replace(text, "s", "/s", 1)
	}
	return text
}

// gridHelp translates one of Golly's bounded grids, such as T30,20, into parameters.
func gridHelp(grid string) string {
	var kind rune
	var width, height int
	_, err := fmt.Sscanf(strings.ToUpper(grid), "%c%d,%d\n", &kind, &width, &height)
	wrap := map[rune]string{'T': "both (a torus)", 'P': "none"}[kind]
	if err != nil || wrap == "" || width < 1 || height < 1 {
		return "describe a plane or a torus with params.width, height and wrap"
	}
	return fmt.Sprintf("set params.width to %d, height to %d and wrap to %s", width, height, wrap)
}

func neighbourCounts(text string) (set uint16, err error) {
	for _, c := range text {
		if c < '0' || c > '8' {
			return 0, fmt.Errorf("%q is not a number of neighbours: use the digits 0 to 8", c)
		}
		set |= 1 << (c - '0')
	}
	return set, nil
}

// SyntaxError is an error in an RLE file.
type SyntaxError struct {
	// Name is the name of the file.
	Name string
	// Line and Column count from 1. Column is in bytes.
	Line, Column int
	// Text says what is wrong and what was expected.
	Text string
}

func (e *SyntaxError) Error() string {
	return fmt.Sprintf("%s:%d:%d: %s", e.Name, e.Line, e.Column, e.Text)
}

// maxUnpacked bounds the text of a pattern that is compressed with gzip.
const maxUnpacked = 64 << 20

// parseRLE reads a pattern in the run length encoded format (LifeWiki, "Run Length Encoded"): lines
// that begin with # are comments; the header is "x = 3, y = 3, rule = B3/S23", the rule being
// optional or given by a line "#r 23/3"; then runs of b (dead), o (live) and $ (end of row), each
// with an optional count before it, ended by !. What follows is ignored. name appears in errors.
//
// Memory and time are in proportion to the text and the live cells, which are bounded by the header
// and maxLive, whatever the counts say.
func parseRLE(name string, text []byte) (Pattern, error) {
	text, err := textfile.Gunzip(text, maxUnpacked)
	if err == nil {
		text, err = textfile.Decode(text)
	}
	r := reader{name: name, text: text, line: 1}
	if err != nil {
		return Pattern{}, r.fail(0, "%v", err)
	}
	r.skipComments()
	if err := r.header(); err != nil {
		if format := otherFormat(text); format != "" {
			err = r.failAt(place{1, 1}, "the pattern is in %s format: download it as RLE, or open it in Golly and save it as RLE", format)
		}
		return Pattern{}, err
	}
	if err := r.body(); err != nil {
		return Pattern{}, err
	}
	if r.ruleLine != "" && !r.headerRule {
		if r.p.Rule, err = parseRule(r.ruleLine); err != nil {
			return Pattern{}, r.failAt(r.ruleAt, "#r line: %v", err)
		}
	}
	return r.p, nil
}

// otherFormat names the format of a pattern that is not RLE, or returns "".
func otherFormat(text []byte) string {
	switch {
	case bytes.HasPrefix(text, []byte("#Life 1.0")):
		return "Life 1.05 or 1.06"
	case bytes.HasPrefix(text, []byte("[M2]")):
		return "macrocell (.mc)"
	case bytes.HasPrefix(text, []byte("#MCell")):
		return "MCell (.mcl)"
	case bytes.HasPrefix(text, []byte("!")), bytes.ContainsAny(text, "O*") && len(bytes.Trim(text, ".O*\n")) == 0:
		return "plaintext (.cells)"
	}
	return ""
}

// reader walks through the text of an RLE file.
type reader struct {
	name  string
	text  []byte
	at    int
	line  int // number of the line that holds at
	start int // where that line begins
	p     Pattern
	// col and row are where the next run begins.
	col, row int
	// ruleLine is the rule of a #r line. It applies unless the header has a rule too.
	ruleLine string
	// ruleAt is the place of that line.
	ruleAt     place
	headerRule bool
}

// place is a line and a column, from 1.
type place struct{ line, column int }

// place returns the place of offset at, which is in the current line.
func (r *reader) place(at int) place { return place{r.line, at - r.start + 1} }

// fail returns an error at an offset in the current line, failAt one at any place.
func (r *reader) fail(at int, format string, args ...any) error {
	return r.failAt(r.place(at), format, args...)
}

func (r *reader) failAt(at place, format string, args ...any) error {
	return &SyntaxError{Name: r.name, Line: at.line, Column: at.column, Text: fmt.Sprintf(format, args...)}
}

// skipLine moves to the next line.
func (r *reader) skipLine() {
	n := bytes.IndexByte(r.text[r.at:], '\n')
	if n < 0 {
		r.at = len(r.text)
		return
	}
	r.at += n + 1
	r.line++
	r.start = r.at
}

// skipComments moves to the next line that is neither empty nor a comment.
func (r *reader) skipComments() {
	for r.at < len(r.text) {
		line, _, _ := bytes.Cut(r.text[r.at:], []byte("\n"))
		if line = bytes.TrimFunc(line, textfile.IsSpace); len(line) > 0 && line[0] != '#' {
			return
		}
		r.noteRule(string(line))
		r.skipLine()
	}
}

// noteRule remembers a comment that gives the rule. #R is usually a position, and a rule in older
// files.
func (r *reader) noteRule(line string) {
	if len(line) < 3 || (line[1] != 'r' && line[1] != 'R') {
		return
	}
	rule := strings.TrimSpace(line[2:])
	if _, err := parseRule(rule); err == nil || (line[1] == 'r' && rule != line[2:]) {
		r.ruleLine, r.ruleAt = rule, r.place(r.at)
	}
}

func (r *reader) header() error {
	if r.at == len(r.text) {
		return r.fail(r.at, "no header: expected a line like \"x = 3, y = 3, rule = B3/S23\"")
	}
	line, _, _ := bytes.Cut(r.text[r.at:], []byte("\n"))
	if len(line) > 1000 {
		return r.fail(r.at, "a header of %d characters: expected a line like \"x = 3, y = 3, rule = B3/S23\"", len(line))
	}
	r.p.Rule = conway()
	at := r.at
	for i, field := range strings.SplitN(strings.TrimRight(string(line), ", "), ",", 3) {
		if err := r.headerField(i, at, field); err != nil {
			return err
		}
		at += len(field) + 1
	}
	if r.p.Height == 0 {
		return r.fail(r.at, "the header needs x and y, as in \"x = 3, y = 3\"")
	}
	r.skipLine()
	r.skipComments()
	return nil
}

func (r *reader) headerField(i, at int, field string) error {
	key, value, ok := strings.Cut(field, "=")
	key, value = strings.ToLower(strings.TrimSpace(key)), strings.TrimSpace(value)
	want := []string{"x", "y", "rule"}
	if !ok || i >= len(want) || key != want[i] {
		return r.fail(at, "%.40q: expected a header like \"x = 3, y = 3, rule = B3/S23\"", field)
	}
	if key == "rule" {
		rule, err := parseRule(value)
		if err != nil {
			return r.fail(at, "%v", err)
		}
		r.p.Rule, r.headerRule = rule, true
		return nil
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 || n > maxSide {
		return r.fail(at, "%s = %.40s: expected a whole number from 1 to %d", key, value, maxSide)
	}
	if key == "x" {
		r.p.Width = n
		return nil
	}
	r.p.Height = n
	return nil
}

func (r *reader) body() error {
	count := 0
	counted := false
	countAt := place{}
	for r.at < len(r.text) {
		at := r.at
		c, size := utf8.DecodeRune(r.text[at:])
		switch {
		case c == '\n':
			r.skipLine()
			r.skipComments()
			continue
		case textfile.IsSpace(c):
			r.at += size
			continue
		case c >= '0' && c <= '9':
			if !counted {
				counted, countAt = true, r.place(at)
			}
			count = min(count*10+int(c-'0'), 2*maxSide) // more than any row holds
			r.at++
			continue
		}
		if counted && count == 0 {
			return r.failAt(countAt, "a run length of 0: remove it")
		}
		if !counted {
			count, countAt = 1, r.place(at)
		}
		if c == '!' {
			if counted {
				return r.failAt(countAt, "a count before the end mark \"!\": expected b, o or $ after it")
			}
			return nil
		}
		if err := r.run(c, count, countAt); err != nil {
			return err
		}
		count, counted = 0, false
		r.at++
	}
	return r.fail(r.at, "the pattern is not terminated: expected \"!\"")
}

// run applies a run of count repetitions of the tag c.
func (r *reader) run(c rune, count int, at place) error {
	switch c {
	case '$':
		if count > r.p.Height-r.row {
			return r.failAt(at, "more rows than y = %d of the header", r.p.Height)
		}
		r.row, r.col = r.row+count, 0
		return nil
	case 'b', 'o', '.':
	case 'A': // Golly's notation for many states, of which . and A are the first two.
		c = 'o'
	default:
		return r.fail(r.at, "%q is not part of a pattern: expected b (dead), o (live), $ (end of row), a count or ! (end)", c)
	}
	switch {
	case r.row >= r.p.Height:
		return r.failAt(at, "more rows than y = %d of the header", r.p.Height)
	case count > r.p.Width-r.col:
		return r.failAt(at, "row %d has more cells than x = %d of the header", r.row+1, r.p.Width)
	case c == 'o' && count > maxLive-len(r.p.Live):
		return r.failAt(at, "more than %d live cells", maxLive)
	}
	if c == 'o' {
		r.p.Live = slices.Grow(r.p.Live, count)
		for i := range count {
			r.p.Live = append(r.p.Live, Cell{int32(r.col + i), int32(r.row)})
		}
	}
	r.col += count
	return nil
}
