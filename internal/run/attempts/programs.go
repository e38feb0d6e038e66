package attempts

import (
	"bytes"
	"context"
	"slices"

	"github.com/simnode/simnode/archive"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/stored"
	"github.com/simnode/simnode/usage"
)

const (
	programsDir    = "ranks/programs"
	programsName   = "latest"
	programsHeader = "simnode programs 1 "
)

// Programs says whose work counts in an archive of ranks that several programs with a user's model
// have used. Each list holds values of version.Build: first those of one program, and then those
// whose work it was asked to resume.
type Programs struct {
	// Latest is the list of the program that has started last.
	Latest []string `json:"latest"`
	// Before is the list of the last other program before it.
	Before []string `json:"before,omitempty"`
}

// ReadPrograms returns the zero value for the archive of a built-in model or an earlier release.
func ReadPrograms(ctx context.Context, a *archive.Archive) (p Programs, _ error) {
	all, err := a.List(ctx, programsDir)
	if _, ok := all[programsName]; !ok {
		return p, err
	}
	var data bytes.Buffer
	if err := a.Get(ctx, programsDir+"/"+programsName, &data); err != nil {
		return p, err
	}
	if err := stored.Unseal(programsHeader, data.Bytes(), &p); err != nil {
		return p, usage.Errorf("%s/%s/%s is damaged: %w; remove it", a, programsDir, programsName, err)
	}
	return p, nil
}

// Write stores p in the archive.
func (p Programs) Write(ctx context.Context, a *archive.Archive) error {
	data, err := stored.Seal(programsHeader, p)
	if err != nil {
		return err
	}
	return a.Put(ctx, programsDir+"/"+programsName, bytes.NewReader(data), int64(len(data)))
}

// IsOtherLatest reports whether another program than this one has started last.
func (p Programs) IsOtherLatest() bool {
	return len(p.Latest) > 0 && !version.IsThisProgram(p.Latest[0])
}

// Started returns p as it is once this program has started.
func (p Programs) Started(resume bool) Programs {
	if p.IsOtherLatest() {
		p.Before = p.Latest
	}
	p.Latest = version.Builds()
	for _, build := range p.Before {
		if resume && !slices.Contains(p.Latest, build) {
			p.Latest = append(p.Latest, build)
		}
	}
	return p
}
