package node_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/sizing/choice"
	"github.com/simnode/simnode/lbts"
	"github.com/simnode/simnode/loadbalance"
	"github.com/simnode/simnode/node"
	"github.com/simnode/simnode/partition"
	"github.com/simnode/simnode/sim"
)

// TestRandomModelsEqualReference runs each random model in one region, and then in two random
// layouts, of which one speculates, and the second mostly resumes from a checkpoint of the first.
//
//simnode:race
func TestRandomModelsEqualReference(t *testing.T) { compareSeeds(t, 400, drawRecipe) }

// TestRandomModelsEqualReferenceWithLayers does the same with steps, grids, fields, totals and
// claims.
//
//simnode:race
func TestRandomModelsEqualReferenceWithLayers(t *testing.T) { compareSeeds(t, 150, drawLayeredRecipe) }

// TestRandomModelsEqualReferenceWithReach does the same with what a reachRecipe adds.
func TestRandomModelsEqualReferenceWithReach(t *testing.T) { compareSeeds(t, 200, drawReachRecipe) }

// TestRandomModelsEqualReferenceOnManyWorkers has enough regions for cuts to run in parallel.
//
//simnode:race
func TestRandomModelsEqualReferenceOnManyWorkers(t *testing.T) {
	t.Parallel()
	first, end := tier.CostlySeeds(24)
	for seed := first; seed < end; seed++ {
		p := []func(uint64) *recipe{drawRecipe, drawLayeredRecipe, drawReachRecipe}[seed%3](seed)
		if p.Limits.Lookahead == 0 {
			continue
		}
		x := &trial{t: t, recipe: p, rand: new(sim.NewRand(seed, 7)), met: map[string]int{}, got: &tape{}}
		x.sync = lbts.Conservative
		want := runReference(p.program(t))
		one := x.inOneProcess(1, &memoryStore{})
		x.rewind(nil)
		x.moreWorkers, x.sums = 63, true
		x.sync = []lbts.Sync{lbts.Conservative, lbts.Speculative}[seed%2]
		got := x.inOneProcess(70, &memoryStore{})
		if err := x.compare(got, one, &want); err != nil {
			t.Errorf("seed %d, %s: %v", seed, got.layout, err)
		}
	}
}

func compareSeeds(t *testing.T, all uint64, draw func(seed uint64) *recipe) {
	t.Parallel()
	first, end := tier.CostlySeeds(tier.Size(all/2, all))
	met, wrong := map[string]int{}, 0
	for seed := first; seed < end && wrong < 10; seed++ {
		if err := compareLayouts(t, draw(seed), met); err != nil {
			t.Errorf("seed %d (repeat with SIMNODE_SEEDS=%d-%d): %v", seed, seed, seed+1, err)
			wrong++
		}
	}
	t.Log(met)
	for _, what := range []string{"failures", "stops", "drops", "warnings", "migrations", "new maps", "resumes", "clusters", "clusters that went back", "undone events", "partial sums"} {
		// Watching models neither jump nor publish doubtful motions.
		isImpossible := what == "warnings" && draw(first).Watching != nil
		if met[what] == 0 && end-first >= 50 && !isImpossible {
			t.Errorf("the seeds must bring about %s", what)
		}
	}
	if met["paged layouts"] == 0 && end-first >= 50 && paging.Supported {
		t.Error("the seeds must bring about paged layouts")
	}
}

// trial is the state of one random model's comparison across layouts.
type trial struct {
	t      testing.TB
	recipe *recipe
	rand   *sim.Rand
	met    map[string]int
	// from is the checkpoint that the next layout starts from, or nil; shelf holds it.
	from  *memoryCheckpoint
	shelf *memoryStore
	// got is what the last layout observed.
	got *tape
	// sync is that of the next layout.
	sync lbts.Sync
	// freedom is that of the next layout.
	freedom choice.Freedom
	// paging is the file of the next layout, or nil.
	paging *paging.File
	// sums is set if the workers of the next layout sum values.
	sums bool
	// layouts counts the calls of next.
	layouts uint64
	// moreWorkers is added to the few workers of a layout in one process.
	moreWorkers int
}

// ending is the result of one layout: an outcome, or the message of a failure.
type ending struct {
	layout  string
	out     *node.Outcome
	failure string
}

