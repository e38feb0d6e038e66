// Package written carries out the rule for the files of an output directory: a command checks
// everything before it touches anything, and in doubt it keeps. This package promises:
//
//   - A file that simnode did not write, or that was changed since, is never replaced or removed.
//   - Recorded inputs cannot be computed again, so they are never lost. Before a table of inputs is
//     replaced or removed, it gets a folder below EarlierInputs, which simnode never removes.
//   - Results are exchanged whole. While a directory has results, new ones are made elsewhere, and
//     Deliver exchanges them at the end. If that fails, the earlier results return.
//   - Only "not found" means that a file is absent. Any other error ends the operation. A function
//     that returns no error gives the answer that keeps the file.
//
// The caller's share is to call the functions named Check, which change nothing, before its first
// change. Package saved knows the files that a stopped run needs, and package scenario the files
// that a command reads.
//
// An output directory has a record, the file .written, with the size and hash of each file that
// simnode has put there. A file is simnode's own if it matches a line of the record. The line is
// added before the file gets its name, so that a kill at any moment leaves no own file unrecorded.
// The record holds no path, and so stays valid if the directory is copied or moved. A name that
// ends in .partial is a file in the making, which has no line.
package written
