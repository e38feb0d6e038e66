package streets

import (
	"fmt"

	"github.com/simnode/simnode/internal/geo/geodata"
	"github.com/simnode/simnode/internal/reading/evidence"
)

// The keys of a mapping that answer questions about a table of links.
const (
	// OneWayKey says whether the rows that state no direction are one-way.
	OneWayKey = "one_way"
	// CheckLengthsKey is false if the lengths are right, whatever the nodes suggest.
	CheckLengthsKey = "check_lengths"
)

// Question is what a table of links or a TNTP file leaves open, or says against itself. A new
// scenario is refused until it has the answer.
type Question struct {
	Text, Help string
	// Answers holds what to add to the file's mapping, if the answer belongs there. Each is a path
	// of keys, followed by a value that may have a blank.
	Answers [][]string
	// inFile is the help for a model whose files have no mappings.
	inFile string
}

// QuestionsOf returns the questions about the file of a network.
func QuestionsOf(n *Network) []Question { return n.questions }

// Refusals returns the questions about a network for a model whose files have no mappings.
func Refusals(n *Network) (problems []*geodata.Problem) {
	for _, q := range n.questions {
		problems = append(problems, &geodata.Problem{Text: q.Text, Help: q.inFile, Refuses: true})
	}
	return problems
}

func (b *builder) ask(q Question) { b.questions = append(b.questions, q) }

// askIfOneWay asks about the rows that state no direction.
func (b *builder) askIfOneWay(text string) {
	b.ask(Question{
		Text:    text,
		Help:    OneWayKey + " is true if such rows lead only one way, and false if they are two-way roads",
		Answers: [][]string{{OneWayKey, toFillIn}},
		inFile:  "give each row true or false in the column directed",
	})
}

// askAboutLengths asks about lengths that contradict the positions.
func (b *builder) askAboutLengths(text, remedy string) {
	if !b.TrustsLengths {
		b.ask(Question{
			Text:    text,
			Help:    remedy + "; only if the lengths are right, turn this check off",
			Answers: [][]string{{CheckLengthsKey, "false"}},
			inFile:  "correct the unit in the heading of the lengths, or in config.csv",
		})
	}
}

// checkLengths tests lengths in metres against the lines between the nodes.
func (b *builder) checkLengths(spans evidence.Spans) {
	const remedy = "correct the unit of the lengths, or that of the nodes' coordinates"
	meant, read, isMistaken := spans.Mistaken()
	switch short := spans.TooShort(); {
	case isMistaken:
		b.askAboutLengths(fmt.Sprintf("most lengths are %.4g times the distance between their nodes, "+
			"as if %s were read as %s", read.Size/meant.Size, meant.Name, read.Name), remedy)
	case 2*short > len(spans):
		b.askAboutLengths("the ends of most roads are over 100 times as far apart as their lengths",
			"if the lengths are in degrees, leave them out; otherwise "+remedy)
	case short > 0 && !b.TrustsLengths:
		b.warnf("are the lengths in degrees or kilometres? convert or omit them",
			"the ends of a road are over 100 times as far apart as its length in metres")
	}
}

// askIfPerLane asks about capacities that are taken for those of all lanes together.
func (b *builder) askIfPerLane() {
	if b.Profile == Cars && b.Units.CapacityPer == "" && !b.IgnoresCapacity {
		b.ask(Question{
			Text:   "the capacities are read as those of all lanes together, but do not grow with the lanes",
			Help:   "in the roads service, set capacity_per: lane, or capacity_per: link",
			inFile: `give their column the heading "capacity (per lane)" or "capacity (total)"`,
		})
	}
}
