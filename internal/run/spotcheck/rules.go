package spotcheck

import "github.com/simnode/simnode/internal/compat/ruleset"

// RuleVersion returns the rule version that the sample's run follows, or 0 if s is nil.
func (s *Sample) RuleVersion() ruleset.Version {
	switch {
	case s == nil:
		return 0
	case s.Rules != 0:
		return s.Rules
	case s.Model != "": // Release 5e4d374 was the first to name the model.
		return ruleset.RoadNetworks
	}
	return ruleset.Original
}
