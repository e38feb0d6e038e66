package session

import (
	"testing"

	"go.uber.org/goleak"
)

// This program cannot serve as a node. Tests that start nodes belong in e2e.
func TestMain(m *testing.M) {
	Init()
	goleak.VerifyTestMain(m)
}
