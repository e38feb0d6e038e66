// Package airspace is a model of the air traffic of a country over a day.
//
// The model guarantees that every flight of the table departs at its rate, flies the great circle
// at its speed and is removed when it arrives; that every radar detects, at each scan, exactly the
// visible aircraft in its range; and that every loss of separation between two aircraft en route is
// recorded once, at the first look (an aircraft's periodic check) that sees it. The tests verify
// this record by record.
//
// An aircraft publishes one motion for its whole flight, so perception costs a query and no
// message. Its state is 16 bytes: the route, the departure and the level say where it is at any
// time.
package airspace
