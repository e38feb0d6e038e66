package warning

import (
	"slices"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/wording"
)

func TestCodesAreDistinctAndReadBack(t *testing.T) {
	seen := map[string]bool{}
	for _, kind := range Kinds() {
		if seen[kind.Code] || strings.Map(codeLetter, kind.Code) != kind.Code ||
			strings.HasPrefix(kind.Code, ownPrefix) {
			t.Errorf("the code %q is repeated, or is not made of small letters and dashes", kind.Code)
		}
		seen[kind.Code] = true
		want := Warning{Code: kind.Code, Subject: "shops[0].tills", CanBias: kind.CanBias, Text: "odd"}
		if got := Read(Mark(kind.Code, want.Subject, want.Text)); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}

func TestAModelsOwnCodeGetsAPrefixAndCanBias(t *testing.T) {
	for code, want := range map[string]string{
		"jam": "model-jam", "model-jam": "model-jam", "Big Jam]": "model-big-jam-",
	} {
		if w := Read(Mark(code, "", "text")); w.Code != want || !w.CanBias || w.Text != "text" {
			t.Errorf("%q: got %+v, want the code %s", code, w, want)
		}
	}
}

func TestANewWarningIsWhatItsLineIsReadAs(t *testing.T) {
	for _, code := range []string{"", Other, Speed, "Big Jam]", "model-jam", "still-true"} {
		for _, subject := range []string{"", "shop.tills", " a \n b [0]", "[0]"} {
			w := New(code, subject, "text")
			if line := Mark(code, subject, "text"); w.String() != line || Read(line) != w {
				t.Errorf("%+v differs from %q", w, line)
			}
		}
	}
}

func TestALineWithoutAMarkCanBias(t *testing.T) {
	for _, line := range []string{"", "3 wait", "speeds are in [m/s]", "at [north-east]", " [", "]"} {
		if w := Read(line); w != (Warning{Code: Other, CanBias: true, Text: line}) || w.String() != line {
			t.Errorf("%q: got %+v", line, w)
		}
	}
}

// No name that a user chooses may turn a warning into a harmless one.
func FuzzAUsersTextNeverChangesTheCode(f *testing.F) {
	for _, text := range []string{"shop", "x [speed]", "[speed]", " [speed: a", "a]\n[speed", "é:", "\xff [", "a \xff b", "a \xff[speed"} {
		f.Add(text, text)
		f.Add("", text)
		f.Add(strings.Repeat("é", maxSubject/2-1)+text, "text")
	}
	f.Fuzz(func(t *testing.T, subject, text string) {
		text += "."
		line := Mark(Deadlock, subject, text)
		w := Read(line)
		if w.Code != Deadlock || w.Text != text || w.String() != line {
			t.Errorf("%q is read as %+v", line, w)
		}
		if made := New(Deadlock, subject, text); made != w {
			t.Errorf("%+v is read back as %+v", made, w)
		}
		lines := []string{line}
		if Unaccepted(lines, []string{Deadlock + ": " + w.Subject}) != nil {
			t.Errorf("%q cannot be accepted by its subject", line)
		}
		if Unaccepted(lines, Entries(lines)) != nil {
			t.Errorf("%q is not accepted by %q", line, Entries(lines))
		}
	})
}

func TestAcceptingNeedsTheCodeAndAWholeSubject(t *testing.T) {
	line := Mark(StillWaiting, "shop.tills", "many wait")
	for entry, want := range map[string]bool{
		"still-waiting":             true,
		"still-waiting: shop.tills": true,
		"still-waiting:shop":        true,
		"still-waiting: sho":        false,
		"still-waiting: tills":      false,
		"unserved":                  false,
		"unserved: shop.tills":      false,

		"only 1 still-waiting: shop.tills": true,
		"only 2 still-waiting: shop.tills": true,
		"only 1 still-waiting: shop":       false,
		"only 1 still-waiting":             false,
		"only 0 still-waiting: shop.tills": false,
	} {
		accept := []string{entry}
		shown := Unaccepted([]string{line}, accept)
		if (len(shown) == 0) != want || AnyMarks([]string{line}, accept) == want {
			t.Errorf("%q: shown %q, want accepted to be %v", entry, shown, want)
		}
	}
}

// Each subset of the warnings is seen in turn, and each other warning then joins it.
func TestTheProposedListAcceptsNoFurtherWarning(t *testing.T) {
	all := []string{
		"plain", "plain too", Mark(AssumedValue, "", "of no subject"),
		Mark(AssumedValue, "params.lines", "a breaker"), Mark(AssumedValue, "params.lines", "hidden rows"),
		Mark(AssumedValue, "params.lines.repair_time", "2.125"), Mark(AssumedValue, "params.lines[0]", "a row"),
		Mark(MissingValue, "params.lines", "no length"), Mark("only 1 jam", `a: "b", c`, "a model's own"),
	}
	for subset := range 1 << len(all) {
		var seen, others []string
		for i, line := range all {
			if subset>>i&1 == 1 {
				seen = append(seen, line)
			} else {
				others = append(others, line)
			}
		}
		accept := Entries(seen)
		if shown := Unaccepted(slices.Concat(seen, seen), accept); shown != nil {
			t.Fatalf("%q does not accept %q", accept, shown)
		}
		for _, other := range others {
			lines := append(slices.Clip(seen), other)
			shown := Unaccepted(lines, accept)
			if !slices.Contains(shown, other) || !AnyMarks(lines, accept) {
				t.Fatalf("%q accepts %q too", accept, other)
			}
			if still := Unaccepted(lines, slices.Concat(accept, Entries(shown))); still != nil {
				t.Fatalf("with the next list added to %q, %q is still shown", accept, still)
			}
		}
	}
}

func TestAFurtherCellOfAnAcceptedWarningIsShown(t *testing.T) {
	line := func(cells int) []string {
		return []string{Mark(AssumedValue, "t.x", `"a (and b)" is odd`+wording.MoreLikeIt(cells-1)+"; mend it")}
	}
	for seen := 1; seen < 4; seen++ {
		for cells := 1; cells < 5; cells++ {
			if isShown := Unaccepted(line(cells), Entries(line(seen))) != nil; isShown != (cells > seen) {
				t.Errorf("%q shows the warning about %d cells: %v", Entries(line(seen)), cells, isShown)
			}
		}
	}
}

func TestDetailsGiveTheirLinesBack(t *testing.T) {
	lines := []string{Mark(Speed, "", "slow"), "plain", Mark(Speed, "a", "slower")}
	details := Details(lines, []string{Speed})
	if got := Lines(details, []string{"plain", "", "new"}); !slices.Equal(got, append(lines, "new")) {
		t.Errorf("got %q", got)
	}
	if got := DescribeAccepted(details); got != "speed (2)" {
		t.Errorf("got %q", got)
	}
}

func TestACodeOfAnEarlierReleaseKeepsItsMeaning(t *testing.T) {
	lines := []string{"a rule is stuck [still-true: dock]", "ways are cut off [imperfect-map]"}
	if !IsCode("still-true") || !AnyMarks(lines, nil) || AnyMarks(lines, []string{"still-true"}) {
		t.Errorf("the lines are read as %+v", Details(lines, []string{"still-true"}))
	}
}
