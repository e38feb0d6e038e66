package report

import (
	"strings"
	"unicode"

	"github.com/simnode/simnode/picture"
)

// maxLabel is the number of characters up to which a plot shows a text whole. It bounds the size of
// a page.
const maxLabel = 500

// textWidth estimates the width of a text in pixels. It rounds up the widths of Helvetica and adds
// 15 %, because the reader's typeface may be wider.
func textWidth(text string) float64 {
	hundredths := 0
	for _, r := range text {
		hundredths += characterWidth(r)
	}
	return float64(hundredths*picture.TextSize*115) / 1e4
}

// characterWidth is in hundredths of the text's size.
func characterWidth(r rune) int {
	const greek, armenian = '\u0370', '\u0530' // Greek and Cyrillic lie between these
	switch r {
	case ' ', '\'', ',', '.', 'I', 'i', 'j', 'l', '|':
		return 28
	case '!', '/', ':', ';', '[', '\\', ']', 'f', 't':
		return 34
	case '"', '(', ')', '*', '-', '`', 'r', '{', '}':
		return 39
	case '#', '&', '+', '<', '=', '>', 'w', '~':
		return 78
	case '%', '@', 'M', 'W', 'm', 'Æ', 'æ', 'Œ', 'œ':
		return 102
	}
	switch {
	case r > unicode.MaxASCII && unicode.Is(unicode.Mn, r):
		return 0
	case r >= armenian, r >= greek && unicode.IsUpper(r):
		return 102
	case r >= greek, unicode.IsUpper(r):
		return 78
	}
	return 56
}

// widest returns the width of the widest of some texts.
func widest(texts []string) (width float64) {
	for _, text := range texts {
		width = max(width, textWidth(text))
	}
	return width
}

// words returns the printable words of a text.
func words(text string) []string {
	return strings.Fields(Shorten(strings.Join(strings.Fields(clip(text)), " "), maxLabel))
}

// wrap breaks a text into lines of at most room pixels. It breaks a word only if that is too wide
// for a line of its own.
func wrap(text string, room float64) (lines []string) {
	for _, word := range words(text) {
		if last := len(lines) - 1; last >= 0 && textWidth(lines[last]+" "+word) <= room {
			lines[last] += " " + word
			continue
		}
		for word != "" {
			n := fittingStart(word, room)
			lines, word = append(lines, word[:n]), word[n:]
		}
	}
	return lines
}

// fittingStart returns how many bytes of a word go on a line: all, or else those up to the last
// punctuation that fits, or else as many characters as fit, and at least one.
func fittingStart(word string, room float64) int {
	if textWidth(word) <= room {
		return len(word)
	}
	fitting := 0
	for i, r := range word {
		if i == 0 || unicode.IsMark(r) { // a mark stays with its letter
			continue
		}
		if fitting > 0 && textWidth(word[:i]) > room {
			break
		}
		fitting = i
	}
	if fitting == 0 {
		return len(word)
	}
	if i := strings.LastIndexAny(word[:fitting], "._-/,"); i > 0 {
		return i + 1
	}
	return fitting
}

// wrapTitle is like wrap, but gives a closing "(unit)" a line of its own if that adds no line.
func wrapTitle(title string, room float64) []string {
	lines := wrap(title, room)
	if i := strings.LastIndex(title, " ("); i > 0 && len(lines) > 1 {
		if apart := append(wrap(title[:i], room), wrap(title[i:], room)...); len(apart) == len(lines) {
			return apart
		}
	}
	return lines
}
