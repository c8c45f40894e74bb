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

}  // namespace conclave
