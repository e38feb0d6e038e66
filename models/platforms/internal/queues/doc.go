// Package queues holds the parts at which platforms and tasks wait: resources and their tickets,
// dispatchers and their responders, buffers and their porters, and tools. They share the waiting
// line, its statistics and the search for deadlocks.
package queues
