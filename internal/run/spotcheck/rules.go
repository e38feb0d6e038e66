package spotcheck

import "github.com/simnode/simnode/internal/compat/ruleset"

// Evidence returns what the sample tells about the rule version of its run. s may be nil.
func Evidence(s *Sample) ruleset.Evidence {
	switch {
	case s == nil:
		return ruleset.Evidence{}
	case s.Model != "":
		return ruleset.Evidence{Named: s.Rules, Clue: ruleset.Marked}
	}
	return ruleset.Evidence{Named: s.Rules, Clue: ruleset.Unmarked}
}

// RuleVersion returns the rule version that the sample's run follows, or 0 if s is nil.
func (s *Sample) RuleVersion() ruleset.Version { return ruleset.Decide(Evidence(s)) }
