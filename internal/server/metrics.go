package server

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/simnode/simnode/internal/protocol/control"
	"github.com/simnode/simnode/sim"
)

// collector computes a node's metrics at the time of each scrape. Times are in seconds. Values that
// the node does not know are omitted.
type collector struct{ n *Node }

// Describe implements prometheus.Collector. It describes nothing, because the set of metrics
// depends on the node's state.
func (c *collector) Describe(chan<- *prometheus.Desc) {}

// jobLabel is the label for a job's ID. It cannot be "job": Prometheus sets that label to the name
// of the scrape job.
const jobLabel = "job_id"

// samples sends metrics to a scrape.
type samples struct{ to chan<- prometheus.Metric }

// put sends one metric. labels alternates names and values.
func (s samples) put(kind prometheus.ValueType, name, help string, value float64, labels ...string) {
	var names, values []string
	for i := 0; i+1 < len(labels); i += 2 {
		names, values = append(names, labels[i]), append(values, labels[i+1])
	}
	s.to <- prometheus.MustNewConstMetric(prometheus.NewDesc("simnode_"+name, help, names, nil), kind, value, values...)
}

func (s samples) gauge(name, help string, value float64, labels ...string) {
	s.put(prometheus.GaugeValue, name, help, value, labels...)
}

func (s samples) counter(name, help string, value uint64, labels ...string) {
	s.put(prometheus.CounterValue, name, help, float64(value), labels...)
}

// Collect implements prometheus.Collector.
func (c *collector) Collect(to chan<- prometheus.Metric) {
	s := samples{to}
	status := c.n.loop.published.Load()
	c.cluster(s)
	c.health(s)
	c.resources(s)
	c.jobs(s)
	c.owners(s)
	c.sweeps(s)
	c.coordinator(s, status)
	c.agent(s, status)
	c.regions(s)
	c.saved(s)
	c.links(s)
	c.n.loop.grantWaits.Collect(to)
}

// saved collects the metrics of checkpoints and their copies in the archive.
func (c *collector) saved(s samples) {
	for _, job := range c.n.machine.state.Load().Jobs {
		if job.Phase.Ended() {
			continue
		}
		s.gauge("recoveries", "Number of times a job rolled back to a checkpoint or to its start.", float64(job.Recoveries), jobLabel, job.ID)
		if n := job.Newest(); n != nil {
			s.gauge("checkpoint_number", "Newest checkpoint of a job.", float64(n.Number), jobLabel, job.ID)
			s.gauge("checkpoint_time_seconds", "Simulated time of the newest checkpoint of a job.", n.At.Seconds(), jobLabel, job.ID)
		}
		if n := archivedUpTo(job); n > 0 {
			s.gauge("archived_checkpoint_number", "Newest checkpoint of a job in the archive.", float64(n), jobLabel, job.ID)
		}
	}
	if a := c.n.exec.archiver.Load(); a != nil {
		_, trouble := a.has()
		s.gauge("archive_trouble", "1 if this node cannot copy checkpoints to the archive.", boolValue(trouble != ""), jobLabel, a.job.ID)
	}
}

func (c *collector) cluster(s samples) {
	leader, term := c.n.cluster.Leader()
	s.gauge("leader", "1 if this node is the coordinator.", boolValue(leader == c.n.config.Name))
	s.gauge("term", "Term of the coordinator.", float64(term))
	m := c.n.cluster.Metrics()
	s.counter("elections_won_total", "Elections that this node won.", m.Elections)
	s.gauge("log_committed_index", "Index of the last committed log entry.", float64(m.Committed))
	s.gauge("log_applied_index", "Index of the last log entry applied by this node.", float64(m.Applied))
	s.gauge("log_disk_full", "1 if the log's disk is full.", boolValue(m.DiskFull))
	s.gauge("voters", "Number of voters.", float64(m.Voters))
	s.gauge("nodes", "Nodes by gossip state.", float64(m.Alive), "state", "alive")
	s.gauge("nodes", "Nodes by gossip state.", float64(m.Dead), "state", "dead")
	s.gauge("gossip_health", "Gossip health score of this node; 0 is best.", float64(m.Health))
	for _, node := range c.n.cluster.Nodes() {
		if !node.LastHeard.IsZero() {
			s.gauge("heartbeat_age_seconds", "Time since the last message from a node.", time.Since(node.LastHeard).Seconds(), "node", node.Name)
		}
	}
	s.gauge("loop_idle_seconds", "Time since the control loop last made progress.", time.Since(c.n.loop.published.Load().at).Seconds())
	if certs := c.n.config.Certs; certs != nil {
		s.gauge("certificate_remaining_seconds", "Time until a certificate of this node's chain expires.", time.Until(certs.Expires()).Seconds())
	}
	s.gauge("epoch", "Latest epoch assigned by the log.", float64(c.n.machine.state.Load().LastEpoch))
	s.counter("unreadable_messages_total", "Malformed messages received.", c.n.refused.total())
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}

