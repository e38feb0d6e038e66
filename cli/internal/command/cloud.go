//go:build !nocloud

package command

import "github.com/spf13/cobra"

// checkObjectStores refuses nothing in a build that has object stores.
func checkObjectStores(*cobra.Command, []string) error { return nil }
