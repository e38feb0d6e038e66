package spotcheck

import (
	"strings"
	"testing"

	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

type till struct{ Money int64 }

// longerTill has a further field, so that its type differs from the stored one.
type longerTill struct {
	Money int64
	Total int64 `default:""`
}

func earning(amount int64, edit func(*sim.Builder)) plant[till] {
	return plant[till]{work: func(_ *sim.Context, s *till) { s.Money += amount }, first: edit}
}

func toCents(name string) func(*sim.Builder) {
	return func(b *sim.Builder) {
		sim.Convert(b, "kind machine", name, func(old till, s *till) { s.Money = 100 * old.Money })
	}
}

func wantRefusal(t *testing.T, scenario func(*testing.T) *Scenario, was *Sample, want string) {
	t.Helper()
	for _, purpose := range []Purpose{Run, Fork, View, Results} {
		_, err := scenario(t).Check(t.Context(), was, purpose)
		if !usage.Is(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("purpose %d: got %v, want a refusal with %q", purpose, err, want)
		}
	}
}

const mayHaveIt = "that may have their new meaning already"

func TestAConversionIsRefusedForARunThatHasTheNewUnit(t *testing.T) {
	inEuros, inCents := storedSample(t, earning(1, nil)), storedSample(t, earning(100, nil))
	converting := earning(100, toCents("cents"))
	for _, purpose := range []Purpose{Run, Fork, View, Results} {
		accepted(t, converting.scenario(t), inEuros, purpose)
	}
	wantRefusal(t, converting.scenario, inCents, mayHaveIt)
	accepted(t, converting.scenario(t), inCents, Report) // which converts nothing

	converted := storedBy(t, "third", accepted(t, converting.scenario(t), inEuros, Run).Sample)
	accepted(t, converting.scenario(t), converted, Run)
	wantRefusal(t, earning(100, toCents("in cents")).scenario, converted, mayHaveIt)
	forgotten := storedBy(t, "fourth", accepted(t, earning(100, nil).scenario(t), converted, Run).Sample)
	wantRefusal(t, converting.scenario, forgotten, mayHaveIt)

	converting.corrections = []string{"counts cents"}
	wantRefusal(t, converting.scenario, inCents, mayHaveIt)
	unlisted := earning(100, func(b *sim.Builder) {
		sim.Convert(b, "kind machine", "cents", func(_ sim.None, s *till) { s.Money *= 100 })
	})
	wantRefusal(t, unlisted.scenario, inCents, mayHaveIt)
}

func TestANewFieldHidesNoSecondConversion(t *testing.T) {
	longer := func(convert func(till, *longerTill)) plant[longerTill] {
		return plant[longerTill]{
			work:  func(_ *sim.Context, s *longerTill) { s.Money += 100 },
			first: func(b *sim.Builder) { sim.Convert(b, "kind machine", "edit", convert) },
		}
	}
	inCents := storedSample(t, earning(100, nil))
	scaling := longer(func(old till, s *longerTill) { s.Money = 100 * old.Money })
	wantRefusal(t, scaling.scenario, inCents, mayHaveIt)
	accepted(t, scaling.scenario(t), storedSample(t, earning(1, nil)), Run)
	filling := longer(func(old till, s *longerTill) { s.Total += old.Money })
	accepted(t, filling.scenario(t), inCents, Run)
}

func TestAConversionThatNoSampleCanJudgeNeedsANewName(t *testing.T) {
	type renamed struct {
		Cents int64 `default:""`
	}
	advised := plant[renamed]{work: func(*sim.Context, *renamed) {}, first: func(b *sim.Builder) {
		sim.Convert(b, "kind machine", "cents", func(old till, s *renamed) { s.Cents = 100 * old.Money })
	}}
	earnsLater := storedSample(t, earning(0, nil))
	withoutSample := storedSample(t, earning(1, nil))
	withoutSample.setStart(Start{})
	for _, was := range []*Sample{earnsLater, withoutSample} {
		wantRefusal(t, earning(0, toCents("cents")).scenario, was, "a field with a new name")
		accepted(t, advised.scenario(t), was, Run)
	}
}

func TestAConversionOfPayloadsIsJudgedToo(t *testing.T) {
	type order struct{ Load int16 }
	loaded := func(load int16, edit func(*sim.Builder)) plant[till] {
		m := earning(1, edit)
		m.load = load
		return m
	}
	converting := loaded(10, func(b *sim.Builder) {
		sim.Convert(b, "event tick", "tenths", func(old order, now *order) { now.Load = 10 * old.Load })
	})
	converting.corrections = []string{"the table has tenths"}
	accepted(t, converting.scenario(t), storedSample(t, loaded(1, nil)), Run)
	wantRefusal(t, converting.scenario, storedSample(t, loaded(10, nil)), mayHaveIt)
}

func TestANewFieldWithoutAValueIsRefusedBeforeTheSampleIsReplaced(t *testing.T) {
	type untagged struct{ Money, Yield int64 }
	edited := plant[untagged]{work: func(_ *sim.Context, s *untagged) { s.Money++ }}
	was := storedSample(t, earning(1, nil))
	for _, purpose := range []Purpose{Run, Fork, Results} {
		_, err := edited.scenario(t).Check(t.Context(), was, purpose)
		if !usage.Is(err) || !strings.Contains(err.Error(), "field Yield of kind machine is new") {
			t.Errorf("purpose %d: got %v", purpose, err)
		}
	}
}
