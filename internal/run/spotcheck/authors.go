package spotcheck

import "slices"

// IsBy reports whether only builds with the given hashes have computed the run.
func (s *Sample) IsBy(hashes []string) bool {
	return !slices.ContainsFunc(s.Builds(), func(b Build) bool { return !slices.Contains(hashes, b.Hash) })
}
