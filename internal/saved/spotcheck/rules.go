package spotcheck

import "github.com/simnode/simnode/internal/base/ruleset"

// RuleVersion returns the rule version that the sample's run began with, or 0 if s is nil.
func (s *Sample) RuleVersion() ruleset.Version {
	if s == nil {
		return 0
	}
	return ruleset.OfStored(s.Rules, s.Model != "")
}
