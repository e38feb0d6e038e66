package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/cluster"
	"github.com/simnode/simnode/internal/base/stored"
	"github.com/simnode/simnode/internal/base/stray"
	"github.com/simnode/simnode/internal/server/internal/replica"
)

// dataFormat lists the migrations of the layout of a node's data directory. The Raft log and the
// checkpoint stores in the directory have their own formats. A running node migrates its directory,
// even a new one, just before its first addition to the Raft log. Until then it must leave the
// directory readable for the earlier release; see cluster/upgrade.go.
func dataFormat() stored.Format[string] {
	return stored.Format[string]{Oldest: 1, Migrations: []func(string) error{
		func(string) error { return nil }, // in version 2 the log can hold sweeps
		func(string) error { return nil }, // in version 3 it can hold the hop of a job
		func(string) error { return nil }, // in version 4 it can hold the order of the queue
		func(string) error { return nil }, // in version 5 it can hold participants
		func(string) error { return nil }, // in version 6 it can hold sets that are kept apart
		func(string) error { return nil }, // in version 7 it can hold the synchronization of a job
		func(string) error { return nil }, // in version 8 it can hold the roll-over of a journal, and blocks
		func(string) error { return nil }, // in version 9 it can hold the order in which jobs end, and samples
		func(string) error { return nil }, // in version 10 it can hold jobs that are set aside
		func(string) error { return nil }, // in version 11 it can hold jobs that run side by side
		func(string) error { return nil }, // in version 12 it keeps every job that has ended
		func(string) error { return nil }, // in version 13 the bundles of ended jobs are files
		func(string) error { return nil }, // in version 14 it can hold jobs that are computed again
		func(string) error { return nil }, // in version 15 it can hold jobs that keep to one node
	}}
}

// upgradeData creates formatFile. A directory without it has unmarkedVersion.
const (
	formatFile      = "format"
	formatHeader    = "simnode node, format, sha256 "
	unmarkedVersion = 1
)

// dataVersion returns the version of a data directory, or a *stored.FormatError if format does not
// support it.
func dataVersion(dir string, format stored.Format[string]) (int, error) {
	version := unmarkedVersion
	data, err := os.ReadFile(filepath.Join(dir, formatFile))
	if err == nil {
		if err := stored.Unseal(formatHeader, data, &version); err != nil {
			return 0, fmt.Errorf("data directory %s: file %s is damaged: %w: restore it from a backup, or use another directory with --data", dir, formatFile, err)
		}
	} else if !errors.Is(err, fs.ErrNotExist) {
		return 0, fmt.Errorf("the data directory cannot be read: %w", err)
	}
	return version, format.Check("data directory "+dir, version)
}

// upgradeData migrates a data directory to the current version of format. After a crash, it repeats
// all migrations since the directory's version.
func upgradeData(dir string, format stored.Format[string]) error {
	have, err := dataVersion(dir, format)
	if err != nil || have == format.Version() {
		return err
	}
	if err := format.Upgrade("data directory "+dir, have, dir); err != nil {
		return err
	}
	data, err := stored.Seal(formatHeader, format.Version())
	if err != nil {
		return err
	}
	return stored.WriteFile(filepath.Join(dir, formatFile), data)
}

// upgradeOnce returns a function that calls upgradeData for a locked directory, until that has
// succeeded once.
func upgradeOnce(dir string) cluster.UpgradeCommit {
	var mu sync.Mutex
	isUpgraded := false
	return func() error {
		mu.Lock()
		defer mu.Unlock()
		if isUpgraded {
			return nil
		}
		err := upgradeData(dir, dataFormat())
		isUpgraded = err == nil
		return err
	}
}

// refuseOtherFormat rejects a data directory whose layout or checkpoints have an unsupported
// format, without changing it. If the node started, its jobs could not resume.
func refuseOtherFormat(dir string) error {
	if _, err := dataVersion(dir, dataFormat()); err != nil {
		return err
	}
	jobs, err := stray.ReadDirWithout(filepath.Join(dir, checkpointsDir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("the data directory cannot be read: %w", err)
	}
	for _, job := range jobs {
		var other *stored.FormatError
		if errors.As(checkpoint.CheckFormat(replica.DatabaseDir(filepath.Join(dir, checkpointsDir, job.Name()))), &other) {
			return fmt.Errorf("data directory %s has checkpoints of %s in format %d, but this program reads format %d: finish or stop the job with the version that wrote them, or use another directory with --data",
				dir, job.Name(), other.Have, other.Want)
		}
	}
	return nil
}
