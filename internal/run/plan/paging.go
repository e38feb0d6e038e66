package plan

import (
	"cmp"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/setting"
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
