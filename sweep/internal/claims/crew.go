package claims

import (
	"context"
	cryptorand "crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"
)

// lastWrites is how long the store may delay a part that stops. What it leaves behind only costs the
// others a wait.
const lastWrites = 5 * time.Second

// ErrDeposed tells a leader that it was taken for lost, and that another part leads.
var ErrDeposed = errors.New("another part leads the sweep")

// Options describe a part.
type Options struct {
	Store Store
	// Crew is the same for the parts whose rows are interchangeable. It has letters and digits.
	Crew string
	// Index and Of are the I and N of the part; Of is 0 if it is unknown. Job stands for the
	// scheduler's job. A part takes an earlier one with the same three for dead.
	Index, Of int
	Job       string
	// Machine is the same for the parts that would be lost together.
	Machine   string
	Workers   int
	LostAfter time.Duration
	// Member goes into the heartbeat, along with what Runs returns at each beat.
	Member Member
	Runs   func() int
	// Again makes the part begin anew if the crew has ended before it joins.
	Again bool
	// Retries reports whether to go on after an error. failingFor is 0 while runs are in progress.
	Retries func(err error, failingFor time.Duration) bool
	Notify  func(string)
	// OnStranger is called whenever a process that is not of the crew is seen to work in the store.
	OnStranger func(context.Context) error
	// OnWaiting is told whether the part has been without work for a while.
	OnWaiting func(bool)
}

// Worker computes runs, and stores their rows.
type Worker interface {
	// Prepare is called before the first batch of a round, and again after runs have been freed that
	// may have checkpoints.
	Prepare(ctx context.Context, r Round, hasFreed bool) error
	// Run computes runs in order, and returns how many have a row that counts. Up to Options.Workers
	// calls are in progress at once.
	Run(ctx context.Context, runs Span) (done int, _ error)
	// Publish makes all rows so far visible to the leader. isLast is set if no call of Run is in
	// progress, and none is expected.
	Publish(ctx context.Context, isLast bool) error
}

// Outcome says why a part has stopped following.
type Outcome int

const (
	working Outcome = iota
	// Leads means that the part must now find the missing runs, and then call Lead or End.
	Leads
	// Leaves means that the part is not needed: all runs are claimed, and others stand by.
	Leaves
	// Ended means that another part has written the results.
	Ended
	roundIsOver
)

// Crew is one part's membership of a crew. Its methods are for one goroutine, except Progress.
type Crew struct {
	Options
	// name is that of the part's heartbeat, and of the holder in its claims.
	name    string
	joined  time.Time
	endBeat func(context.Context, bool)

	board  board
	pulses map[string]pulse
	// looked is the time of the last listing.
	looked time.Time
	// line is the present round, or nil.
	line *line
	// abandoned is the file of a round that does not count.
	abandoned string

	isLeader bool
	// led is the id of the round that this part has published last.
	led string
	// standby is the claim by which this part stands by, or "".
	standby   string
	unsettled []settlement
	// spent has the claims whose runs this part has marked, with the time of that.
	spent     map[string]time.Time
	hasWorked bool
	// losses counts the claims that others have been first to make, since the last success.
	losses int
	// slowness is how many times as long as others it has taken for its latest runs, or 0.
	slowness float64
	// preparedFreed and overdueFreed are the sizes of the .freed file that prepare and freeOverdue have
	// last seen.
	preparedFreed, overdueFreed int64
	// idleSince is when the part has last claimed or settled, or seen a new round.
	idleSince time.Time
	// searched is when it has last searched for orphans.
	searched time.Time
	// overdueAfter is the time before which it takes no batch for overdue.
	overdueAfter time.Time
	isWaiting    bool

	mu sync.Mutex
	// The other fields are for Progress.
	hand          *hand
	marked, total int
	isLast        bool
}

// Join starts the heartbeat of a part. Unless it fails, the caller must call Leave.
func Join(ctx context.Context, o Options) (*Crew, error) {
	c := &Crew{Options: o, joined: time.Now(), idleSince: time.Now()}
	c.spent = map[string]time.Time{}
	c.name = fmt.Sprintf("%s-%dof%d-%s", o.Crew, o.Index, o.Of, o.Job)
	if err := c.look(ctx); err != nil {
		return nil, err
	}
	if err := c.clearRemains(ctx); err != nil {
		return nil, err
	}
	beat := NewHeartbeat(o.Store, c.name, o.Member)
	if err := beat.Beat(ctx, 0); err != nil {
		return nil, err
	}
	c.endBeat = beat.Keep(ctx, o.Runs, o.Notify)
	return c, nil
}

