//go:build nocloud

package command

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/simnode/simnode/internal/archive"
)

// checkObjectStores refuses a command line that names an object store. Package archive would do so
// too, but some commands open their store only after they have written files or run a job.
func checkObjectStores(cmd *cobra.Command, args []string) error {
	locations := slices.Clone(args)
	cmd.Flags().Visit(func(f *pflag.Flag) {
		if takesPath(f) {
			locations = append(locations, f.Value.String())
		}
	})
	if i := slices.IndexFunc(locations, archive.IsObjectStore); i >= 0 {
		_, err := archive.Open(cmd.Context(), locations[i])
		return err
	}
	return nil
}
