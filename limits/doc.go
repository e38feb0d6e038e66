// Package limits is part of the engine, and is not meant for use outside simnode.
// Its API may change in any release.
//
// It keeps a process within the limits of its container, and records why the process
// ended.
//
// The limits are those of the process's Linux control group (cgroup, v1 or v2) and of its
// ancestors. Where there are none, as on other systems, the package changes nothing.
//
// [KeepWithinMemory] and [OpenTerminationLog] affect the whole process, so only a main function
// should call them.
package limits