// coordinator collects the coordinator's metrics. Only the leader has those of the runs.
func (c *collector) coordinator(s samples, status *loopStatus) {
	n := &status.coordCounts
	const refused = "Messages refused, by reason: wrong epoch, coordinator term or member process."
	s.counter("refused_total", refused, n.OtherEpoch, "by", "coordinator", "reason", "epoch")
	s.counter("refused_total", refused, n.OtherTerm, "by", "coordinator", "reason", "term")
	s.counter("refused_total", refused, status.agentCounts.OtherEpoch, "by", "agent", "reason", "epoch")
	s.counter("refused_total", refused, status.agentCounts.OldTerm, "by", "agent", "reason", "term")
	s.counter("refused_total", refused, status.agentCounts.OtherProcess, "by", "agent", "reason", "process")
	s.counter("reports_received_total", "Report frames received by the coordinator.", n.Reports)
	s.counter("grants_sent_total", "Region bounds granted by the coordinator.", n.Grants)
	s.counter("grant_messages_total", "Grant and window messages sent by the coordinator.", n.Messages)
	s.counter("cuts_total", "Cuts made by the coordinator.", n.Cuts)
	s.counter("balance_changes_total", "New maps adopted under this coordinator.", n.Balances)
	s.counter("takeovers_total", "Jobs taken over from another coordinator.", n.Takeovers)
	for i := range status.runs {
		k := &status.runs[i].CoordinatorStatus
		s.run(k)
		if k.Running {
			factor := max(stretchOf(c.n.machine.state.Load().Job(k.Job), k.Floor), 1)
			s.gauge("job_stretch", "Factor by which a paced job stretches its periods; 1 at full detail.", float64(factor), jobLabel, k.Job)
		}
	}
	if len(status.runs) > 0 && status.runs[0].Running {
		s.oldestRun(&status.runs[0].CoordinatorStatus)
	}
}

// run collects the metrics that tell runs apart by their jobs or nodes.
func (s samples) run(k *control.CoordinatorStatus) {
	for _, m := range k.Members {
		s.gauge("member_silent_seconds", "Time since a member was last heard from.", m.Silent.Seconds(), "node", m.Name)
		s.counter("member_events_total", "Events that a member has handled in its job.", m.Events, "node", m.Name)
		s.gauge("member_backlog", "1 if a member is applying backpressure.", boolValue(m.Backlog), "node", m.Name)
	}
	s.gauge("checkpoint_trouble", "1 if the last checkpoint of a job could not be stored.", boolValue(k.Unsaved != ""), jobLabel, k.Job)
	if !k.Running {
		return
	}
	s.gauge("job_simulated_seconds", "Simulated time before which all events of a job have run.", k.Floor.Seconds(), jobLabel, k.Job)
	s.gauge("load_imbalance", "Load of the busiest worker relative to the mean.", k.Load.Imbalance, jobLabel, k.Job)
	s.gauge("balance_pause_seconds", "How long the run stopped for the last new map.", k.Load.Pause.Seconds(), jobLabel, k.Job)
}

// oldestRun collects the metrics that name no job.
func (s samples) oldestRun(k *control.CoordinatorStatus) {
	s.gauge("simulated_seconds", "Simulated time before which all events of the oldest run have run.", k.Floor.Seconds())
	s.gauge("cap_seconds", "Simulated time that no region passes before the next cut, stop time or end.", k.Cap.Seconds())
	for i, l := range k.Load.Regions {
		s.gauge("region_busy_ratio", "Fraction of recent wall time in which a worker ran a region.", l.Busy, "region", strconv.Itoa(i))
	}
	for i, r := range k.Regions {
		id := strconv.Itoa(i)
		s.gauge("region_lag_seconds", "How far the bound of a region is below simnode_cap_seconds.", lag(k.Cap, r.Given), "region", id)
		s.gauge("region_effective_seconds", "Time of the earliest event that a region has or may still receive.", r.Effective.Seconds(), "region", id)
	}
}

