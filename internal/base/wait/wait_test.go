package wait

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

const second = time.Second

// lasting returns a context that is done after d.
func lasting(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func TestAWaitEndsWithWhateverComesFirst(t *testing.T) {
	const never = time.Hour
	for _, c := range []struct {
		ctx, limit, work, want time.Duration
		done                   bool
	}{
		{3 * second, 2 * second, second, second, true},
		{3 * second, second, 2 * second, second, false},
		{second, 3 * second, 2 * second, second, false},
		{2 * second, never, second, second, true},
		{second, never, 2 * second, second, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			ctx := lasting(t, c.ctx)
			work := Go(func() { time.Sleep(c.work) })
			var done bool
			if c.limit == never {
				done = For(ctx, work)
			} else {
				done = Within(ctx, c.limit, work)
			}
			if took := time.Since(began); done != c.done || IsClosed(work) != c.done || took != c.want {
				t.Errorf("%+v: got done = %t after %v, want %t after %v",
					c, done, took, c.done, c.want)
			}
			<-work
		})
	}
}

func TestSleepAndPollEndWithTheirContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		ctx := lasting(t, 6*second)
		if err := Sleep(ctx, second); err != nil {
			t.Error(err)
		}
		var rounds []time.Duration
		for range 2 { // the second time, ctx is done
			for range Poll(ctx, 2*second) {
				rounds = append(rounds, time.Since(began)/second)
			}
		}
		if err := Sleep(ctx, second); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != 6*second {
			t.Errorf("got error %v after %v, want an exceeded deadline after 6s",
				err, time.Since(began))
		}
		if want := []time.Duration{1, 3, 5, 6}; !slices.Equal(rounds, want) {
			t.Errorf("rounds at %d, want %d", rounds, want)
		}
	})
}

//simnode:race
func TestALoopKeepsItsSchedule(t *testing.T) {
	for name, c := range map[string]struct {
		schedule Schedule
		// fails has an x for each attempt that fails. Times are in seconds.
		fails       string
		wakes, want []int
	}{
		"only when woken":   {Schedule{}, "xx.", []int{1, 5, 7}, []int{1, 5, 7}},
		"periodic":          {Schedule{Period: 9 * second}, "x..", nil, []int{9, 18, 27}},
		"back-off restarts": {Schedule{Backoff: second, MaxBackoff: 3 * second}, "xxxx.x.", []int{1, 20}, []int{1, 2, 4, 7, 10, 20, 21}},
		"a wake cuts short": {Schedule{Backoff: 4 * second, MaxBackoff: time.Minute}, "xx.", []int{1, 2}, []int{1, 2, 10}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var got []int
			var last error
			began := time.Now()
			l := Start(c.schedule, func(previous error) error {
				if previous != last {
					t.Errorf("%s: the previous error is %v, want %v", name, previous, last)
				}
				last = nil
				if len(got) < len(c.fails) && c.fails[len(got)] == 'x' {
					last = errors.New("unreachable")
				}
				got = append(got, int(time.Since(began)/second))
				return last
			})
			for _, at := range c.wakes {
				time.AfterFunc(time.Duration(at)*second, l.Wake)
			}
			time.Sleep(30 * second)
			<-l.Stop()
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: attempts at %v, want %v", name, got, c.want)
			}
		})
	}
}

// A failed attempt and a tick that is due add no attempt after Stop.
//
//simnode:race
func TestAStoppedLoopMakesOnlyTheAttemptThatWasAskedFor(t *testing.T) {
	for wakes, want := range []int{1, 2, 2} {
		for range 20 { // select chooses at random
			synctest.Test(t, func(t *testing.T) {
				attempts := 0
				l := Start(Schedule{Period: second, Backoff: second, MaxBackoff: second}, func(error) error {
					attempts++
					time.Sleep(5 * second)
					return errors.New("unreachable")
				})
				time.Sleep(2 * second)
				for range wakes {
					l.Wake()
				}
				<-l.Stop()
				if attempts != want {
					t.Errorf("%d attempts after %d wakes, want %d", attempts, wakes, want)
				}
			})
		}
	}
}
