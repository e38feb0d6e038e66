package command

import (
	"io"
	"testing"
	"testing/synctest"
	"time"
)

//simnode:race
func TestParentStopsWithAByteAndEndsWithThePipe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pipe, parent := io.Pipe()
		stopped, ended := make(chan bool, 2), make(chan bool, 1)
		go func() {
			followParent(pipe, func() { stopped <- true })
			ended <- true
		}()
		expect := func(after time.Duration, stops, ends int) {
			t.Helper()
			time.Sleep(after)
			synctest.Wait()
			if len(stopped) != stops || len(ended) != ends {
				t.Fatalf("%d stops and %d ends, want %d and %d", len(stopped), len(ended), stops, ends)
			}
		}
		expect(time.Hour, 0, 0)
		_, _ = parent.Write([]byte{0})
		expect(time.Hour, 1, 0) // a living parent allows any time for the final checkpoint
		_ = parent.Close()
		expect(orphanGrace-1, 2, 0)
		expect(1, 2, 1)
	})
}
