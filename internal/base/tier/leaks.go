package tier

import (
	"testing"
	"time"

	"go.uber.org/goleak"
)

// WithNodes wraps the tests of a package that starts nodes, for goleak.VerifyTestMain. A memberlist
// probe that is in progress at shutdown takes seconds to end, which is longer than goleak waits.
type WithNodes struct{ *testing.M }

// Run runs the tests, and then waits a while for their goroutines.
func (m WithNodes) Run() int {
	code := m.M.Run()
	for end := time.Now().Add(10 * time.Second); time.Now().Before(end); {
		if goleak.Find() == nil {
			break
		}
	}
	return code
}
