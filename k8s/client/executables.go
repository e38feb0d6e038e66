package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/simnode/simnode/internal/base/atomicfile"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/version"
	"github.com/simnode/simnode/internal/saved/tablestore"
	"github.com/simnode/simnode/usage"
)

// Fetched describes what FetchPrograms has written.
type Fetched struct {
	// Shape is that of the study: run or sweep.
	Shape string
	Files []ProgramFile
	// Lacking lists the builds that have computed the results, and of whose programs the store has
	// no executable.
	Lacking []string
}

// ProgramFile is an executable on this machine.
type ProgramFile struct {
	tablestore.Executable
	Path string
	// IsOfResults is set if its program has computed the stored results, at least in part.
	IsOfResults bool
}

// FetchPrograms copies executables from the store of a job to dir: that of a build or, if build is
// empty, those of the results, and without results those of the newest program. dir must be new or
// empty, and is unchanged after an error.
func (c *Client) FetchPrograms(ctx context.Context, j *Job, build, dir string) (f Fetched, err error) {
	if entries, _ := os.ReadDir(dir); len(entries) > 0 {
		return f, usage.Errorf("directory %s is not empty: choose a new one with --out", dir)
	}
	err = c.withTransferPod(ctx, j.place, func(t transfer) error {
		var study *Stored
		var held tablestore.Executables
		where := j.place.where()
		if err := t.ask(ctx, &study, "show", where); err != nil {
			return err
		}
		if study == nil {
			return nothingAt(j.place)
		}
		if err := t.ask(ctx, &held, "executables", where); err != nil {
			return err
		}
		chosen, err := chooseExecutables(held, build)
		if err != nil {
			return err
		}
		f = Fetched{Shape: study.Shape, Lacking: lackingBuilds(held)}
		return atomicfile.CreateDir(dir, ".fetch", func(temp string) error {
			for _, x := range chosen {
				name := j.Name + "-" + x.Build
				save := func(r io.Reader) error { return saveExecutable(r, x, temp, name) }
				if err := t.receive(ctx, save, "get-executable", where, x.SHA256); err != nil {
					return fmt.Errorf("build %s: %w", x.Build, err)
				}
				isOfResults := slices.Contains(held.OfResults, x.Build)
				f.Files = append(f.Files, ProgramFile{x, filepath.Join(dir, name), isOfResults})
			}
			return nil
		})
	})
	if err != nil {
		return Fetched{}, fmt.Errorf("fetching the program of job %s: %w", j.Name, err)
	}
	return f, nil
}

// chooseExecutables returns what FetchPrograms copies. It never gives another program in place of
// that of the results.
func chooseExecutables(held tablestore.Executables, build string) (chosen []tablestore.Executable, _ error) {
	if len(held.Stored) == 0 {
		return nil, usage.Errorf("the store has none, since only --build puts a program there: " +
			"take it from the job's image")
	}
	wanted := held.OfResults
	if build != "" {
		wanted = []string{build}
	}
	var builds []string
	for _, x := range held.Stored {
		builds = append(builds, x.Build)
		isNewest := x.Asked.Equal(held.Stored[0].Asked)
		if slices.Contains(wanted, x.Build) || (len(wanted) == 0 && isNewest) {
			chosen = append(chosen, x)
		}
	}
	switch has := strings.Join(builds, ", "); {
	case len(chosen) > 0:
		return chosen, nil
	case build != "":
		return nil, usage.Errorf("the store lacks build %s: name one of %s", build, has)
	default:
		return nil, usage.Errorf("the store lacks the program of the results (build %s): "+
			"take it from its image, or name one of %s", strings.Join(wanted, ", "), has)
	}
}

func lackingBuilds(held tablestore.Executables) []string {
	return slices.DeleteFunc(slices.Clone(held.OfResults), func(build string) bool {
		return slices.ContainsFunc(held.Stored, func(x tablestore.Executable) bool {
			return x.Build == build || slices.Contains(x.Program, build)
		})
	})
}

// saveExecutable writes a file in dir, if r has the content that both hashes of x stand for.
func saveExecutable(r io.Reader, x tablestore.Executable, dir, name string) error {
	content, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	isIntact := stored.Hash(content) == x.SHA256
	if !isIntact || version.BuildOf(content) != x.Build {
		return errors.New("what has arrived does not match its hash: repeat the command")
	}
	return os.WriteFile(filepath.Join(dir, name), content, 0o700)
}
