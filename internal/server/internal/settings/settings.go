// Package settings reads a node's configuration file, and parses each kind of value that a user can
// set. An error names the flag, variable or line that the value came from. Package server lists the
// settings and builds a Config from them.
package settings

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/simnode/simnode/internal/base/label"
	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/textfile"
)

// Value is a setting's raw text and its source, such as "--role", "SIMNODE_ROLE" or "node.yaml:3".
type Value struct{ Text, From string }

// Wrap prefixes an error about the value with the value's source.
func (v Value) Wrap(err error) error { return fmt.Errorf("%s: %v", v.From, err) }

// Reader converts raw values, and collects all errors so that the user sees them together.
type Reader struct {
	// Values holds the settings that were given, by name.
	Values map[string]Value
	errs   []error
}

// Fail notes an error.
func (r *Reader) Fail(err error) { r.errs = append(r.errs, err) }

// Err returns all errors so far.
func (r *Reader) Err() error { return errors.Join(r.errs...) }

// read parses a setting. It returns def if the setting is not given or is invalid.
func read[T any](r *Reader, name string, def T, parse func(text string) (T, error)) T {
	v, ok := r.Values[name]
	if !ok {
		return def
	}
	x, err := parse(v.Text)
	if err != nil {
		r.Fail(v.Wrap(err))
		return def
	}
	return x
}

// Text reads a setting that may be any non-empty string.
func (r *Reader) Text(name, def string) string {
	return r.checked(name, def, func(string) error { return nil })
}

// checked reads a text that is not empty and passes check.
func (r *Reader) checked(name, def string, check func(text string) error) string {
	return read(r, name, def, func(text string) (string, error) {
		if text == "" {
			return "", errors.New("it is empty: set a value or omit it")
		}
		return text, check(text)
	})
}

// Choice reads a setting that must be one of words. The first word is the default.
func (r *Reader) Choice(name string, words ...string) string {
	return read(r, name, words[0], func(text string) (string, error) {
		if !slices.Contains(words, text) {
			return "", fmt.Errorf("%q: use one of %s", text, strings.Join(words, ", "))
		}
		return text, nil
	})
}

// Bool reads a switch, which is off by default.
func (r *Reader) Bool(name string) bool {
	return read(r, name, false, func(text string) (bool, error) {
		yes, err := strconv.ParseBool(text)
		if err != nil {
			return false, fmt.Errorf("%q: use true or false", text)
		}
		return yes, nil
	})
}

// Count reads a whole number from 1 to most.
func (r *Reader) Count(name string, def, most int) int {
	return read(r, name, def, func(text string) (int, error) {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > most {
			return 0, fmt.Errorf("%q: use a whole number from 1 to %d", text, most)
		}
		return n, nil
	})
}

// Duration reads a duration that may be 0.
func (r *Reader) Duration(name string, def time.Duration) time.Duration {
	return read(r, name, def, func(text string) (time.Duration, error) {
		d, err := sim.ParseDuration(textfile.PlainSpaces(text))
		if text != "0" && (err != nil || d < 0) {
			return 0, fmt.Errorf("%q is not a valid duration: use a value such as 30s", text)
		}
		return time.Duration(d), nil
	})
}

// Limit reads a positive duration. If the text equals word, such as "none", it returns unlimited.
func (r *Reader) Limit(name string, def time.Duration, word string, unlimited time.Duration) time.Duration {
	return read(r, name, def, func(text string) (time.Duration, error) {
		if text == word {
			return unlimited, nil
		}
		d, err := sim.ParseDuration(textfile.PlainSpaces(text))
		if err != nil || d <= 0 {
			return 0, fmt.Errorf("%q: use a positive duration such as 2m, or %s for no limit", text, word)
		}
		return time.Duration(d), nil
	})
}

// Capacity reads the speed of a worker. The default is 0, and the text "0" gives control.NoCapacity.
func (r *Reader) Capacity(name string) float64 {
	return read(r, name, 0, func(text string) (float64, error) {
		x, err := strconv.ParseFloat(text, 64)
		if err != nil || x < 0 || !control.ValidCapacity(x) {
			return 0, fmt.Errorf("%q: use a number from %v to %v, such as 0.5 for half as fast, or 0 to take no regions", text, control.MinCapacity, control.MaxCapacity)
		}
		return cmp.Or(x, control.NoCapacity), nil
	})
}

// Labels reads a list of labels, and returns them separated by commas, without spaces.
func (r *Reader) Labels(name string) string {
	return read(r, name, "", func(text string) (string, error) {
		labels := label.Split(text)
		for i := range labels {
			labels[i] = strings.TrimSpace(labels[i])
		}
		list := strings.Join(labels, ",")
		return list, label.CheckList(list)
	})
}
