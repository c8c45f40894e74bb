#include "trace/metric_info.hpp"

namespace conclave {

const std::vector<MetricInfo>& all_metrics() {
  static const std::vector<MetricInfo> all{
      {"metrics.messages_sent", "messages sent; a broadcast to n receivers counts n times"},
      {"metrics.messages_delivered", "messages delivered"},
      {"metrics.messages_duplicated", "duplicates made by link faults"},
      {"metrics.messages_dropped", "messages dropped, for any reason"},
      {"metrics.messages_dropped_by_reason.host_off", "messages dropped because a host was down"},
      {"metrics.messages_dropped_by_reason.link_off", "messages dropped because a link was down"},
      {"metrics.messages_dropped_by_reason.loss", "messages dropped by a loss rule"},
      {"metrics.messages_dropped_by_reason.partition", "messages dropped by a partition"},
      {"metrics.messages_dropped_by_reason.undecodable", "messages dropped because they could not be decoded"},
      {"metrics.bytes_sent", "bytes sent, including headers"},
      {"metrics.timers_fired", "timers that expired"},
      {"metrics.requests", "requests issued by workloads"},
      {"metrics.computations", "computations finished"},
      {"metrics.transfers", "bulk data transfers finished"},
      {"metrics.latency_ns.count", "number of messages whose latency was measured"},
      {"metrics.latency_ns.min", "minimum message latency, from sending to processing"},
      {"metrics.latency_ns.mean", "mean message latency"},
      {"metrics.latency_ns.p50", "median message latency"},
      {"metrics.latency_ns.p90", "90th percentile of message latency"},
      {"metrics.latency_ns.p99", "99th percentile of message latency"},
      {"metrics.latency_ns.max", "maximum message latency"},
      {"metrics.waited_ns.to_leave", "mean egress queueing delay, at the sender's link"},
      {"metrics.waited_ns.to_come_in", "mean ingress queueing delay, at the receiver's link"},
      {"metrics.waited_ns.to_be_handled", "mean time that an input waited for a busy agent"},
      {"sim_time_s", "simulated time of the last event"},
  };
  return all;
}

const std::vector<MetricInfo>& tcp_metrics() {
  static const std::vector<MetricInfo> all{
      {"metrics.tcp.messages", "messages written to connections; datagrams are not"},
      {"metrics.tcp.segments", "segments sent, including retransmissions"},
      {"metrics.tcp.lost_segments", "segments lost"},
      {"metrics.tcp.timeouts", "retransmission timeouts, without tail loss probes"},
      {"metrics.tcp.broken_connections", "connections that reached `user_timeout`"},
      {"metrics.tcp.reset_connections", "connections with unacknowledged data that an outage of a host ended"},
      {"metrics.tcp.queued_messages", "messages in send buffers at the end"},
      {"metrics.tcp.stalled_connections", "connections that wait for a retransmission timeout at the end"},
      {"metrics.tcp.waited_ns.for_window", "mean wait of a message for the congestion window"},
      {"metrics.tcp.waited_ns.for_buffers", "mean wait of a message for the send buffer or the receiver's window"},
      {"metrics.tcp.waited_ns.for_repair", "mean wait of a message for retransmissions"},
      {"metrics.tcp.waited_ns.at_core_links", "mean queueing delay of a message's last burst at core links"},
  };
  return all;
}

const std::vector<MetricInfo>& disk_metrics() {
  static const std::vector<MetricInfo> all{
      {"metrics.disk.writes", "records and snapshots written to disks"},
      {"metrics.disk.bytes_written", "bytes written to disks"},
      {"metrics.disk.writes_synced", "writes that a sync made durable"},
      {"metrics.disk.writes_lost", "unsynced writes that power failures lost"},
      {"metrics.disk.syncs", "syncs that finished; requests that share a group commit count once"},
      {"metrics.disk.sync_ns.mean", "mean time that a disk took for a sync, including stalls"},
      {"metrics.disk.sync_ns.p50", "median time of a sync"},
      {"metrics.disk.sync_ns.p99", "99th percentile of the time of a sync"},
      {"metrics.disk.sync_ns.max", "maximum time of a sync"},
      {"metrics.disk.wait_ns.mean", "mean time from the first request of a sync to its end"},
      {"metrics.disk.wait_ns.p50", "median wait for a sync"},
      {"metrics.disk.wait_ns.p99", "99th percentile of the wait for a sync"},
      {"metrics.disk.wait_ns.max", "maximum wait for a sync"},
      {"metrics.disk.blocked_ns", "total time that stalls blocked the syncs of the most affected disk"},
      {"metrics.disk.messages_held", "messages that waited behind a barrier; a broadcast counts once"},
      {"metrics.disk.recoveries", "restarts from a disk"},
      {"metrics.disk.utilisation", "share of the run in which the busiest disk was syncing"},
      {"metrics.disk.utilisation_under_load", "highest share of the time with open work in which a disk synced"},
  };
  return all;
}

}  // namespace conclave
