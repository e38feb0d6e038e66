//go:build !nocloud

package archive

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// escapeSequence matches a character in the form __0xHEX__, whose number has up to 31 bits.
var escapeSequence = regexp.MustCompile(`__0x[+-]?0*[0-7]?[[:xdigit:]]{1,7}__`)

// escape returns the object name for a key. It escapes the special bytes, the slash of "../", and
// anything that looks like an escape sequence. The result must match the name that gocloud.dev
// would choose, because existing archives use gocloud.dev's names.
func escape(key string, special func(byte) bool) (name string) {
	for i := len(key) - 1; i >= 0; i-- {
		name = key[i:i+1] + name
		mistakable := strings.HasPrefix(name, "__0x") &&
			strings.HasPrefix(name, cmp.Or(escapeSequence.FindString(name), "none"))
		if mistakable || special(key[i]) || strings.HasSuffix(key[:i+1], "../") {
			name = fmt.Sprintf("__%#x__", key[i]) + name[1:]
		}
	}
	return name
}

// unescape returns the key of an object's name.
func unescape(name string) string {
	return escapeSequence.ReplaceAllStringFunc(name, func(sequence string) string {
		r, _ := strconv.ParseInt(sequence[len("__0x"):len(sequence)-len("__")], 16, 32)
		return string(rune(r))
	})
}
