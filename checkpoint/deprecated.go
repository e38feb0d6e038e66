package checkpoint

import "github.com/simnode/simnode/internal/base/stored"

// FormatError reports data in a format that this program cannot read.
//
// Deprecated: Use [stored.FormatError], which is the same type.
type FormatError = stored.FormatError