func compareLayouts(t testing.TB, p *recipe, met map[string]int) error {
	want := runReference(p.program(t))
	x := &trial{t: t, recipe: p, rand: new(sim.NewRand(p.Seed, 7)), met: met, got: &tape{}}
	o := node.Options{Sink: x.got, Trace: true, ChainLimit: chainLimit, Spare: usedMemory(t, p.Seed)}
	out, err := node.Run(t.Context(), p.program(t), o)
	if err := sameFailure(err, want.failure); err != nil {
		return err
	}
	one := ending{layout: "one region", out: out}
	if err != nil {
		one = ending{layout: one.layout, failure: err.Error()}
	}
	x.count("failures", err != nil)
	x.count("stops", want.stopped)
	x.count("drops", want.dropped > 0)
	x.count("warnings", len(out.Warnings) > 0)
	met["events"] += int(want.events)
	for got, i := one, 0; ; i++ {
		if err := x.compare(got, one, &want); err != nil {
			return fmt.Errorf("%s: %w", got.layout, err)
		}
		if i == 2 {
			return nil
		}
		x.sync = []lbts.Sync{lbts.Conservative, lbts.Speculative}[(p.Seed+uint64(i))%2]
		x.drawSums()
		got = x.next()
	}
}

// usedMemory returns, for every other seed, the memory that another random model has left.
func usedMemory(t testing.TB, seed uint64) *node.SpareMemory {
	if seed%2 == 0 {
		return nil
	}
	o := node.Options{Sink: &tape{}, Trace: true, ChainLimit: chainLimit, Spare: new(node.SpareMemory)}
	_, _ = node.Run(t.Context(), drawRecipe(seed+1).program(t), o) // a run that fails leaves nothing
	return o.Spare
}

func (x *trial) count(what string, happened bool) {
	if happened {
		x.met[what]++
	}
}

func sameFailure(err error, want *node.Failure) error {
	if err == nil && want == nil {
		return nil
	}
	f, ok := errors.AsType[*node.Failure](err)
	if ok && want != nil && strings.Contains(f.Reason, want.Reason) &&
		f.Entity == want.Entity && f.Kind == want.Kind && f.Event == want.Event && f.Source == want.Source && f.Time == want.Time {
		return nil
	}
	return fmt.Errorf("one region ends with %v\nthe reference with %v", err, want)
}

// compare checks a layout's result against the reference. The wording of failures and warnings is
// checked against the run in one region.
func (x *trial) compare(got, one ending, want *refOutcome) error {
	if err := x.compareTapes(x.got.lines, want.tape.lines); err != nil {
		return fmt.Errorf("%w\nfailure: %q", err, got.failure)
	}
	if got.failure != one.failure {
		return fmt.Errorf("it fails with %q, one region with %q", got.failure, one.failure)
	}
	if got.failure != "" {
		return nil
	}
	const format = "digest %x, %d events, %d dropped, %d entities, end %v, stopped %t, warnings %q"
	o := got.out
	have := fmt.Sprintf(format, o.Digest, o.Events, o.Dropped, o.Entities, o.End, o.Stopped, o.Warnings)
	if right := fmt.Sprintf(format, want.digest, want.events, want.dropped, want.entities, want.end, want.stopped, one.out.Warnings); have != right {
		return fmt.Errorf("%s\nwant %s", have, right)
	}
	if have := finalPositions(x.t, o); !maps.Equal(have, want.positions) {
		return fmt.Errorf("final positions %v\nwant %v", have, want.positions)
	}
	x.met["undone events"] += int(o.Speculation.Undone)
	x.met["kept events"] += int(o.Speculation.Kept)
	x.count("migrations", o.Migrated > 0)
	x.count("new maps", o.Balanced.Moved > 0)
	return nil
}

