// Package driving holds the driver part and the roads service. The service reads a scenario's
// network, demand and counts, and leaves the traffic to package roads.
package driving
