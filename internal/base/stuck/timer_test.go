package stuck

import (
	"slices"
	"testing"
	"time"
)

func TestSlowCallsGetWarningsButNoDeadline(t *testing.T) {
	for isHandler, want := range map[bool][]float64{true: {10, 20, 40, 80}, false: {60, 120}} {
		var timer Timer
		var warned []float64
		for age := PollEvery; age < 150*time.Second; age += PollEvery {
			if timer.Note(Call{What: "f", Age: age, IsHandler: isHandler}, false) {
				warned = append(warned, age.Seconds())
			}
			if timer.Overdue(time.Nanosecond) {
				t.Fatalf("overdue at %v without a stop", age)
			}
		}
		if !slices.Equal(warned, want) {
			t.Errorf("warnings at %v s, want %v", warned, want)
		}
		if timer.Note(Call{}, false) || timer.Warning != "" {
			t.Errorf("after the return: got warning %q, want none", timer.Warning)
		}
	}
}

func TestGracePeriodStartsWithTheStopAndWithEachCall(t *testing.T) {
	const grace = 4 * PollEvery
	var old, successive Timer
	for poll := range time.Duration(20) {
		old.Note(Call{What: "f", Age: time.Hour + poll*PollEvery}, true)
		if got := old.Overdue(grace); got != (poll >= 4) {
			t.Errorf("poll %d: overdue is %v, want %v", poll, got, poll >= 4)
		}
		successive.Note(Call{What: "f", Age: (poll%3 + 1) * PollEvery}, true)
		if successive.Overdue(grace) {
			t.Errorf("poll %d: calls that return are overdue", poll)
		}
	}
}
