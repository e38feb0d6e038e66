package archive

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/simnode/simnode/checkpoint"
)

func TestMain(m *testing.M) {
	checkpoint.Probing()
	goleak.VerifyTestMain(m)
}