// next runs the model in another layout, and picks the checkpoint for the one after that.
func (x *trial) next() (e ending) {
	regions := oneOf(x.rand, 1, 2, 3, 4, 6, 8, 16)
	if x.sync == lbts.Speculative {
		regions = max(regions, 2)
	}
	isWide := x.recipe.Layers.isLong() && x.rand.Bernoulli(0.8)
	if x.recipe.Limits.Lookahead == 0 {
		regions = 1
	}
	if x.recipe.Apart != 0 {
		x.recipe.Apart = x.rand.Uint64() | 1
	}
	x.freedom = choice.Freedom{Dealing: oneOf(x.rand, choice.NeverDeal, choice.DealInTurn), AlwaysPolls: x.rand.Bernoulli(0.3)}
	x.freedom.Windows = x.recipe.Seed % 4 * (x.recipe.Seed + x.layouts)
	x.drawPaging()
	taken, start := &memoryStore{}, "from the start"
	if x.count("resumes", x.from != nil); x.from != nil {
		start = fmt.Sprintf("resumed at %v", x.from.at)
	}
	x.rewind(x.from)
	switch {
	case isWide:
		e = x.onMembers(oneOf(x.rand, 5, 6, 8), oneOf(x.rand, 8, 16), taken)
	case x.rand.Bernoulli(0.5):
		e = x.inOneProcess(regions, taken)
	default:
		e = x.inCluster(regions, taken)
	}
	if x.from, x.shelf = nil, taken; len(taken.taken) > 0 && x.rand.Bernoulli(0.7) {
		x.from = oneOf(x.rand, taken.taken...)
	}
	x.count("paged layouts", x.paging.Usage().Peak > 0)
	x.paging.Collect() // the final states must survive this
	e.layout += fmt.Sprintf(", %v, %+v, paging %t, sums %t, %s", x.sync, x.freedom, x.paging != nil, x.sums, start)
	return e
}

// drawPaging lets a third of the layouts page, with even their smallest stores in the file. It has a
// stream of its own, so that a seed has the same layouts on every system.
func (x *trial) drawPaging() {
	x.layouts++
	x.paging = nil
	if r := sim.NewRand(x.recipe.Seed, sim.EntityID(100+x.layouts)); !paging.Supported || !r.Bernoulli(1.0/3) {
		return
	}
	var err error
	if x.paging, err = paging.OpenTrial(os.TempDir(), paging.Trial{All: true}); err != nil {
		x.t.Fatal(err)
	}
}

// rewind cuts the observations back to a checkpoint, or to the start.
func (x *trial) rewind(to *memoryCheckpoint) {
	lines := 0
	if to != nil {
		lines = to.lines
	}
	x.got = &tape{slices.Clone(x.got.lines[:lines])}
}

func (x *trial) inOneProcess(regions int, taken *memoryStore) ending {
	r := x.rand
	o := node.Options{Regions: regions, Sync: x.sync, Workers: 1 + int(r.IntN(3)) + x.moreWorkers, Sink: x.got, Trace: true, ChainLimit: chainLimit}
	if r.Bernoulli(0.4) {
		o.Balance = erraticPolicy(r.Uint64())
		o.Balance.Every *= sim.Duration(1 + r.IntN(10))
	}
	if x.from != nil {
		o.Restore = x.shelf.restore(x.from)
	}
	o.Checkpoints = &node.Checkpoints{
		Every: oneOf(r, 2*sim.Second, 3*sim.Second+1, sim.Second+r.ExpDuration(3*sim.Second)), Number: taken.next,
		Snapshot: func() ([]byte, error) { return []byte(strconv.Itoa(len(x.got.lines))), nil },
		Save: func(k *node.Capture, sink []byte) error {
			lines, _ := strconv.Atoi(string(sink))
			return taken.save(k, lines, k.Number()%4 == 3)
		},
	}
	if r.Bernoulli(0.7) {
		o.Checkpoints.Newest = func(read func(*node.Restore) error) error {
			if n := len(taken.taken); n > 0 {
				return read(taken.restore(taken.taken[n-1]))
			}
			return nil
		}
	}
	e := ending{layout: fmt.Sprintf("%d regions, %d workers, balanced %t", regions, o.Workers, o.Balance.Mode != loadbalance.Off)}
	p := x.recipe.programIn(x.t, x.paging)
	if p.Journal != nil {
		from := sim.Time(0)
		if o.Restore != nil {
			from = o.Restore.At
		}
		defer sendLive(p, from, sim.NewRand(r.Uint64(), 0))()
	}
	if o.Freedom = x.freedom; x.sums {
		o.Reducer = x.reducer(p)
	}
	out, err := node.RunPatient(x.t.Context(), p, o)
	if e.out = out; err != nil {
		e.failure = err.Error()
	}
	return e
}

// inCluster is onMembers for a random number of members.
func (x *trial) inCluster(regions int, taken *memoryStore) ending {
	members := min(regions, oneOf(x.rand, 1, 2, 3, 4, 6, 8))
	if x.sync == lbts.Speculative && x.rand.Bernoulli(0.5) {
		members = 1 // several never speculate
	}
	return x.onMembers(members, regions, taken)
}

