package sim

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestMain(m *testing.M) {
	tier.FewerCases()
	goleak.VerifyTestMain(m)
}
