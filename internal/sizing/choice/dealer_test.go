package choice

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/simnode/simnode/sim"
)

// dealtLoad is what all regions do between two reviews.
type dealtLoad struct {
	// events holds those of each region.
	events                         []uint64
	publications, sends, published uint64
	// cuts is the time that it takes, in cuts of borders.
	cuts int64
}

// lookingLoad is like air traffic, and long enough to be judged.
func lookingLoad() dealtLoad {
	return dealtLoad{events: []uint64{50_000, 50_000}, publications: 100, published: 1000, cuts: 10}
}

// dealtRun keeps the growing counts of a run.
type dealtRun struct {
	*Dealer
	now    sim.Time
	counts []Activity
}

// newDealtRun returns a run whose dealer has seen the first cut.
func newDealtRun(d Dealer, regions int) *dealtRun {
	d.Dealing, d.CutEvery = DealByCounts, sim.Second
	r := &dealtRun{Dealer: &d, counts: make([]Activity, regions)}
	r.Review(0, slices.Clone(r.counts))
	return r
}

func (r *dealtRun) after(l dealtLoad) Deal {
	for i, events := range l.events {
		r.counts[i].Events += events
	}
	first, last := &r.counts[0], &r.counts[len(r.counts)-1]
	first.Publications += l.publications
	last.Sends += l.sends
	first.Published = l.published / 2
	last.Published = l.published - l.published/2
	r.now = r.now.Add(sim.Second.Mul(l.cuts))
	return r.Review(r.now, slices.Clone(r.counts))
}

// until repeats a load until there is a verdict, and returns that and the number of repetitions.
func (r *dealtRun) until(l dealtLoad) (deal Deal, reviews int) {
	for deal == KeepPlaces && reviews < 1000 {
		deal = r.after(l)
		reviews++
	}
	return deal, reviews
}

func evenly(regions int, events uint64) []uint64 { return slices.Repeat([]uint64{events}, regions) }

func TestEntitiesAreDealtOutIfCopiesCostLessThanBorders(t *testing.T) {
	crowd := func(regions int, published uint64) func(*Dealer, *dealtLoad) {
		return func(d *Dealer, l *dealtLoad) {
			d.Workers, l.events, l.published = regions, evenly(regions, 1e6), published
			l.events[0] *= 5
		}
	}
	for _, c := range []struct {
		name   string
		change func(*Dealer, *dealtLoad)
		want   Deal
	}{
		{"they look often and publish seldom", func(*Dealer, *dealtLoad) {}, DealOut},
		{"they publish often", func(_ *Dealer, l *dealtLoad) { l.publications = 20_000 }, KeepPlaces},
		{"they send often", func(_ *Dealer, l *dealtLoad) { l.sends = 50_000 }, KeepPlaces},
		{"cuts are rare", func(_ *Dealer, l *dealtLoad) { l.publications, l.cuts = 1000, 1 }, KeepPlaces},
		{"cuts are rare, but borders uneven", func(_ *Dealer, l *dealtLoad) {
			l.publications, l.cuts, l.events = 1000, 1, []uint64{30_000, 70_000}
		}, DealOut},
		{"cuts are few", func(_ *Dealer, l *dealtLoad) { l.publications, l.cuts = 1000, 3 }, KeepPlaces},
		{"cuts are few, but among nodes", func(d *Dealer, l *dealtLoad) { l.publications, l.cuts, d.Nodes = 1000, 3, 2 }, DealOut},
		{"borders are worse, but copies costly too", func(_ *Dealer, l *dealtLoad) {
			l.publications, l.events = 10_000, []uint64{100_000, 0}
		}, KeepPlaces},
		{"many regions would need copies", func(_ *Dealer, l *dealtLoad) { l.events = evenly(16, 10_000) }, KeepPlaces},
		{"many regions can become few", func(d *Dealer, l *dealtLoad) { l.events, d.Movable = evenly(16, 10_000), true }, DealOut},
		{"as many as fit a cache", crowd(2, mostDealt), DealOut},
		{"more than fit a cache", crowd(2, mostDealt+1), KeepPlaces},
		{"as many copies as fit the memory", crowd(50, mostDealtCopies/50), DealOut},
		{"more copies than fit the memory", crowd(50, mostDealtCopies/50+1), KeepPlaces},
	} {
		d, l := Dealer{Nodes: 1, Workers: 2}, lookingLoad()
		c.change(&d, &l)
		r := newDealtRun(d, len(l.events))
		if got, _ := r.until(l); got != c.want || r.IsDealt != (c.want == DealOut) {
			t.Errorf("%s: got verdict %d and IsDealt %v, want verdict %d", c.name, got, r.IsDealt, c.want)
		}
	}
}

