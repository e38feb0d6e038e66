//go:build !amd64.v3 && !purego

package spatial

import (
	"testing"

	"golang.org/x/sys/cpu"
)

func TestFastTrigIsUsed(t *testing.T) {
	if cpu.X86.HasAVX2 && !hasFastTrig() {
		t.Error("trig_amd64.s and package math differ, so that the earth is right but slow: follow what math does")
	}
}
