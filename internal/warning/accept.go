package warning

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// AcceptKey is the key of a scenario that lists the warnings that its author has accepted. Each
// entry is a code, or "code: subject".
const AcceptKey = "accept_warnings"

// CodeOf returns the code of an entry of AcceptKey.
func CodeOf(entry string) string {
	code, _ := split(entry)
	return code
}

// isAccepted reports whether an entry names the warning. A subject also stands for what it
// contains, as shop does for shop.tills.
func (w Warning) isAccepted(entry string) bool {
	code, subject := split(entry)
	rest, found := strings.CutPrefix(w.Subject, subject)
	isWithin := found && (rest == "" || rest[0] == '.' || rest[0] == '[')
	return code == w.Code && (subject == "" || isWithin)
}

// Judge is Read, and also sets Accepted.
func Judge(line string, accept []string) Warning {
	w := Read(line)
	w.Accepted = slices.ContainsFunc(accept, w.isAccepted)
	return w
}

// Marks reports whether the warning marks the verdicts of a sweep.
func (w Warning) Marks() bool { return w.CanBias && !w.Accepted }

// AnyMarks reports whether one of the lines marks the verdicts of a sweep.
func AnyMarks(lines, accept []string) bool {
	return slices.ContainsFunc(lines, func(line string) bool { return Judge(line, accept).Marks() })
}

// Unaccepted returns the lines that are to be shown.
func Unaccepted(lines, accept []string) (shown []string) {
	for _, line := range lines {
		if !Judge(line, accept).Accepted {
			shown = append(shown, line)
		}
	}
	return shown
}

// Details returns all lines as data.
func Details(lines, accept []string) (details []Warning) {
	for _, line := range lines {
		details = append(details, Judge(line, accept))
	}
	return details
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

// Refusal says why --strict fails with these lines, and how to accept them and no others.
func Refusal(lines []string) string {
	var entries []string
	for _, line := range lines {
		w := Read(line)
		entry := w.Code
		if w.Subject != "" {
			entry = strconv.Quote(w.Code + ": " + w.Subject)
		}
		if !slices.Contains(entries, entry) {
			entries = append(entries, entry)
		}
	}
	return fmt.Sprintf("--strict allows no warnings: remove their causes, or accept them in the "+
		"scenario with %s: [%s]", AcceptKey, strings.Join(entries, ", "))
}