func TestDealtEntitiesAreReviewed(t *testing.T) {
	for _, c := range []struct {
		name   string
		change func(*dealtLoad)
		want   Deal
	}{
		{"nothing changes", func(*dealtLoad) {}, KeepPlaces},
		{"copies cost a little more than borders", func(l *dealtLoad) { l.publications = 2500 }, KeepPlaces},
		{"copies cost far more than borders", func(l *dealtLoad) { l.publications = 6000 }, RestoreBorders},
		{"copies cost much beside the events", func(l *dealtLoad) { l.cuts = 200 }, RestoreBorders},
		{"they begin to send", func(l *dealtLoad) { l.sends = 50_000 }, RestoreBorders},
		{"they have become a few too many", func(l *dealtLoad) { l.events, l.published = evenly(2, 1e6), mostDealt+1 }, KeepPlaces},
		{"they have become far too many", func(l *dealtLoad) { l.events, l.published = evenly(2, 1e6), 2*mostDealt+1 }, RestoreBorders},
		{"regions are a little uneven", func(l *dealtLoad) { l.events = []uint64{40_000, 60_000} }, KeepPlaces},
		{"regions are uneven", func(l *dealtLoad) { l.events = []uint64{30_000, 70_000} }, DealOut},
		{"regions are uneven, and copies costly", func(l *dealtLoad) {
			l.events, l.publications = []uint64{30_000, 70_000}, 6000
		}, RestoreBorders},
	} {
		r, l := newDealtRun(Dealer{Nodes: 1, Workers: 2}, 2), lookingLoad()
		if r.after(l) != DealOut {
			t.Fatal("the entities were not dealt out")
		}
		c.change(&l)
		if got, _ := r.until(l); got != c.want || r.IsDealt != (c.want != RestoreBorders) {
			t.Errorf("%s: got verdict %d and IsDealt %v, want verdict %d", c.name, got, r.IsDealt, c.want)
		}
	}
}

func TestEachUndoingDoublesTheWait(t *testing.T) {
	const published = 1000
	r := newDealtRun(Dealer{Nodes: 1, Workers: 2}, 2)
	looking := dealtLoad{events: evenly(2, (LeastEvidence+eventsPerEntity*published)/4), published: published, cuts: 1}
	publishing := looking
	publishing.publications = 5000
	for want := 2; want <= 256; want *= 2 {
		if got, reviews := r.until(looking); got != DealOut || reviews != want {
			t.Fatalf("got verdict %d after %d reviews, want to deal out after %d", got, reviews, want)
		}
		if got, reviews := r.until(publishing); got != RestoreBorders || reviews != want {
			t.Fatalf("got verdict %d after %d reviews, want borders after %d", got, reviews, want)
		}
	}
}

func TestCountsBeforeTheFirstCutAreIgnored(t *testing.T) {
	start := lookingLoad()
	start.publications = 1e9
	for _, first := range []dealtLoad{start, lookingLoad()} {
		r := newDealtRun(Dealer{Nodes: 1, Workers: 2}, 5)
		r.Restart()
		r.counts, r.now = make([]Activity, 2), sim.Time(sim.Day)
		if got := []Deal{r.after(first), r.after(lookingLoad())}; !slices.Equal(got, []Deal{KeepPlaces, DealOut}) {
			t.Errorf("after %d publications: got the verdicts %v", first.publications, got)
		}
	}
}

