// Package e2e tests sim with models that run on the engine. As tests of sim itself, they would
// have go test compile the engine a second time.
package e2e

import (
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
