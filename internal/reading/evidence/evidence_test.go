package evidence

import (
	"strconv"
	"strings"
	"testing"
)

// columnOf returns a column whose values are separated by commas.
func columnOf(name, values string) *Column {
	c := &Column{Name: name}
	for value := range strings.SplitSeq(values, ",") {
		c.Add(value)
	}
	return c
}

func TestAColumnFitsIfItPassesEveryTestOfAClue(t *testing.T) {
	for _, c := range []struct {
		clue         Clue
		name, values string
		fits         bool
	}{
		{Clue{}, "a", "x", true},
		{Clue{}, "a", " ,", false},
		{Clue{Name: "^oneway$"}, "One_Way", "x", true},
		{Clue{Name: "^oneway$"}, "oneways", "x", false},
		{Clue{All: "a|b"}, "a", "A, b,", true},
		{Clue{All: "a|b"}, "a", "a,ab", false},
		{Clue{Most: "a"}, "a", "a,a,a,b,c", true},
		{Clue{Most: "a"}, "a", "a,a,b,c", false},
		{Clue{Some: []string{"a", "b"}}, "a", "a,b,c", true},
		{Clue{Some: []string{"a", "b"}}, "a", "a,c", false},
		{Clue{Unless: []string{"a", "b"}}, "a", "a,b", true},
		{Clue{Unless: []string{"a", "b"}}, "a", "b,b", false},
		{Clue{MaxValues: 2}, "a", "a,b,a", true},
		{Clue{MaxValues: 2}, "a", "a,b,c", false},
		{Clue{About: Lanes}, "a", "x", false},
	} {
		found := Clues{c.clue}.Find("", []*Column{columnOf(c.name, c.values)})
		if fits := len(found) == 1; fits != c.fits {
			t.Errorf("%+v, %s with %q: fits is %v", c.clue, c.name, c.values, fits)
		}
	}
}

func TestAColumnKeepsCountingItsFirstValues(t *testing.T) {
	var c Column
	for i := range 3 * maxValues {
		c.Add(strconv.Itoa(i))
		c.Add("0")
	}
	zeros := c.Count(func(value string) bool { return value == "0" })
	if len(c.Values()) != maxValues || zeros != 3*maxValues+1 {
		t.Errorf("%d values, %d zeros", len(c.Values()), zeros)
	}
}
