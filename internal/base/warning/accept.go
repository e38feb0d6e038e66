package warning

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/base/wording"
)

// AcceptKey is the key of a scenario that lists the warnings that its author has accepted.
const AcceptKey = "accept_warnings"

// onlyWord begins an entry that accepts a number of findings.
const onlyWord = "only "

// entry is an item of the list AcceptKey. It is written "code", "code: subject", or one of these
// after "only N".
type entry struct {
	code, subject string
	// most is the number after onlyWord, or 0.
	most int
}

func readEntry(text string) (e entry) {
	if counted, isCounted := strings.CutPrefix(strings.TrimSpace(text), onlyWord); isCounted {
		number, rest, _ := strings.Cut(counted, " ")
		if most, err := strconv.Atoi(number); err == nil && most > 0 {
			e.most, text = most, rest
		}
	}
	e.code, e.subject = split(text)
	return e
}

// CodeOf returns the code of an entry of AcceptKey.
func CodeOf(entry string) string { return readEntry(entry).code }

// accepts reports whether the entry accepts w, whose code and subject have count findings in
// all. Without a number, a subject also stands for what it contains, as shop does for shop.tills.
func (e entry) accepts(w Warning, count int) bool {
	if e.code != w.Code {
		return false
	}
	if e.most > 0 {
		return e.subject == w.Subject && count <= e.most
	}
	rest, found := strings.CutPrefix(w.Subject, e.subject)
	isWithin := found && (rest == "" || rest[0] == '.' || rest[0] == '[')
	return e.subject == "" || isWithin
}

// mark is the code and the subject of a warning.
type mark struct{ code, subject string }

func (w Warning) mark() mark { return mark{w.Code, w.Subject} }

// countMarks counts the findings that have each mark. One warning may stand for several, such as
// the cells of a column. A repeated warning counts once.
func countMarks(all []Warning) map[mark]int {
	counts := map[mark]int{}
	seen := map[Warning]bool{}
	for _, w := range all {
		if !seen[w] {
			counts[w.mark()] += wording.Findings(w.Text)
		}
		seen[w] = true
	}
	return counts
}

// Judge returns the warnings with Accepted set by the entries of AcceptKey. An entry may accept
// only so many warnings, so those of a run must be judged together.
func Judge(all []Warning, accept []string) (judged []Warning) {
	counts := countMarks(all)
	for _, w := range all {
		w.Accepted = slices.ContainsFunc(accept, func(text string) bool {
			return readEntry(text).accepts(w, counts[w.mark()])
		})
		judged = append(judged, w)
	}
	return judged
}

// Details is Judge for lines.
func Details(lines, accept []string) []Warning { return Judge(readAll(lines), accept) }

// Marks reports whether the warning marks the verdicts of a sweep.
func (w Warning) Marks() bool { return w.CanBias && !w.Accepted }

// AnyMarks reports whether one of the lines marks the verdicts of a sweep.
func AnyMarks(lines, accept []string) bool {
	return slices.ContainsFunc(Details(lines, accept), Warning.Marks)
}

// Unaccepted returns the lines that are to be shown.
func Unaccepted(lines, accept []string) (shown []string) {
	for i, w := range Details(lines, accept) {
		if !w.Accepted {
			shown = append(shown, lines[i])
		}
	}
	return shown
}

// Lines returns the lines of details, followed by the further lines that are neither empty nor
// among them.
func Lines(details []Warning, further []string) (lines []string) {
	for _, w := range details {
		lines = append(lines, w.String())
	}
	for _, line := range further {
		if line != "" && !slices.Contains(lines, line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// DescribeAccepted returns a line that counts the accepted warnings by code, or "".
func DescribeAccepted(details []Warning) string {
	var codes []string
	counts := map[string]int{}
	for _, w := range details {
		if !w.Accepted {
			continue
		}
		if counts[w.Code]++; counts[w.Code] == 1 {
			codes = append(codes, w.Code)
		}
	}
	for i, code := range codes {
		if counts[code] > 1 {
			codes[i] = fmt.Sprintf("%s (%d)", code, counts[code])
		}
	}
	return strings.Join(codes, ", ")
}

// Entries returns the list that accepts these lines, and no further ones.
func Entries(lines []string) (entries []string) {
	all := readAll(lines)
	counts := countMarks(all)
	for _, w := range all {
		text := fmt.Sprintf("%s%d %s", onlyWord, counts[w.mark()], w.Code)
		if w.Subject != "" {
			text += ": " + w.Subject
		}
		if !slices.Contains(entries, text) {
			entries = append(entries, text)
		}
	}
	return entries
}

// Refusal says why --strict fails with these lines, and how to accept them.
func Refusal(lines []string) string {
	var quoted []string
	for _, text := range Entries(lines) {
		quoted = append(quoted, strconv.Quote(text))
	}
	return fmt.Sprintf("--strict allows no warnings: remove their causes, or add them to the "+
		"scenario's %s: [%s]", AcceptKey, strings.Join(quoted, ", "))
}
