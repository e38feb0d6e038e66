package plan

import (
	"cmp"
	"fmt"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/base/warning"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/sizing/footprint"
	"github.com/simnode/simnode/sim"
	"github.com/simnode/simnode/usage"
)

// OpenPaging returns the paging file of a run in this process, or nil if its settings ask for none.
// The file lies in chosen, which must exist. If that is empty, it lies on the disk of usual, which
// need not exist yet.
func OpenPaging(settings setting.Values, chosen, usual string) (*paging.File, error) {
	if !settings.IsOn(setting.Paging) {
		return nil, nil
	}
	file, err := paging.Open(cmp.Or(chosen, paging.Nearest(usual)))
	return file, usage.Wrap(err)
}

// uselessPaging returns a warning if a run is to page, but has little that can be paged.
func uselessPaging(p *sim.Program, settings setting.Values) []string {
	if !settings.IsOn(setting.Paging) || !footprint.HasLittleToPage(p) {
		return nil
	}
	why := "its states are small beside the rest of the run"
	if kinds := footprint.UnpagedOf(p); len(kinds) > 0 {
		why = fmt.Sprintf("kind %s cannot be paged: %s", kinds[0].Kind, kinds[0].Why)
	}
	return []string{warning.Markf(warning.UnusedInput, setting.Paging,
		"--paging: saves little or no memory in model %s, because %s; simnode plan says what can be paged", p.Model.Name, why)}
}
