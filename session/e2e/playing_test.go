package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/simnode/simnode/api"
	"github.com/simnode/simnode/internal/record/playback"
	"github.com/simnode/simnode/internal/view"
	"github.com/simnode/simnode/models"
	"github.com/simnode/simnode/session"
)

const turncoat = `
model: platforms
end: 10 s
sides: [blue, red]
templates:
  spy:
    side: blue
    parts: {move: {is: mover, speed: 10 m/s}}
    rules:
      - {at: 1 s, do: move.head(90 deg)}
      - {at: 4 s, do: 'side = red; status = "turned"'}
  tree: {}
platforms:
  - {template: spy, name: Kim, at: {x: 0 m, y: 0 m}}
  - {template: tree, at: {x: 50 m, y: 50 m}}
record: {report: false, tracks: [geojson, czml, kml, play]}
`

func TestTracksCarryTheirSide(t *testing.T) {
	_, files := tracked(t, session.Start(t.Context(), session.Options{Models: models.All(), File: scenarioFile(t, turncoat), Out: t.TempDir()}))
	var doc struct {
		Features []struct {
			Properties struct {
				Kind, Side string
				Part       int
			}
			Geometry struct{ Coordinates [][4]float64 }
		}
	}
	check(t, json.Unmarshal([]byte(files["tracks.geojson"]), &doc))
	got := ""
	for _, f := range doc.Features {
		const start = 946684800
		points := f.Geometry.Coordinates
		got += fmt.Sprintln(f.Properties, points[0][3]-start, points[len(points)-1][3]-start)
	}
	if want := "{spy blue 1} 0 4\n{spy red 2} 4 10\n{tree  1} 0 10\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	for name, parts := range map[string][]string{
		"tracks.czml": {`"side":"blue"},"point":{"pixelSize":7,"color":{"rgba":[0,114,178,`, `"side":"red"},"point":{"pixelSize":7,"color":{"rgba":[213,94,0,`},
		"tracks.kml":  {`<Style id="red"><IconStyle><color>ff005ed5<`, "<styleUrl>#red<", "<styleUrl>#grey<", `<Data name="side"><value>red<`},
	} {
		for _, part := range parts {
			if !strings.Contains(files[name], part) {
				t.Errorf("%s lacks %s", name, part)
			}
		}
	}
}

func TestAMovedFolderPlaysWithoutItsModel(t *testing.T) {
	ctx := t.Context()
	o := session.Options{Models: models.All(), File: scenarioFile(t, turncoat), Out: t.TempDir()}
	tracked(t, session.Start(ctx, o))
	moved := t.TempDir()
	for _, name := range []string{"summary.json", "tracks.play"} {
		check(t, os.Rename(filepath.Join(o.Out, name), filepath.Join(moved, name)))
	}
	check(t, os.Remove(o.File))
	v, err := session.OpenView("127.0.0.1:0", nil)
	check(t, err)
	defer v.Close()
	if err := v.Show(ctx, session.Stored{Dirs: []string{moved}, Replay: true}); err == nil {
		t.Error("a replay without the scenario has started, want an error")
	}
	check(t, v.Show(ctx, session.Stored{Dirs: []string{moved}}))
	c, err := api.NewClient(api.ClientOptions{Address: v.Address})
	check(t, err)
	defer c.Close()
	_, err = c.Control(ctx, "job-1", view.Command{Action: "goto", To: "6s"})
	check(t, err)
	e, err := api.ViewAnswer[view.Entity](c.View(ctx, "job-1", view.Call{Name: "entity", Query: "id=1"}))
	check(t, err)
	got := fmt.Sprintf("%s at %.3f", e.Label, e.Position[0])
	for _, f := range e.Public {
		got += fmt.Sprintf(", %s %s", f.Name, f.Value)
	}
	if !strings.HasPrefix(got, "Kim at 50.000") || !strings.Contains(got, "Status turned") || !strings.Contains(got, "Side red") {
		t.Errorf("got %q, want Kim at 50.000 with Status turned and Side red", got)
	}
	s, err := session.Attach(c, "job-1").Results(ctx, t.TempDir())
	if err != nil || s.Model != "platforms" {
		t.Errorf("got results %+v (%v), want those of model platforms", s, err)
	}
}

func TestARecordingHasTheTitlesAndUnitsOfItsPlots(t *testing.T) {
	o := session.Options{Models: models.All(), File: "dispatch", Out: t.TempDir()}
	o.Set = []string{"record.tracks=[play]", "record.report=false"}
	tracked(t, session.Start(t.Context(), o))
	f, err := playback.Open(filepath.Join(o.Out, "tracks.play"))
	check(t, err)
	defer f.Close()
	title, unit := f.Captions.Titles["hospital.bays.busy"], f.Captions.Units["response"].Unit
	if title != "Bays in use" || unit != "min" {
		t.Errorf("got the title %q and the unit %q, want Bays in use and min", title, unit)
	}
}
