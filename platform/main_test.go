package platform_test

import (
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
)

func TestMain(m *testing.M) {
	tier.CollectLess()
	tier.FewerCases()
	m.Run()
}
