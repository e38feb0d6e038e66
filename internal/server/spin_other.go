//go:build !linux

package server

import "errors"

// whileIdle does nothing on this system.
func whileIdle(func() bool) error { return errors.ErrUnsupported }