// partIn returns the I/N in the name of a member.
func partIn(member string) string {
	_, rest, _ := strings.Cut(member, "-")
	part, _, _ := strings.Cut(rest, "-")
	return strings.Replace(strings.TrimSuffix(part, "of0"), "of", "/", 1)
}

// clearRemains deals with what earlier processes have left. A round on which nobody works does not
// count, since the ledger may have changed meanwhile.
func (c *Crew) clearRemains(ctx context.Context) error {
	if c.isListed(c.name + BeatSuffix) {
		names, err := c.orphans(ctx, nil, nil)
		if err == nil {
			err = c.free(ctx, names)
		}
		if err != nil {
			return err
		}
	}
	if c.line != nil && len(c.board.claims) == 0 && !c.isListed(c.leadFile()) {
		c.abandoned = c.file(c.line.id, roundSuffix)
		c.line = nil
	}
	if c.Again && c.hasEnded() {
		return c.remove(ctx, c.Crew+EndedSuffix)
	}
	return nil
}

func (c *Crew) hasEnded() bool { return c.isListed(c.Crew + EndedSuffix) }

// Follow computes batches of the rounds that another part publishes.
func (c *Crew) Follow(ctx context.Context, w Worker) (Outcome, error) {
	c.isLeader = false
	return c.work(ctx, w)
}

// Lead publishes a round, and computes batches of it until all its runs are marked.
func (c *Crew) Lead(ctx context.Context, r Round, w Worker) error {
	r.Parts = max(c.Of, c.Size())
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	c.led = strings.ToLower(cryptorand.Text()[:10])
	if err := c.persist(ctx, func() error { return c.publish(ctx, text) }); err != nil {
		return err
	}
	c.line = newLine(c.led, r)
	c.idleSince = time.Now()
	_, err = c.work(ctx, w)
	return err
}

// publish replaces the last round, if this part still leads.
func (c *Crew) publish(ctx context.Context, round []byte) error {
	claim, err := c.Store.Get(ctx, c.leadFile())
	if err != nil {
		return err
	}
	if holderOf(claim) != c.name {
		c.isLeader = false
		return ErrDeposed
	}
	if err := c.remove(ctx, c.listed("", roundSuffix)...); err != nil {
		return err
	}
	if err := c.Store.Put(ctx, c.file(c.led, roundSuffix), round); err != nil {
		return err
	}
	isOfRole := func(name string) bool {
		return name == c.leadFile() || strings.HasPrefix(name, c.file(standbyPrefix, ""))
	}
	return c.remove(ctx, append(slices.DeleteFunc(c.listed("", claimSuffix), isOfRole), c.listed("", ranSuffix)...)...)
}

// End tells all parts that the results are written, and removes all other files.
func (c *Crew) End(ctx context.Context) error {
	ended := c.Crew + EndedSuffix
	if err := c.persist(ctx, func() error { return c.Store.Put(ctx, ended, nil) }); err != nil {
		return err
	}
	if sizes, err := c.Store.List(ctx); err == nil { // What stays does no harm.
		_ = c.remove(ctx, slices.DeleteFunc(slices.Collect(maps.Keys(sizes)), func(name string) bool {
			return name == ended || strings.HasSuffix(name, ".tmp") // which a part is writing
		})...)
	}
	c.isLeader = false
	return nil
}

// Leave gives up the part's claims. If that fails, its heartbeat stays and goes silent, like that of
// a lost part.
func (c *Crew) Leave(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastWrites)
	defer cancel()
	var names []string
	if c.isLeader {
		names = append(names, c.leadFile())
	}
	if c.standby != "" {
		names = append(names, c.standby)
	}
	c.endBeat(ctx, len(c.unsettled) == 0 && c.remove(ctx, names...) == nil)
}

// Progress returns how many runs the sweep has, and how many the present round lacks, as far as this
// part knows. Both are 0 before it has seen a round. isLast is Round.IsLast.
func (c *Crew) Progress() (done, left int, isLast bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	done = c.marked
	if c.hand != nil {
		done = min(done+c.hand.unmarked(), c.total)
	}
	return done, c.total - done, c.isLast
}

func (c *Crew) noteProgress(h *hand) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.hand = h
	if l := c.line; l != nil {
		c.marked, c.total = l.Before+l.ran.size(), l.Before+l.length()
		c.isLast = l.IsLast
	}
}
