package server

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/simnode/simnode/checkpoint"
	"github.com/simnode/simnode/stored"
)

// refuseOtherFormat refuses a data folder with checkpoints that another version of the program stored in another format,
// and changes nothing in it. Their jobs could not go on here: they would fail, and what fails is removed.
func refuseOtherFormat(dir string) error {
	jobs, err := os.ReadDir(filepath.Join(dir, checkpointsFolder))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("the data directory cannot be read: %w", err)
	}
	for _, job := range jobs {
		var other *stored.FormatError
		if errors.As(checkpoint.CheckFormat(storeOf(filepath.Join(dir, checkpointsFolder, job.Name()))), &other) {
			return fmt.Errorf("data directory %s has checkpoints of %s in format %d, but this program reads format %d: finish or stop the job with the version that wrote them, or use another directory with --data",
				dir, job.Name(), other.Have, other.Want)
		}
	}
	return nil
}
