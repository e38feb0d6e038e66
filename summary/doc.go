// Package summary holds the answer of a run. A program gets a [Summary] from package session, or
// decodes one from summary.json, and finds the model's answers in its [Results].
//
// # For simnode itself
//
// The other names write the final output of a run: the summary, the model's results and pictures,
// and the HTML report. They may change. The package guarantees:
//
//   - The summary has the same form in one process, on local nodes and in a cluster. Its keys and
//     their order are stable.
//   - The summary is written last, so a directory that has one holds all the files that it lists.
//   - If a model's results or pictures return an error or panic, the error names the model.
//   - A result that is NaN or infinite becomes null and is named in a warning.
//   - Control characters in a summary are escaped.
//   - File names that come from a model are validated.
package summary
