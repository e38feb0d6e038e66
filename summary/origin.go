package summary

import "github.com/simnode/simnode/internal/base/version"

// Origin says what a program was built from: the release of simnode, the model's module and
// revision, and the version and flags of Go.
type Origin = version.Origin
