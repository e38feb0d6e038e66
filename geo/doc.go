// Package geo reads geographic files for models written in Go, in the same way as platform
// scenarios read such files.
//
// A parameter of the type sim.File names the file. With the tag geo:"yes", it comes with its side
// files, such as a Shapefile's .dbf and .prj:
//
//	type Params struct {
//		Lakes sim.File `geo:"yes"`
//	}
//
// Positions are converted to the space that the sim.Builder has at the time: longitudes and
// latitudes of WGS 84 on the earth, and metres otherwise. On a plane, features and heights all get
// the coordinates of the first such file. Warnings about a file reach the user.
// docs/reference/geography.md describes the formats and coordinate systems.
package geo
