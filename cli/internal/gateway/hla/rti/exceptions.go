package rti

import (
	"fmt"
	"strings"

	"github.com/simnode/simnode/cli/internal/gateway/hla/fedpb"
)

// internalError is the one exception that every service may throw.
const internalError = "RTIinternalError"

// throw ends the service with one of the standard's exceptions. Nearly every argument of every
// service can cause one, so they unwind to try as errors do within encoding/json. A service checks
// everything before it changes anything.
func throw(name, format string, args ...any) {
	details := strings.ToValidUTF8(fmt.Sprintf(format, args...), "?")
	panic(&fedpb.Exception{Name: name, Details: details})
}

func require(ok bool, name, format string, args ...any) {
	if !ok {
		throw(name, format, args...)
	}
}

// try returns what do throws.
func try(do func()) (thrown *fedpb.Exception) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case *fedpb.Exception:
			thrown = p
		default:
			panic(p)
		}
	}()
	do()
	return nil
}

// limits bound what peers can make the RTI hold. docs/reference/hla-services.md states them.
type limits struct {
	federations int
	// These count within one federation.
	federates, objects, regions, names, points int
	// entries bounds the declarations and associations of one federate.
	entries int
}

func defaultLimits() limits {
	return limits{federations: 64, federates: 256, objects: 1 << 20, regions: 1 << 20,
		names: 1 << 20, points: 1024, entries: 1 << 23}
}

const (
	maxNameBytes     = 256
	maxTagBytes      = 64 << 10 // of a synchronization point
	maxRepeatedBytes = 8 << 20  // of the tag of a request, times the objects that it is for
	maxRegionsAtOnce = 1024     // of one attribute, interaction or subscription
	maxPairs         = 1 << 20  // of attribute and region in one call
	maxDimensions    = 32       // of one region
	maxFormerNames   = 4096     // of federates that have resigned
	maxNotesOfMOM    = 5        // of one federate
	maxModules       = 128      // of one call
	maxModuleBytes   = 32 << 20 // of one call, unpacked
)

func within(n, limit int, what string) {
	if n > limit {
		throw(internalError, "there would be %d %s, but the limit is %d; use fewer", n, what, limit)
	}
}

// next draws a handle. None is used twice, so that a stale one never means something else.
func next(last *uint32) uint32 {
	require(*last < firstManaged-1, internalError, "no handles are left; create a new federation")
	*last++
	return *last
}
