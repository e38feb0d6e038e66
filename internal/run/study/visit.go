package study

// Ask runs a command of "k8s store" in a pod, and decodes the JSON that it prints.
type Ask func(answer any, args ...string) error

// A Visit has questions for the pod with which a client reaches a store. It comes before
// that pod's own work, which an error prevents.
type Visit func(Ask) error
