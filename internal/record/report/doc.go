// Package report writes the report of a run: a single HTML file that needs no network.
//
// It guarantees the following:
//
//   - The page begins with the warnings, the rounded answers, the best picture and up to two plots.
//     The other sections fold away, and are printed all the same.
//   - The page loads nothing. Styles, pictures and plots are inline, and there is no script.
//   - All text is escaped, whatever its origin. A model's picture is copied element by element,
//     from a list of allowed SVG elements. A picture with scripts or external references is
//     replaced by a note that gives the reason.
//   - Every plot has units on its axes, and is legible in light and dark mode, in print, and for
//     readers with red-green colour blindness (see package picture).
//   - The page stays below 5 MB. It says what it omits and which file has it.
//   - A run with little data (no series, no events, one region, missing values) gives a shorter
//     page, never an error.
//
// Other pages share its style and plots through [Template] and [Chart].
//
// Wall-clock figures, such as the busy time of regions, appear only on the page and are not part of
// the results.
package report
