package session

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/paging"
	"github.com/simnode/simnode/internal/protocol/setting"
	"github.com/simnode/simnode/internal/run/plan"
	"github.com/simnode/simnode/internal/saved"
	"github.com/simnode/simnode/usage"
)

// openPaging returns the file of a run that pages in this process, and otherwise nil. All setups of
// the run get the same file.
func (w *workspace) openPaging(settings setting.Values, nodes int) (_ *paging.File, err error) {
	switch isOn := settings.IsOn(setting.Paging); {
	case !isOn && w.PagingDir != "":
		return nil, usage.Errorf("--paging-dir needs --paging")
	case !isOn:
		return nil, nil
	case nodes > 0: // They open their own files. This one shows that they can.
		_, err = plan.OpenPaging(settings, w.PagingDir, cmp.Or(w.Data, w.out))
		return nil, err
	case w.paging == nil:
		w.paging, err = plan.OpenPaging(settings, w.PagingDir, cmp.Or(w.Data, w.out))
	}
	return w.paging, err
}

// settingsAtFirst returns the settings for the first setup of a scenario file. If the command
// continues a run that pages, that setup would not fit into memory otherwise.
func (w *workspace) settingsAtFirst() setting.Values {
	if !w.Resume {
		return w.Values()
	}
	d, err := saved.Open(w.Data, false)
	if err != nil { // there is no run, or resume reports what is wrong with it
		return w.Values()
	}
	defer d.Close()
	return w.Values().Over(d.Settings.Values)
}

// pagingFailure returns the error of a run whose paging file could not grow, and otherwise nil.
func (w *workspace) pagingFailure() error {
	err := w.paging.Err()
	if err == nil || w.Data == "" || !saved.HoldsRun(w.Data) {
		return err
	}
	return fmt.Errorf("%w. The run's checkpoints are safe; resume with: %s", err, w.resumeCommand())
}

// nodesPagingDir returns where local nodes page, which is where one process would, or "".
func (w *workspace) nodesPagingDir() (paging.Dir, error) {
	if !w.plan.Spec.Values.IsOn(setting.Paging) {
		return "", nil
	}
	dir, err := filepath.Abs(cmp.Or(w.PagingDir, paging.Nearest(cmp.Or(w.Data, w.out))))
	return paging.Dir(dir), err
}
