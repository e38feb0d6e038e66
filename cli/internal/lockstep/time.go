package lockstep

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/simnode/simnode/internal/reading/wallclock"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/sim"
)

// duration is a number of nanoseconds, or a text with a unit.
type duration sim.Duration

// UnmarshalJSON implements json.Unmarshaler.
func (d *duration) UnmarshalJSON(data []byte) (err error) {
	var text string
	if data[0] != '"' {
		if *(*int64)(d), err = strconv.ParseInt(string(data), 10, 64); err != nil {
			return fmt.Errorf("%.70s ns is out of range: a time is at most 292 years", data)
		}
	} else if err = json.Unmarshal(data, &text); err == nil {
		*(*sim.Duration)(d), err = sim.ParseDuration(text)
	}
	return err
}

// instant is a duration since the start, or a date or time of day as in a table of inputs.
type instant struct {
	elapsed duration
	// clock is set for a date or a time of day.
	clock string
}

// UnmarshalJSON implements json.Unmarshaler.
func (t *instant) UnmarshalJSON(data []byte) error {
	if data[0] == '"' && strings.Contains(string(data), ":") {
		return json.Unmarshal(data, &t.clock)
	}
	return t.elapsed.UnmarshalJSON(data)
}

// in returns the time in a run, or nil if t is.
func (t *instant) in(r run) (*sim.Time, error) {
	if t == nil {
		return nil, nil
	} else if t.clock == "" {
		return new(sim.Time(t.elapsed)), nil
	}
	start, _ := wallclock.ParseStart(r.describe().Start, r.describe().Offsets) // zero if there is none
	if date, ok := scenario.ParseTimestamp(t.clock, start); ok && start.IsZero() {
		return nil, fmt.Errorf("%.40q is a date, but the scenario has no start: add one, or pass a duration", t.clock)
	} else if ok {
		return new(sim.Time(date.Sub(start))), nil
	}
	d, assumed, err := scenario.ParseInputTime(t.clock, "", start)
	if assumed != "" {
		err = errors.New(assumed)
	}
	return new(sim.Time(d)), err
}

// seconds returns the float64 that is nearest to a time. Time.Seconds rounds a late time twice.
func seconds(t sim.Time) float64 {
	if t < 1<<53 {
		return t.Seconds()
	}
	return float64(t/1e9) + (t % 1e9).Seconds()
}
