package models_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/simnode/simnode/internal/base/tier"
	"github.com/simnode/simnode/internal/testing/shippedtest"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/scenario"
	"github.com/simnode/simnode/scenarios"
)

func TestExamplesHaveNoWarnings(t *testing.T) {
	tier.Full(t)
	o := scenario.Options{Models: models.All()}
	names := []string{"../scenarios/data/rbts2/workbook.yaml"}
	for _, example := range scenarios.All() {
		names = append(names, example.Name)
	}
	for _, name := range names {
		t.Run(filepath.Base(name), func(t *testing.T) {
			for _, warning := range shippedtest.Check(t, name, o) {
				t.Error(warning)
			}
		})
	}
}

// loadMessages loads an example with overrides, in which t.csv stands for the given table, and
// returns its warnings or errors.
func loadMessages(t *testing.T, example, table string, set ...string) []string {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("t.csv", []byte(table), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenario.Load(example, scenario.Options{Models: models.All(), Set: set})
	if err != nil {
		return []string{"refused: " + err.Error()}
	}
	return s.Warnings
}

func TestModelsNameWhatTheyDoNotUse(t *testing.T) {
	const routes = "from,to,probability\n"
	thirds := func(p string) string {
		return routes + "intake,repair," + p + "\nintake,test," + p + "\nintake,intake," + p
	}
	for _, c := range []struct {
		example, table string
		set            []string
		// want matches the only line, or is empty if there must be none.
		want string
	}{
		{"queue-network", "", []string{"params.servers=3"}, `params.servers: not used, because params.stations is given`},
		{"epidemic-world", "", []string{"params.population=9000"}, `params.population: not used, because params.towns is given`},
		{"epidemic-town", "", []string{"params.reach=1 km"}, `params.reach: not used, because params.towns has no more than 1 row`},
		{"epidemic-town", "name,lat,lon,population\n", []string{"params.towns=t.csv"}, `t.csv:1:1: params.towns: .* no rows`},
		{"epidemic-world", "name,lat,lon,population\nLondon,43,-81,400\nLondon,51,0,900", []string{"params.towns=t.csv"}, `refused: t.csv:2:1: .*several towns`},
		{"queue-network", "", []string{"params.warmup=300 d"}, `params.warmup: 300d is not before the end`},
		{"queue-network", "name,service\nintake,1 s\nrepair,1 s\ntest,1 s", []string{"params.stations=t.csv", `params.routes=""`}, `no customer ever arrives`},
		{"grid-fault", "at,kind,name\n1 h,line,north-city", []string{"params.faults=t.csv"}, `t.csv:2:1: params.faults.at: 1h is not before the end`},
		{"airspace-us", "", []string{"start=2024-03-01"}, `start: not used.*params.utc_start`},
		{"phold", "", []string{"params.radius=2", "params.entities=9"}, `params.radius: not used, because params.destinations is not spatial`},
		{"life-r-pentomino", "", []string{"params.margin=2"}, `params.margin: not used`},
		{"airspace-us", "", []string{"params.profile=flat", "params.utc_start=1 h"}, `params.utc_start: not used`},
		{"grid-fault", "at,kind,name\n1 s,line,dam-north", []string{"params.faults=t.csv", "params.heartbeat=0 s"}, `params.missed: not used`},
		{"grid-rts79", "bus,mw,mttf_h,mttr_h\na,1,0,0", []string{"params.units=t.csv"}, `t.csv:1:1: params.units.bus: .*params.buses is not given`},
		{"grid-rts79", "MW,MTTF_H,MTTR_H\n50,1000,50", []string{"params.units=t.csv"}, ""},
		{"grid-rts79", "factor\r\n0,5371\r\n0,505\r\n", []string{"params.load=t.csv"}, ""},
		{"grid-rts79", "hour,factor\n0,0.4\n2,0.4", []string{"params.load=t.csv"}, `t.csv:3:1: .*contains "2", but is used for time 1h`},

		{"queue-network", thirds("0.333333334"), []string{"params.routes=t.csv"}, ""},
		{"queue-network", thirds("0.33"), []string{"params.routes=t.csv"}, `^t.csv:4:1: .*0.99, and they are scaled`},
		{"queue-network", thirds("0.334"), []string{"params.routes=t.csv"}, `refused: .*add up to 1.002`},
		{"queue-network", routes + "intake,repair,0.667\nintake,test,0.167\nintake,intake,0.167", []string{"params.routes=t.csv"}, `^t.csv:4:1: .*scaled`},
		{"queue-network", routes + "intake,repair,0.5\nintake,test,0.51", []string{"params.routes=t.csv"}, `refused: t.csv:3:1: .*add up to 1.01`},

		{"queue-network", routes + "intake,repiar,1", []string{"params.routes=t.csv"}, `t.csv:2:1: .*did you mean "repair"\?`},
		{"epidemic-world", "", []string{"params.origin=Lodnon"}, `did you mean "London"\?`},
		{"grid-fault", "name,from,to\na,dam,harbor", []string{"params.lines=t.csv"}, `did you mean "harbour"\?`},
		{"grid-fault", "at,kind,name\n1 s,line,north_city", []string{"params.faults=t.csv"}, `did you mean "north-city"\?`},
		{"airspace-us", "origin,destination,count\nJFK,LAXX,1", []string{"params.flights=t.csv"}, `did you mean "LAX"\?`},
	} {
		got := loadMessages(t, c.example, c.table, c.set...)
		if c.want == "" && len(got) == 0 || c.want != "" && len(got) == 1 && regexp.MustCompile(c.want).MatchString(got[0]) {
			continue
		}
		t.Errorf("%s with %q and %q:\n got %q\nwant %s", c.example, c.set, c.table, got, c.want)
	}
}

func TestAnOversizedFileGetsAdviceForItsKind(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, c := range []struct{ scenario, key, file, want string }{
		{"city", "services.city.matrix", "t.CSV", "remove unused columns and rows"},
		{"life-r-pentomino", "params.pattern", "t.rle", "remove what the scenario does not need"},
		{"s.csv", "title", "s.csv", "give the YAML scenario that names it"},
		{"s.yaml", "title", "s.yaml", "put large data into a CSV table"},
	} {
		if err := errors.Join(os.WriteFile(c.file, nil, 0o600), os.Truncate(c.file, 300<<20)); err != nil {
			t.Fatal(err)
		}
		o := scenario.Options{Models: models.All(), Set: []string{c.key + "=" + c.file}}
		if _, err := scenario.Load(c.scenario, o); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %q", c.file, err, c.want)
		}
	}
}
