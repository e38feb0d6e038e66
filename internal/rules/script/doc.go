// Package script compiles the language of rules to Go closures: a typed subset of Starlark whose
// numbers have units. docs/reference/scripts.md describes it for users.
//
// Names, types and dimensions are checked when a text is compiled. Every value is plain data, so
// it can be kept in a state or sent in an event, and only a list that grows allocates. The
// package knows mathematics and distributions; all other names come from a Scope.
package script
