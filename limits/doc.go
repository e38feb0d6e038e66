// Package limits makes a process live within the limits of its container, and say why it has ended.
//
// The limits are those of the Linux control group (cgroup, v1 or v2) of the process and of the groups above it. Where there
// are none, as on other systems, nothing changes.
//
// [KeepWithinMemory] and [OpenTerminationLog] affect the whole process, so only a main function calls them.
package limits
