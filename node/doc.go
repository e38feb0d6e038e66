// Package node is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It is the simulation engine. It partitions a program into regions, each with its own
// event queue, runs them on workers under grants, and migrates entities between them at cuts.
//
// [Run] runs a whole program in one process, [Part] runs one member's regions of a cluster job, and
// [Stepper] runs a single region event by event. The digest, the results and the order of
// observations depend only on the program, never on the number of regions, workers or processors.
// DESIGN.md explains why.
//
// # Terms
//
//   - world: the state that all regions of a run share
//   - directory: the world's table that maps entity IDs to places
//   - slot: an entity's index in its region
//   - generation: a number that distinguishes the successive entities in a slot
//   - place: a region, generation and slot, packed into one word
//   - view: the published state that one region can see; unrelated to the live view
//   - scene: the spatial index of the visible entities
//   - pending: a publication is pending until it becomes visible, and an event until it is handled
//   - marks: an entity's flags
//   - hidden: the flag of an entity that has hidden itself since it last published
//   - settled: the flag of an entity whose ghost list stays valid until its motion changes
//   - lead: the distance by which an entity's jumps have put it ahead of what its speed limit
//     allows
//   - day: an interval of simulated time in the event queue
//   - bucket: the events of one day
//   - ring: the buckets of the coming days
//   - open day: the day whose events are being run
//   - late event: an event that is queued for the open day or an earlier one
//   - far event: an event that lies beyond the ring
//   - inbox: the messages that a region has yet to take in
//   - outbox: the messages that a region has collected for another region
//   - blob: a payload that is too large for a message
//   - piece: the part of a frame that one region sends to one member
//   - segment: a section of a piece, such as the events for one region
//   - capture: a checkpoint that is being written while regions run
//   - era: a number in a queued event that indicates which checkpoints the event precedes
//   - freeze, thaw: to take a snapshot of a queue for a capture, and to release that snapshot
//   - roll: to choose the unchanged entities that a checkpoint rewrites
//   - window: in choose.go, an interval of one lookahead that starts with an event
//   - review: a cut at which a run reconsiders its number of regions
//   - settle: to end a round or a speculative window, and pass on what was sent
//   - attempt: one turn of an event in a speculative window
//   - postpone: to end a speculative window before an event that cannot be undone
//   - bin: an interval of simulated time in which a region's events are counted
//   - handover: the passing of states to new regions within one process; unrelated to the handover
//     of a job
package node
