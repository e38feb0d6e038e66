// Package sensing holds the parts by which platforms learn of each other: sensors, trackers,
// radios, jammers, heartbeats and their monitors. Sensors and radios share antennas and the line of
// sight.
package sensing
