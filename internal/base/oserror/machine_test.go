package oserror

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestAMissingFileIsAFaultOfTheMachineOnlyWithoutATempDir(t *testing.T) {
	elsewhere, temp := t.TempDir(), filepath.Join(t.TempDir(), "temp")
	t.Setenv("TMPDIR", temp)
	t.Setenv("TMP", temp)
	_, inTemp := os.CreateTemp("", "rows")
	_, outside := os.Open(filepath.Join(elsewhere, "missing"))
	if !IsMachineFault(inTemp) || IsMachineFault(outside) {
		t.Errorf("want a fault of the machine for %v, and none for %v", inTemp, outside)
	}
	if err := os.Mkdir(temp, 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Open(filepath.Join(temp, "missing")); IsMachineFault(err) {
		t.Errorf("%v is blamed on the machine", err)
	}
}

func TestAPanicPassesOnOnlyThatTheMachineIsToBlame(t *testing.T) {
	report := errors.New("it panicked")
	for value, want := range map[any]bool{
		fmt.Errorf("%w: %w", io.EOF, syscall.EDQUOT): true,
		syscall.EDQUOT.Error():                       false,
		io.EOF:                                       false,
	} {
		err := FromPanic(value, report)
		if IsMachineFault(err) != want || errors.Is(err, io.EOF) || err.Error() != report.Error() {
			t.Errorf("%v: got %v, want a fault of the machine: %v", value, err, want)
		}
	}
}
