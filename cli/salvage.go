package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/simnode/simnode/record"
	"github.com/simnode/simnode/server"
	"github.com/simnode/simnode/sim"
)

// watchDisk gives up a run that stands still on a full disk. Its nodes cannot, since even a failure has to be
// written to their log.
func (p *pack) watchDisk(ctx context.Context, id string, giveUp func(error)) {
	reached := sim.Time(-1)
	for {
		select {
		case <-time.After(unableWait):
		case <-ctx.Done():
			return
		}
		if j := p.job(ctx, id); j != nil && j.Progress != nil && j.Progress.Now != reached {
			reached = j.Progress.Now
			continue
		}
		probe := filepath.Join(p.dir, "probe")
		if err := errors.Join(os.WriteFile(probe, make([]byte, 64<<10), 0o600), os.Remove(probe)); record.DiskFull(err) {
			giveUp(fmt.Errorf("the run cannot continue: no space left on the disk of %s; free some space and run again", filepath.Dir(p.dir)))
			return
		}
	}
}

// salvage stops the nodes of a failed run and moves the longest of their recordings to the output folder,
// since their own folders are about to be removed.
func (r *nodesRun) salvage(p *pack) error {
	var folders []string
	for _, c := range p.list() {
		c.kill() // a node that ends in order removes its folder
		folders = append(folders, server.Recordings(filepath.Join(p.dir, c.name))...)
	}
	longest, most := "", int64(0)
	for _, dir := range folders {
		if size := sizeOfFiles(dir); size > most {
			longest, most = dir, size
		}
	}
	if longest == "" {
		return nil
	}
	var err error
	for _, dir := range folders {
		if dir != longest {
			err = errors.Join(err, os.RemoveAll(dir)) // makes room on a full disk
		}
	}
	files, failed := r.salvager.Take(longest)
	if files > 0 {
		r.progress.say("the rows recorded so far are in " + r.dir)
	}
	if err = errors.Join(err, failed); err != nil {
		return fmt.Errorf("not all recorded rows could be kept: %w", err)
	}
	return nil
}

// sizeOfFiles adds up the files of a folder, as far as it can be read.
func sizeOfFiles(dir string) (size int64) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if info, err := e.Info(); err == nil {
			size += info.Size()
		}
	}
	return size
}
