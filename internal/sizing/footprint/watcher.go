package footprint

import (
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"sync"
	"time"

	"github.com/simnode/simnode/internal/base/bytesize"
	"github.com/simnode/simnode/internal/base/garbage"
	"github.com/simnode/simnode/internal/base/limits"
)

// This file holds the rule by which a process has run out of memory, whatever it runs.

const (
	// Memory is full once the free bytes are fewer than both the limit divided by lastShare and
	// mostLeft; see lastRoom. Garbage collection keeps a healthy process twice as far from its
	// limit.
	lastShare = 20
	mostLeft  = 1 << 30
	// A process counts as growing once it has grown by lastRoom divided by growthShare.
	growthShare = 5
	// A process that holds less than one part in ownShare of the used memory is not to blame.
	ownShare = 10
	// fastestGrowth is the assumed maximum growth of a process, in bytes per millisecond.
	fastestGrowth = 4 << 20
	// The time between two samples is fullPause while the memory is full, and otherwise lies between
	// minPause and maxPause.
	fullPause = 2 * time.Millisecond
	minPause  = 10 * time.Millisecond
	maxPause  = time.Second
	// patience is how long a Watcher expects other processes to give back memory that they have
	// taken. The actual wait is between one and two times patience.
	patience = 15 * time.Second
)

// Sample is a reading of the memory in bytes. Limit is 0 if nothing is known.
type Sample struct {
	// Used and Limit describe the cgroup or the machine. Cached files and paged states are not in
	// use, since the system can drop them.
	Used, Limit int64
	// Own is the part of Used that this process holds, and Live the part of Own that the last
	// collection of garbage has kept.
	Own, Live int64
}

// others returns the part of Used that this process does not hold.
func (s Sample) others() int64 { return max(s.Used-s.Own, 0) }

func (s Sample) lastRoom() int64 { return min(s.Limit/lastShare, mostLeft) }

// IsFull reports whether the memory would be nearly used up after growing by growth bytes, and this
// process holds a considerable share of it.
func (s Sample) IsFull(growth int64) bool {
	return s.Limit > 0 && s.Used+growth >= s.Limit-s.lastRoom() && s.IsOwn()
}

// IsOwn reports whether this process holds a considerable share of the used memory.
func (s Sample) IsOwn() bool { return s.Own >= s.Used/ownShare }

// hasGrownFrom reports whether the process has grown, and the system has not made room for that by
// shrinking something else.
func (s Sample) hasGrownFrom(before Sample) bool {
	step := s.lastRoom() / growthShare
	return s.Own >= before.Own+step && s.Used >= before.Used+step
}

// Pause returns the time until the next sample, which shrinks as the memory fills up.
func (s Sample) Pause() time.Duration {
	if s.Limit == 0 {
		return maxPause
	}
	if s.IsFull(0) {
		return fullPause
	}
	untilFull := time.Duration((s.Limit-s.Used)/fastestGrowth) * time.Millisecond
	return min(max(untilFull, minPause), maxPause)
}

// System is the memory of a process.
type System struct {
	Read func() Sample
	// Collect returns all garbage to the operating system.
	Collect func()
	// Kills counts the processes of the cgroup that were killed for lack of memory.
	Kills func() int64
	// Kin, unless nil, returns the bytes that the other processes of the same command hold.
	Kin func() int64
}

// ThisProcess returns the real System. It reads no file before the first sample.
func ThisProcess() *System {
	gauge := sync.OnceValue(limits.MemoryGauge)
	read := func() Sample {
		used, limit := gauge()()
		return Sample{Used: used, Limit: limit, Own: limits.Resident(os.Getpid()), Live: int64(garbage.LiveBytes())}
	}
	return &System{Read: read, Collect: debug.FreeOSMemory, Kills: limits.Kills, Kin: heldByKin}
}

// Watcher follows the memory during one run. It is not safe for concurrent use.
type Watcher struct {
	system *System
	// filled is the sample after the first collection that has left the memory full. It is zero
	// while the memory is not full.
	filled Sample
	// lasting tracks the least memory that other processes have held recently, which they are not
	// expected to give back.
	lasting recentLeast
}

// NewWatcher returns a watcher that has seen nothing yet.
func NewWatcher(system *System) *Watcher { return &Watcher{system: system} }

// Check is given each sample. It returns an error if the memory is full even without garbage, and
// the process is still growing. So a run that only just fits continues, and so does a run that
// would fit without what other commands have just taken. Advise adds the advice to the error.
func (w *Watcher) Check(s Sample) error {
	w.lasting.add(s.others(), time.Now())
	if s.IsFull(0) && s.hasGrownFrom(w.filled) {
		w.system.Collect()
		s = w.system.Read()
	}
	switch {
	case !s.IsFull(0):
		w.filled = Sample{}
	case w.filled == Sample{}:
		w.filled = s
	case s.hasGrownFrom(w.filled):
		return w.judge(s)
	}
	return nil
}

// judge returns the error for a process that has grown in a full memory, or nil if it may go on.
func (w *Watcher) judge(s Sample) error {
	strangers := s.others()
	if w.system.Kin != nil {
		strangers = max(strangers-w.system.Kin(), 0)
	}
	justTaken := max(strangers-w.lasting.least(), 0)
	// When nothing is left, the system kills the largest process, which then cannot say why.
	isAboutToBeKilled := s.Own > s.others() && s.Limit-s.Used < s.lastRoom()/growthShare
	if s.IsFull(-justTaken) || isAboutToBeKilled {
		return &lackError{sample: s, strangers: strangers}
	}
	w.filled = s
	return nil
}

// recentLeast finds the least value that was added in the current or the previous period. A period
// lasts for patience.
type recentLeast struct {
	current, previous int64
	// began is the start of the current period, or zero before the first value.
	began time.Time
}

func (r *recentLeast) add(value int64, now time.Time) {
	switch {
	case r.began.IsZero():
		*r = recentLeast{current: value, previous: value, began: now}
	case now.Sub(r.began) >= patience:
		*r = recentLeast{current: value, previous: r.current, began: now}
	default:
		r.current = min(r.current, value)
	}
}

func (r *recentLeast) least() int64 { return min(r.current, r.previous) }

// lackError is the error of a Watcher.
type lackError struct {
	sample Sample
	// strangers is the part of the used memory that other commands hold.
	strangers int64
}

func (e *lackError) Error() string {
	s := e.sample
	return fmt.Sprintf("%s of %s in use, and growing; simnode holds %s, and other processes hold %s",
		bytesize.MiB(s.Used), bytesize.MiB(s.Limit), bytesize.MiB(s.Used-e.strangers), bytesize.MiB(e.strangers))
}

// Advise appends a remedy to an error that wraps that of a Watcher. If other commands hold most of
// the memory, it advises to end those commands instead of giving the remedy.
func Advise(err error, remedy string) error {
	if e, ok := errors.AsType[*lackError](err); ok && e.strangers > e.sample.Used/2 {
		remedy = "end the other processes, or give the run memory of its own"
	}
	return fmt.Errorf("%w; %s", err, remedy)
}
