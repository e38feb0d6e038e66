package spotcheck

import (
	"cmp"
	"runtime"
	"strings"

	"github.com/simnode/simnode/internal/program/arithmetic"
	"github.com/simnode/simnode/sim"
)

// architecture returns the architecture at the end of s.Program, or "".
func (s *Sample) architecture() string {
	platform := s.Program[strings.LastIndex(s.Program, " ")+1:]
	_, architecture, _ := strings.Cut(platform, "/")
	return architecture
}

// hasOldRounding reports whether the sample was taken on this architecture, before its rounding was
// corrected.
func (s *Sample) hasOldRounding() bool {
	return arithmetic.IsOld(s.Arithmetic) && s.architecture() == runtime.GOARCH
}

// inheritArithmetic copies the run's arithmetic label from the earlier sample was to s. It returns
// an error if this program may not continue a run with that label.
func (s *Sample) inheritArithmetic(was *Sample, m sim.Model) error {
	s.Arithmetic = cmp.Or(was.Arithmetic, was.architecture(), s.Arithmetic)
	return arithmetic.Check(m, s.Arithmetic)
}
