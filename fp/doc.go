// Package fp gives floating-point results that are the same on every processor of an architecture.
//
// Plain Go does not on amd64: math.Exp, and math.Pow with it, uses fused multiply-add (FMA) if the
// processor has it, and with GOAMD64=v3 the compiler fuses x*y + z everywhere, package math
// included. The functions here always return what package math returns in a default build on a
// processor with FMA. math.Sqrt, math.Log and math.Hypot do not vary and need no replacement.
//
// Other architectures have no such variants. There this package defers to package math and lets the
// compiler fuse, so that their digests and stored runs remain valid.
//
// Code whose numbers reach a result wraps each product that is added to something in [Unfused].
// "GOAMD64=v3 go test ./fp" lists the lines where that is missing.
package fp
