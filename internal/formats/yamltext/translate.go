package yamltext

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Translate turns these spellings into standard YAML:
//
//	{b:1}            {b: 1}
//	{b: c: d}        {b: 'c: d'}
//	[- 5]            [[5]]
//	{, b: c]}        {b: 'c]'}
//	[-, %]           ['-', '%']
//	"a"#comment      "a"
//	"\ud83d\ude00"   "\U0001f600"
//	&größe           an anchor with a name in ASCII
//
// It also drops the tabs within unquoted text and between spaces and a key's value, joins the lines
// within brackets, and indents a value that stands right below its key or dash. It leaves all
// mistakes for Text.Documents.
func Translate(source string) *Text {
	source = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(source)
	source = strings.TrimPrefix(source, "\ufeff")
	text := &Text{
		source:     []rune(swap(source, separators, standIns)),
		lineStarts: []int{0},
		origins:    [][]int{nil},
		anchored:   map[int]int{},
		keys:       map[int]int{},
		lastToken:  -1,
	}
	for offset, c := range text.source {
		if c == '\n' {
			text.lineStarts = append(text.lineStarts, offset+1)
		}
	}
	t := translator{text: text}
	for t.at < len(text.source) {
		switch c := t.peek(0); {
		case c == '\n' && len(t.open) > 0:
			t.write(" ") // The library would insist that the next line is indented.
			t.at++
		case c == '\t' && t.afterColon && t.peek(-1) == ' ':
			for t.peek(0) == '\t' {
				t.at++
			}
		case isBlank(c):
			t.copy(1)
		case c == '#':
			t.at = t.lineEnd(t.at)
		default:
			start := t.at
			if text.character(text.lastToken) == '&' {
				text.anchored[text.lastToken] = start
			}
			t.token()
			text.lastToken = start
		}
	}
	return text
}

// translator copies a text token by token. It knows just enough of YAML to tell brackets and colons
// from the same characters in quotes, comments and longer texts.
type translator struct {
	text *Text
	// at is the offset of the next character.
	at int
	// afterColon is set if the last token was the colon of a key.
	afterColon bool
	// parent is the column of the last key or dash outside brackets. A text continues on the lines
	// that are indented further.
	parent int
	// open holds the open brackets, and the lists of dashes within them.
	open []Sign
	// braces counts the { in open.
	braces int
}

func (t *translator) token() {
	c := t.peek(0)
	line, column := t.text.place(t.at)
	sign := Sign{c, line, column}
	inBrackets := len(t.open) > 0
	isColon := t.endsKey(t.at)
	if !inBrackets && column == t.parent && t.isValue() {
		t.write(" ")
	}
	switch {
	case isColon:
		t.colon()
	case t.isDocumentMarker(t.at):
		t.parent = 0
		t.copy(3)
	case c == '[', c == '{':
		t.openBracket(sign)
	case c == ',' && t.text.character(t.text.lastToken) == '{':
		t.at++
	case c == ']' && inBrackets, t.isPunctuation(t.at):
		t.endEntry()
	case c == '-' && isBlank(t.peek(1)):
		t.dash(sign)
	case c == '"', c == '\'':
		t.quoted()
	case c == '&', c == '*':
		t.copy(1)
		end := t.nameEnd()
		t.write(url.QueryEscape(string(t.text.source[t.at:end])))
		t.at = end
	case c == '!':
		t.text.Advanced = append(t.text.Advanced, sign)
		t.copy(t.nameEnd() - t.at)
	case c == '?' && isBlank(t.peek(1)):
		t.text.Advanced = append(t.text.Advanced, sign)
		t.copy(1)
	case c == '%' && column == 1:
		t.text.Advanced = append(t.text.Advanced, sign)
		t.copy(t.lineEnd(t.at) - t.at)
	case !inBrackets && (c == '|' || c == '>'):
		t.block()
	default:
		t.plain()
	}
	t.afterColon = isColon
}

