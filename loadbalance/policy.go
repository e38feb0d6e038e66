package loadbalance

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/sim"
)

// Mode says when a run is balanced.
type Mode int

const (
	// Off never moves a border.
	Off Mode = iota
	// Auto moves borders when the expected gain exceeds the cost.
	Auto
	// Periodic moves borders on a schedule, regardless of the cost.
	Periodic
)

// Policy is the value of the --balance flag. The zero value is off.
type Policy struct {
	Mode Mode
	// Every is the simulated time between plans in mode Periodic. 0 means every cut.
	Every sim.Duration
	// By is the strategy that weighs regions and entities. nil means ByLoad.
	By Strategy
}

// ParsePolicy reads "auto", "off", "every=T" or "every=cut", optionally followed by ",by=load",
// ",by=entities" or ",by=interaction". The empty string is auto.
func ParsePolicy(text string) (Policy, error) {
	p, seen := Policy{Mode: Auto}, map[bool]bool{}
	if text == "" {
		return p, nil
	}
	for part := range strings.SplitSeq(text, ",") {
		key, value, _ := strings.Cut(part, "=")
		key, value = strings.ToLower(strings.TrimSpace(key)), strings.TrimSpace(value)
		if err := p.set(key, value); err != nil {
			return Policy{}, err
		}
		if seen[key == "by"] {
			return Policy{}, fmt.Errorf("%q conflicts with an earlier setting: specify one of auto, off or every=T, "+
				"and at most one by=", part)
		}
		seen[key == "by"] = true
	}
	return p, nil
}

func (p *Policy) set(key, value string) (err error) {
	switch word := strings.ToLower(value); {
	case key == "auto" && value == "":
		p.Mode = Auto
	case key == "off" && value == "":
		p.Mode = Off
	case key == "every" && word == "cut":
		p.Mode = Periodic
	case key == "every":
		if p.Every, err = sim.ParseDuration(value); err != nil || p.Every <= 0 {
			return fmt.Errorf("invalid interval %q: expected a positive simulated time with its unit, such as every=30s, or every=cut", value)
		}
		p.Mode = Periodic
	case key == "by":
		if p.By = (map[string]Strategy{"load": ByLoad{}, "entities": ByEntities{}, "interaction": byInteraction{}})[word]; p.By == nil {
			return fmt.Errorf("unknown strategy %q: expected by=load, by=entities or by=interaction", value)
		}
	default:
		return fmt.Errorf("unknown setting %q: expected auto, off or every=T, such as every=30s", strings.TrimSuffix(key+"="+value, "="))
	}
	return nil
}

// AtLeast returns the policy with an interval of at least the lookahead. A shorter one would stop
// the run at every event.
func (p Policy) AtLeast(lookahead sim.Duration) Policy {
	if p.Every > 0 {
		p.Every = max(p.Every, lookahead)
	}
	return p
}