func drawDealtLoad(r *rand.Rand) (Dealer, dealtLoad) {
	upTo := func(bits int) uint64 { return r.Uint64N(1 << r.IntN(bits)) }
	l := dealtLoad{publications: upTo(18), sends: upTo(18), published: upTo(17), cuts: 1 + int64(upTo(10))}
	l.events = evenly(2+r.IntN(15), LeastEvidence+eventsPerEntity*l.published+upTo(22))
	l.events[r.IntN(len(l.events))] += upTo(24)
	return Dealer{Nodes: 1 + r.IntN(2), Workers: 1 + r.IntN(16), Movable: r.IntN(2) == 0}, l
}

// Dealing makes the regions even. That must not count against it afterwards.
func TestASteadyLoadStaysDealtOutAndACheaperOneIsDealtToo(t *testing.T) {
	const loads = 3000
	random, dealt := rand.New(rand.NewPCG(1, 1)), 0
	for range loads {
		d, l := drawDealtLoad(random)
		r := newDealtRun(d, len(l.events))
		if got := r.after(l); got == RestoreBorders {
			t.Fatalf("%+v restores borders that it has, at %+v", d, l)
		} else if got == KeepPlaces {
			continue
		}
		dealt++
		cheaper := l
		cheaper.publications, cheaper.sends = l.publications/2, l.sends/2
		if newDealtRun(d, len(l.events)).after(cheaper) != DealOut {
			t.Fatalf("%+v deals out at %+v, but not at %+v", d, l, cheaper)
		}
		var all uint64
		for _, events := range l.events {
			all += events
		}
		even := l
		even.events = evenly(len(l.events), all/uint64(len(l.events)))
		if got := r.after(even); got != KeepPlaces {
			t.Fatalf("%+v deals out at %+v, and then has verdict %d", d, l, got)
		}
	}
	if dealt < loads/10 || dealt > loads*9/10 {
		t.Errorf("%d of %d loads were dealt out, want many of both sorts", dealt, loads)
	}
}

func TestDealingInTurnIgnoresTheCounts(t *testing.T) {
	d := Dealer{Dealing: DealInTurn}
	for i, want := range slices.Repeat([]Deal{DealOut, KeepPlaces, KeepPlaces, RestoreBorders, KeepPlaces, KeepPlaces}, 3) {
		if got := d.Review(sim.Time(i), nil); got != want || d.IsDealt != (i%6 < 3) {
			t.Fatalf("cut %d: got verdict %d and IsDealt %v, want verdict %d", i, got, d.IsDealt, want)
		}
	}
}

func TestPromisesSuitFewNeighboursOrThoseThatAdjoin(t *testing.T) {
	for _, c := range []struct {
		name                string
		neighbours, members int
		want                bool
	}{
		{"one member", 0, 1, true},
		{"all of a few", mostEqualNeighbours, mostEqualNeighbours + 1, true},
		{"all of one more", mostEqualNeighbours + 1, mostEqualNeighbours + 2, false},
		{"as many, but not all", mostEqualNeighbours + 1, mostEqualNeighbours + 3, true},
		{"a line", 2, 4096, true},
		{"a plane", 8, 16, true},
		{"the middle of a cube of 27", 26, 27, false},
		{"a cube", 26, 64, true},
		{"more than a cube adjoins", 27, 4096, false},
	} {
		if got := SuitsPromises(c.neighbours, c.members); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestOnlyAutomaticBalancingMayDeal(t *testing.T) {
	for balance, want := range map[string]Dealing{
		"": DealByCounts, "auto": DealByCounts, " Auto ": DealByCounts, "by=entities": DealByCounts,
		"off": NeverDeal, "every=30s": NeverDeal, "every=cut,by=load": NeverDeal,
		"auto,off": NeverDeal, "auto,by=nothing": NeverDeal, ",": NeverDeal,
	} {
		if got := FreedomFor(balance); got != (Freedom{Dealing: want}) {
			t.Errorf("%q: got %+v, want only Dealing %d", balance, got, want)
		}
	}
}
