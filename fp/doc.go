// Package fp gives floating-point results that are the same on every amd64 and arm64 processor.
//
// Plain Go does not. On arm64, and with GOAMD64=v3, the compiler fuses x*y + z into one operation
// with one rounding, package math included. Some functions of package math also use another method
// on each architecture. The functions here always return what package math returns in a default
// build for amd64, on a processor with fused multiply-add (FMA). Functions whose results are exact
// or correctly rounded need no replacement, such as math.Sqrt, math.Mod and math.Floor.
//
// Code whose numbers reach a result wraps each product that is added to something in [Unfused].
// "simnode portable" lists the lines where that is missing.
package fp
