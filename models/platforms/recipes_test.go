package platforms_test

import (
	"regexp"
	"testing"
)

// statedFigure is a result that the text of a recipe states. Times are in seconds.
type statedFigure struct {
	result       string
	want, within float64
}

// statedFigures holds figures that the recipes state, by the recipe's heading.
func statedFigures() map[string]statedFigure {
	const minute, hour, day = 60, 3600, 86400
	return map[string]statedFigure{
		"Batch items that then go on to another step":                    {"finished.min", 82 * minute, 0},
		"Split a job into parallel parts, and join them again":           {"lead.max", 20 * minute, 0},
		"Assemble a product from several components":                     {"bicycles", 8 * 3, 1},
		"Add a changeover time when the product changes":                 {"finished.max", 100 * minute, 0},
		"Hold everyone at a gate until it opens":                         {"hall.gate.wait.mean", 15 * minute, 0},
		"Carry a delay over to the next leg of a timetable":              {"delay.sum", (25 + 5) * minute, 0},
		"Return to base after a job":                                     {"home.max", (10 + 40) * minute, 0.001},
		"Divert a crew to a more urgent call":                            {"done.min", (10 + 30) * minute, 0},
		"Recharge at a shared charger":                                   {"depot.chargers.wait.max", hour, 0.001},
		"Measure the time spent in each state":                           {"hauling_share", 75, 0.001},
		"Schedule maintenance after operating hours or a number of uses": {"serviced_at.min", 18.5 * hour, 0.001},
		"Fill and drain a tank or a stockpile continuously":              {"pumping.mean", 1.0 / 3, 0.001},
		"Let stock perish after its shelf life":                          {"wasted", 4 * 4, 0},
		"Run tasks that depend on one another":                           {"finished.max", 8 * day, 0},
		"Add up costs, revenue and profit":                               {"profit", 60, 0.001},
		"Limit a rate with a token bucket":                               {"admitted", 10 + 2*100, 3},
		"Share a processor, a bandwidth or a power limit equally":        {"finished.max", 4, 0.001},
		"Keep backorders instead of losing sales":                        {"owed.max", 4, 0},
		"Draw a lognormal time from its mean and standard deviation":     {"handling.mean", 6 * minute, 2},
		"Report a queue or a total by the hour":                          {"load.last", 20_000, 0},
		"Send a vehicle when it is full or at a fixed time":              {"load.min", 3, 0},
		"Borrow at one station, and return at another":                   {"no_bike", 1, 0},
		"Close on weekends and public holidays":                          {"open_hours", 32, 0},
	}
}

func TestTheRecipesRunAndGiveTheFiguresThatTheyState(t *testing.T) {
	unchecked := statedFigures()
	recipe := regexp.MustCompile("(?ms)^## ([^\n]*).*?^```yaml\n(.*?)^```$")
	for _, match := range recipe.FindAllSubmatch(readFile(t, "../../docs/reference/recipes.md"), -1) {
		heading := string(match[1])
		figure, isStated := unchecked[heading]
		delete(unchecked, heading)
		t.Run(heading, func(t *testing.T) {
			if r := runWithoutWarnings(t, match[2]); isStated {
				r.Expect(figure.result, figure.want, figure.within)
			}
		})
	}
	for heading := range unchecked {
		t.Errorf("there is no recipe %q", heading)
	}
}
