// Package moduletest holds the tests of the module as a whole: its layers, its conventions and its
// manual.
package moduletest

import (
	"log"
	"os"
	"testing"
)

// TestMain lets all tests name files by their paths in the repository.
func TestMain(m *testing.M) {
	if err := os.Chdir("../../.."); err != nil {
		log.Fatal(err)
	}
	m.Run()
}
