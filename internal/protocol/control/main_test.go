package control

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestMain(m *testing.M) {
	tier.CollectLess()
	goleak.VerifyTestMain(m)
}