// isValue reports whether the rest of the line is the value of the last key or dash, rather than
// the next entry.
func (t *translator) isValue() bool {
	last := t.text.lastToken
	afterDash := t.text.character(last) == '-' && isBlank(t.text.character(last+1))
	if !t.afterColon && !afterDash {
		return false
	}
	rest := string(t.text.source[t.at:t.lineEnd(t.at)]) + " "
	rest = strings.ReplaceAll(rest, "\t", " ")
	isEntry := strings.Contains(rest, ": ") || strings.HasPrefix(rest, "- ") || t.isDocumentMarker(t.at)
	return rest[0] == '[' || rest[0] == '{' || !isEntry
}

// endsKey reports whether the character at offset is the colon of a key. Within braces, such a
// colon needs no space, but a value can contain colons, and http:// is no key.
func (t *translator) endsKey(offset int) bool {
	if t.text.character(offset) != ':' {
		return false
	}
	next := t.text.character(offset + 1)
	if t.braces > 0 {
		return !t.afterColon && next != '/'
	}
	return isBlank(next)
}

func (t *translator) colon() {
	if key := t.text.lastToken; key >= 0 {
		t.text.keys[t.at] = key
		if len(t.open) == 0 {
			t.parent = t.column(key)
		}
	}
	t.copy(1)
	if !isBlank(t.peek(0)) {
		t.write(" ")
	}
}

func (t *translator) openBracket(bracket Sign) {
	t.open = append(t.open, bracket)
	if bracket.Character == '{' {
		t.braces++
	}
	t.copy(1)
}

// endEntry copies a comma or a closing bracket, which ends the lists of dashes before it.
func (t *translator) endEntry() {
	for t.innermost().Character == '-' {
		t.closeInnermost()
		t.write("]")
	}
	if t.peek(0) != ',' {
		t.closeInnermost()
	}
	t.copy(1)
}

func (t *translator) innermost() Sign { return t.open[len(t.open)-1] }

func (t *translator) closeInnermost() {
	if t.innermost().Character == '{' {
		t.braces--
	}
	t.open = t.open[:len(t.open)-1]
}

// dash handles the start of a list's entry. Within brackets, the list gets brackets too.
func (t *translator) dash(dash Sign) {
	if len(t.open) == 0 {
		t.parent = dash.Column
		t.copy(1)
		return
	}
	if list := t.innermost(); list.Character == '-' && list.Column == dash.Column {
		t.write(",")
	} else {
		t.open = append(t.open, dash)
		t.write("[")
	}
	t.at++
}

func (t *translator) quoted() {
	quote := t.peek(0)
	t.copy(1)
	for t.at < len(t.text.source) {
		switch c := t.peek(0); {
		case c == '\\' && quote == '"':
			t.escape()
		case c == '\'' && quote == '\'' && t.peek(1) == '\'':
			t.copy(2)
		case c == quote:
			t.copy(1)
			return
		default:
			t.copy(1)
		}
	}
}

// escape copies the start of an escape sequence, or joins a surrogate pair, as JSON writes it.
func (t *translator) escape() {
	const width = len(`\ud83d`)
	half := func(offset int) rune {
		text := string(t.text.source[min(offset, len(t.text.source)):min(offset+width, len(t.text.source))])
		digits, _ := strings.CutPrefix(text, `\u`)
		n, _ := strconv.ParseUint(digits, 16, 16)
		return rune(n)
	}
	r := utf16.DecodeRune(half(t.at), half(t.at+width))
	if r == unicode.ReplacementChar {
		t.copy(2)
		return
	}
	t.write(fmt.Sprintf(`\U%08x`, r))
	t.at += 2 * width
}

// nameEnd returns the offset after the name of an anchor, an alias or a tag.
func (t *translator) nameEnd() int {
	end := t.at
	for !isBlank(t.text.character(end)) && !t.isPunctuation(end) {
		end++
	}
	return end
}

