package command

// A model must find the same time zones in a container image, which has none, as on its author's
// machine.
import _ "time/tzdata"