// onMembers runs the model on a simulated cluster. After a long jump it rolls back, as a
// coordinator would.
func (x *trial) onMembers(members, regions int, taken *memoryStore) ending {
	balanced := x.rand.Bernoulli(0.4) && (x.recipe.Space.Kind != sim.NoSpace || regions > 1)
	e := ending{layout: fmt.Sprintf("%d members with %d regions each, balanced %t", members, regions/members, balanced)}
	x.count("clusters", true)
	for hop, from, on := 0.0, x.from, x.shelf; ; {
		c := &checkpointed{shelf: taken, got: x.got, odds: 0.15, spoils: 0.2}
		program := func() *sim.Program { return x.recipe.programIn(x.t, x.paging) }
		sheets := x.drawSheets(members * (regions / members))
		seed := x.rand.Uint64()
		speculates := x.sync == lbts.Speculative && members == 1 && regions > 1
		c.testCluster = newTestClusterWith(x.t, seed, members, regions/members, program, x.got, func(_ int, o *node.PartOptions) {
			if o.Freedom = x.freedom; x.sums {
				o.Adder = x.adder(members)
			}
			if o.Window = []int{-1, 1, 4, 64}[seed%4]; speculates {
				o.Window = -1
			}
			o.Checkpoints, o.ChainLimit, o.Hop, o.TurnEvents = true, chainLimit, hop, oneOf[uint64](x.rand, 1, 8, 100)
			if o.Sheets = sheets; from != nil {
				o.Restore = &node.RestoredFrom{At: from.at}
			}
		})
		c.sums = x.sums
		if speculates {
			c.speculative = []sim.Duration{sim.Second / 3, sim.Hour}[seed%2]
		}
		if from != nil {
			c.restore(on, from)
		}
		c.after = func(at sim.Time) {
			if err := node.CheckSharers(c.parts); err != nil {
				x.t.Fatalf("seed %d, %s, at %v: %v", x.recipe.Seed, e.layout, at, err)
			}
			c.cutEnded(at)
		}
		if balanced {
			c.before = c.remapAtRandom
		}
		if e.out = c.tryRun(); c.hop == 0 {
			x.count("clusters that told only sharers", c.parts[0].TellsSharers())
			if c.failure != nil {
				e.failure = c.failure.Text
			}
			return e
		}
		x.count("clusters that went back", hop == 0)
		if hop = c.hop; len(taken.taken) > 0 {
			from, on = taken.taken[len(taken.taken)-1], taken
		}
		x.rewind(from)
	}
}

// remapAtRandom gives some cuts a map that has nothing to do with the load.
func (c *testCluster) remapAtRandom() {
	if !c.rand.Bernoulli(0.7) && c.shape.Map != nil { // dealt entities have no map
		c.remap()
	}
}

// remap gives the next cut a random map.
func (c *testCluster) remap() {
	old := new(partition.Map)
	c.must(old.UnmarshalBinary(c.shape.Map))
	encoded, _ := c.randomMap(old).MarshalBinary()
	for _, p := range c.parts {
		c.must(p.Remap(encoded))
	}
}

// These models are too large for the reference engine and for the cache, so they exercise
// prefetching and the concurrent survey of regions at cuts.
func TestLargeRandomModelsHaveOneAnswer(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	done := map[sim.SpaceKind]bool{sim.NoSpace: true, sim.Plane: tier.IsReduced(), sim.Earth: tier.IsReduced()}
	for seed := range uint64(200) {
		p := tameRecipe(seed)
		l := &p.Limits
		if done[p.Space.Kind] || l.Speed < l.Range/2 || l.Lookahead != 100*sim.Millisecond || p.Placing != uniform || p.Kinds[0].Shy > 0 {
			continue
		}
		done[p.Space.Kind] = true
		p.Entities, l.Range, l.Hop, p.Kinds = 14_000, l.Range/50, 0, p.Kinds[:1]
		p.End = sim.Time(tier.Sizes(3*sim.Second, 3*sim.Second, 6*sim.Second))
		p.Kinds[0].Weights[spawn] /= 10
		want := mustRun(t, p.program(t), node.Options{})
		for _, regions := range []int{2, 16} {
			out := mustRun(t, p.program(t), node.Options{Regions: regions})
			if out.Digest != want.Digest || regions == 16 && out.Migrated == 0 {
				t.Errorf("seed %d, %d regions: digest %x, %d migrations; want digest %x and some migrations", seed, regions, out.Digest, out.Migrated, want.Digest)
			}
		}
	}
	if !done[sim.Plane] || !done[sim.Torus] || !done[sim.Earth] {
		t.Errorf("spaces tried: %v", done)
	}
}
