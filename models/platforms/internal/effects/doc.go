// Package effects holds the parts that change the strength or the stores of other platforms: the
// effector with its table of outcomes, the aggregate, which shares its strength among its members,
// and combat, which exchanges fire with other simulators.
package effects
