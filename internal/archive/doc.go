// Package archive keeps copies of a run's checkpoints in a location that outlives the machines that
// ran it: a directory, ideally on another disk or a network file system, or an object store: S3,
// Google Cloud Storage or Azure Blob Storage.
//
// A run does not execute in its archive. Fetch and FetchFiles create, on any machine, the local
// files from which it resumes. DESIGN.md describes the guarantees and the layout of the objects.
//
// # Terms
//
//   - bucket: a collection of objects addressed by key, in a directory or object store
//   - piece: an object that contains a byte range of a recorded file
//   - span: a byte range of a recorded file that a checkpoint takes from the pieces of one epoch
package archive
