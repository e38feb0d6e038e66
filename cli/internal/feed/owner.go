package feed

import (
	"cmp"
	"crypto/rand"
	"errors"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/internal/base/oserror"
	"github.com/simnode/simnode/internal/live/feedstate"
)

// A resumed run continues its file of emitted rows, so no other run may write that file meanwhile.
// A random tag in the run directory, and again beside the file, ties the two together wherever they
// are moved.

// owner is what the hidden file beside a file of rows says about the run that has written it.
type owner struct {
	Tag string
	// CanResume is set until the run has reached its end, if it has a run directory.
	CanResume bool
}

// ownership ties a file of rows to a run.
type ownership struct {
	rows string
	// state is the emitter's Host.State in the run directory, or "".
	state string
}

func (o ownership) ownerFile() string {
	return filepath.Join(filepath.Dir(o.rows), "."+filepath.Base(o.rows)+".run")
}

func (o ownership) tagFile() string {
	if o.state == "" {
		return ""
	}
	return o.state + ".tag"
}

// read returns the file's owner and the run's tag. Either tag is "" if none has been written.
func (o ownership) read() (was owner, own string, err error) {
	err = cmp.Or(feedstate.Read(o.ownerFile(), &was), feedstate.Read(o.tagFile(), &own))
	return was, own, err
}

// check refuses a file that another run needs, or has written since this run has stopped.
func (o ownership) check(mayResume bool) error {
	if info, err := os.Stat(o.rows); oserror.IsAbsent(err) || (err == nil && info.Size() == 0) {
		return nil
	}
	switch was, own, err := o.read(); {
	case err != nil:
		return err
	case was.Tag == "" || was.Tag == own:
	case mayResume && own != "":
		return cannotAppend(errors.New("another run has written it since"))
	case was.CanResume && !mayResume: // A run that is restored from an archive has no tag.
		return errors.New("an unfinished run needs the file: resume that run first, or specify another " +
			"file; to give that run up, remove the file")
	}
	return nil
}

// take makes the file the run's. A run without a run directory leaves no trace where there was none.
func (o ownership) take(isOver bool) error {
	was, own, err := o.read()
	if err != nil || (o.state == "" && was.Tag == "") {
		return err
	}
	now := owner{Tag: cmp.Or(own, rand.Text()), CanResume: o.state != "" && !isOver}
	if err := feedstate.Write(o.ownerFile(), now); err != nil {
		return err
	}
	return feedstate.Write(o.tagFile(), now.Tag)
}
