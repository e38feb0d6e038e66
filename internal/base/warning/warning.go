// Package warning makes warnings data: each has a stable code, a subject, and can or cannot bias a
// result.
//
// A warning is stored as one line of text, in checkpoints and ledgers, and the promised fields and
// methods pass it on as such. The line ends with a mark such as "[still-waiting: shop.tills]",
// which also tells the user what to accept. Only this package writes and reads marks. Code that
// groups, judges or rewords warnings holds each as a Warning, from New or from one call of Read.
package warning

import (
	"fmt"
	"slices"
	"strings"
)

// ownPrefix begins the codes that a Go model chooses, so that they never clash with Kinds.
const ownPrefix = "model-"

// maxSubject is how many bytes of a subject are kept.
const maxSubject = 120

// Warning is a warning as data.
type Warning struct {
	Code string `json:"code"`
	// Subject names what the warning is about, without figures. It may be empty.
	Subject string `json:"subject,omitempty"`
	CanBias bool   `json:"can_bias"`
	// Accepted is set if the scenario lists the warning under accept_warnings.
	Accepted bool `json:"accepted,omitempty"`
	// Text is the line without its mark.
	Text string `json:"text"`
}

// New returns a warning as Read finds it in its line. A code that is not among Kinds is a model's
// own. Without a code, the warning has the code Other and no subject.
func New(code, subject, text string) Warning {
	if code == "" {
		return Warning{Code: Other, CanBias: true, Text: text}
	}
	if !IsCode(code) {
		code = ownPrefix + strings.TrimPrefix(strings.Map(codeLetter, code), ownPrefix)
	}
	kind, _ := find(code)
	return Warning{Code: code, Subject: tidySubject(subject), CanBias: kind.CanBias, Text: text}
}

// String returns the warning's line: its text, followed by its mark.
func (w Warning) String() string {
	w = New(w.Code, w.Subject, w.Text) // A user's program may have set the fields.
	switch {
	case w.Subject == "" && w.Code == Other:
		return w.Text
	case w.Subject == "":
		return w.Text + " [" + w.Code + "]"
	case w.Subject[0] == '[':
		return w.Text + " [" + w.Code + ":" + w.Subject + "]"
	}
	return w.Text + " [" + w.Code + ": " + w.Subject + "]"
}

// Mark returns the line of a warning. It returns "" for an empty text.
func Mark(code, subject, text string) string {
	if text == "" {
		return ""
	}
	return New(code, subject, text).String()
}

// Markf is Mark with a text that is formatted as by fmt.Sprintf.
func Markf(code, subject, format string, args ...any) string {
	return Mark(code, subject, fmt.Sprintf(format, args...))
}

// MarkAll is Mark for several texts.
func MarkAll(code, subject string, texts []string) (lines []string) {
	for _, text := range texts {
		lines = append(lines, Mark(code, subject, text))
	}
	return lines
}

// tidySubject returns a subject that fits into a mark.
func tidySubject(subject string) string {
	// Read looks for the last " [", so a user's name must not contain one.
	words := strings.Fields(strings.ToValidUTF8(subject, ""))
	subject = strings.ReplaceAll(strings.Join(words, " "), " [", "[")
	return strings.TrimSpace(strings.ToValidUTF8(subject[:min(len(subject), maxSubject)], ""))
}

// codeLetter returns the letter that stands for r in a model's own code.
func codeLetter(r rune) rune {
	switch {
	case 'a' <= r && r <= 'z', '0' <= r && r <= '9':
		return r
	case 'A' <= r && r <= 'Z':
		return r - 'A' + 'a'
	}
	return '-'
}

// IsCode reports whether code is among Kinds, once was, or has the form of a model's own code.
func IsCode(code string) bool {
	_, known := find(code)
	return known || (strings.HasPrefix(code, ownPrefix) && strings.Map(codeLetter, code) == code)
}

func find(code string) (Kind, bool) {
	kinds := append(Kinds(), retired()...)
	if i := slices.IndexFunc(kinds, func(k Kind) bool { return k.Code == code }); i >= 0 {
		return kinds[i], true
	}
	return Kind{Code: code, CanBias: true}, false
}

// Read returns a line as data. A line without a mark has the code Other.
func Read(line string) Warning {
	if at := strings.LastIndex(line, " ["); at >= 0 && strings.HasSuffix(line, "]") {
		if code, subject := split(line[at+2 : len(line)-1]); IsCode(code) {
			kind, _ := find(code)
			return Warning{Code: code, Subject: subject, CanBias: kind.CanBias, Text: line[:at]}
		}
	}
	return Warning{Code: Other, CanBias: true, Text: line}
}

func readAll(lines []string) (all []Warning) {
	for _, line := range lines {
		all = append(all, Read(line))
	}
	return all
}

// Refusals returns the texts of the lines that have the code Refused.
func Refusals(lines []string) (texts []string) {
	for _, line := range lines {
		if w := Read(line); w.Code == Refused {
			texts = append(texts, w.Text)
		}
	}
	return texts
}

// split reads "code: subject" or "code".
func split(mark string) (code, subject string) {
	code, subject, _ = strings.Cut(mark, ":")
	return strings.TrimSpace(code), strings.TrimSpace(subject)
}

// StartOver is a stored mark: the remedy in stored warnings, and in the refusals of a cluster.
const StartOver = "start over with --fresh"

// WithStartOver returns a line with other words for StartOver.
func WithStartOver(line, words string) string { return strings.ReplaceAll(line, StartOver, words) }
