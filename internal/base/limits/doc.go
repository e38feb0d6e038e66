// Package limits keeps a process within the limits of its container, and records why the process
// ended.
//
// The limits are those of the process's Linux control group (cgroup, v1 or v2) and of its
// ancestors. Where there are none, as on other systems, the package changes nothing.
//
// [KeepWithinMemory] and [OpenTerminationLog] affect the whole process, so only a main function
// should call them.
package limits
