// Package record turns a run's ordered stream of observations into statistics and files.
//
// A Recorder always computes statistics, and writes CSV or Parquet files as its Options ask. Its
// results are bit-identical for any number of regions and workers, and after any number of resumes
// (see Recorder.Save and Resume). DESIGN.md describes the guarantees, the files, resuming and the
// accuracy of quantiles.
package record
