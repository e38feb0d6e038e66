// Package view implements the live view, with which users watch and steer a run. A Viewer answers
// the calls of the page in package web and of commands such as step and inspect.
//
// The present is read from the run itself, between the time slices of its regions, and only on
// request. Pausing, stepping by a duration and running to a time all cap the run's grants.
//
// Whatever a parallel run cannot do is done by a replay: the same program in one region, restored
// from the nearest checkpoint. Since results do not depend on the partition, a replay shows exactly
// what the run did or will do. Replays are used for going back, for single events and for traces.
// While there are breakpoints the replay leads, and its time is one more cap on the run. No call
// writes to the run, so none can change its result.
package view