func lag(to, given sim.Time) float64 { return max(to.Seconds()-given.Seconds(), 0) }

func (c *collector) agent(s samples, status *loopStatus) {
	n := &status.agentCounts
	s.counter("batches_sent_total", "Event frames sent to other nodes.", n.BatchesOut)
	s.counter("batch_bytes_sent_total", "Bytes of event frames sent.", n.BytesOut)
	s.counter("batches_received_total", "Event frames received.", n.BatchesIn)
	s.counter("batch_bytes_received_total", "Bytes of event frames received.", n.BytesIn)
	s.counter("observation_frames_sent_total", "Observation frames sent to the recorder.", n.ObservedOut)
	s.counter("observation_bytes_sent_total", "Bytes of observation frames sent to the recorder.", n.ObservedBytes)
	s.counter("reports_sent_total", "Reports sent to the coordinator.", n.Reports)
	s.counter("grants_taken_total", "Bounds received from the coordinator.", n.Grants)
	s.gauge("loop_inputs", "Size of the control loop's last input batch.", float64(status.inputs))
	s.gauge("links_waiting_bytes", "Bytes queued because links are full.", float64(status.outputs))
	s.gauge("stage", "1 for the current job state of this node.", 1, "stage", string(status.agent.Stage))
}

// regions collects the metrics of this node's regions.
func (c *collector) regions(s samples) {
	share := c.n.exec.published.Load()
	if share == nil || !share.ready.Load() {
		return
	}
	for _, r := range share.part.Stats() {
		id := strconv.Itoa(r.Region)
		s.counter("region_events_total", "Events that a region has handled in the current job.", r.Events, "region", id)
		s.gauge("region_queue", "Events that are pending in a region.", float64(r.Queued), "region", id)
		s.gauge("region_entities", "Entities in a region.", float64(r.Entities), "region", id)
		s.gauge("region_ghosts", "Ghosts in a region.", float64(r.Ghosts), "region", id)
		s.gauge("region_grant_seconds", "Bound below which a region may run.", r.Bound.Seconds(), "region", id)
		s.gauge("region_next_seconds", "Time of the next event of a region.", r.Next.Seconds(), "region", id)
	}
}

// links collects the metrics of the links to other nodes and of their shared port.
func (c *collector) links(s samples) {
	for _, p := range c.n.cluster.LinkStats() {
		l := &p.Link
		s.gauge("link_up", "1 if the peer is responding.", boolValue(p.Up), "node", p.Name)
		s.gauge("link_backlog_bytes", "Bytes awaiting acknowledgement.", float64(p.Backlog), "node", p.Name)
		s.counter("link_messages_sent_total", "Messages sent over a link.", l.MessagesSent, "node", p.Name)
		s.counter("link_messages_received_total", "Messages received over a link.", l.MessagesReceived, "node", p.Name)
		s.counter("link_bytes_sent_total", "Bytes sent over a link.", l.BytesSent, "node", p.Name)
		s.counter("link_bytes_received_total", "Bytes received over a link.", l.BytesReceived, "node", p.Name)
		s.counter("link_resent_frames_total", "Frames retransmitted after a connection failure.", l.Resent, "node", p.Name)
		s.counter("link_duplicate_frames_total", "Duplicate frames received.", l.Duplicates, "node", p.Name)
		s.counter("link_refused_frames_total", "Frames refused: malformed, or from another process, cluster or version.", l.Refused, "node", p.Name)
		s.counter("link_replaced_total", "Number of times the peer process was replaced.", l.Replaced, "node", p.Name)
		s.counter("link_connections_total", "Connections made.", p.Connects, "node", p.Name)
		s.counter("link_lost_connections_total", "Connections lost.", p.Lost, "node", p.Name)
	}
	n := c.n.cluster.PortCounts()
	s.counter("port_accepted_total", "Connections accepted.", n.Accepted)
	s.counter("port_refused_total", "Connections refused during the handshake.", n.Refused)
	s.counter("port_evicted_total", "Connections closed because too many handshakes were pending.", n.Evicted)
}
