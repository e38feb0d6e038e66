package models_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/sweep"
)

func TestMain(m *testing.M) {
	sweep.Init(models.All())
	tier.CollectLess()
	goleak.VerifyTestMain(m)
}