// block copies a text that begins with | or >, up to the first line that is indented less.
func (t *translator) block() {
	t.copy(t.lineEnd(t.at) - t.at)
	for t.at < len(t.text.source) {
		next := t.skipBlanks(t.at)
		if !t.continues(next) {
			return
		}
		t.copy(t.lineEnd(next) - t.at)
	}
}

// plain copies unquoted text, and quotes it if the library would read it differently.
func (t *translator) plain() {
	end := t.plainEnd()
	text := string(t.text.source[t.at:end])
	needsQuotes := text == "-" || strings.ContainsAny(text[:1], "%,}") || strings.ContainsAny(text[1:], "]}") ||
		strings.Contains(text, ":")
	if needsQuotes {
		t.write("'")
	}
	isIndentation := false
	for t.at < end {
		c := t.peek(0)
		isIndentation = c == '\n' || (isIndentation && isBlank(c))
		switch {
		case c == '\t' && !isIndentation:
			t.at++
		case c == '\'' && needsQuotes:
			t.write("'")
			t.copy(1)
		default:
			t.copy(1)
		}
	}
	if needsQuotes {
		t.write("'")
	}
}

// plainEnd returns the offset after the last visible character of unquoted text.
func (t *translator) plainEnd() int {
	for end := t.at + 1; ; {
		next := t.skipBlanks(end)
		isComment := next > end && t.text.character(next) == '#'
		if next == len(t.text.source) || isComment || t.endsKey(next) || t.isPunctuation(next) {
			return end
		}
		if slices.Contains(t.text.source[end:next], '\n') {
			if !t.continues(next) {
				return end
			}
			t.afterColon = false // A colon on a later line means that a comma is missing.
		}
		end = next + 1
	}
}

// continues reports whether a text continues at offset, the first visible character of a later line.
func (t *translator) continues(offset int) bool {
	if offset == len(t.text.source) || t.isDocumentMarker(offset) {
		return false
	}
	column := t.column(offset)
	if len(t.open) == 0 {
		return column > t.parent
	}
	list := t.innermost()
	return list.Character != '-' || column > list.Column
}

// isPunctuation reports whether the character at offset is a comma or a bracket within brackets. A
// closing bracket is text unless one of its kind is open.
func (t *translator) isPunctuation(offset int) bool {
	switch t.text.character(offset) {
	case ',', '[', '{':
		return len(t.open) > 0
	case ']':
		return len(t.open) > t.braces
	case '}':
		return t.braces > 0
	}
	return false
}

func (t *translator) isDocumentMarker(offset int) bool {
	if offset > 0 && t.text.character(offset-1) != '\n' {
		return false
	}
	start := string(t.text.source[offset:min(offset+3, len(t.text.source))])
	return (start == "---" || start == "...") && isBlank(t.text.character(offset+3))
}

func (t *translator) column(offset int) int {
	_, column := t.text.place(offset)
	return column
}

func (t *translator) peek(ahead int) rune { return t.text.character(t.at + ahead) }

func (t *translator) skipBlanks(offset int) int {
	for offset < len(t.text.source) && isBlank(t.text.source[offset]) {
		offset++
	}
	return offset
}

func (t *translator) lineEnd(offset int) int {
	for offset < len(t.text.source) && t.text.source[offset] != '\n' {
		offset++
	}
	return offset
}

// isBlank includes the 0 that stands for the end of the text.
func isBlank(c rune) bool { return c == ' ' || c == '\t' || c == '\n' || c == 0 }

// copy moves the next n characters to the translation.
func (t *translator) copy(n int) {
	for end := min(t.at+n, len(t.text.source)); t.at < end; t.at++ {
		t.writeRune(t.peek(0))
	}
}

// write adds text that the source lacks.
func (t *translator) write(text string) {
	for _, r := range text {
		t.writeRune(r)
	}
}

func (t *translator) writeRune(r rune) {
	text := t.text
	text.standard = utf8.AppendRune(text.standard, r)
	line := len(text.origins) - 1
	text.origins[line] = append(text.origins[line], t.at)
	if r == '\n' {
		text.origins = append(text.origins, nil)
	}
}
