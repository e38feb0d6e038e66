package scenario

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestMain(m *testing.M) {
	tier.FewerCases()
	tier.CollectLess()
	goleak.VerifyTestMain(m)
}

// load is like Load, for scenario text that is not in a file.
func load(path string, data []byte, o Options) (*Scenario, error) {
	return loadFrom(diskSource{path}, path, data, o)
}
