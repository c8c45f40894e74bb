// The metric catalogue's entries that belong to no family. outcomes/outcome_keys.cpp has the others.

#include <fmt/format.h>

#include <algorithm>

#include "core/results/metric_catalogue.hpp"

namespace conclave {

namespace {

std::vector<ResultKeys> performance_keys() {
  return {
      {summary_keys("latency_ns"), "latency of the measured work, from its offer to its completion"},
      {"latency_histogram[]{up_to_ns count}", "the same latencies in buckets, if a sweep has this list as a metric"},
      {"completed_per_s", "throughput"},
      {"completed_share%", "completed units, as a share of those offered and not excused"},
      {"messages_per_unit", "messages sent in the period of the work, per completed unit"},
      {"bytes_per_unit", "bytes sent in the period of the work, per completed unit"},
      {"cost_per_unit", "cost of all model calls, per completed unit"},
      {"joules_per_unit", "energy of the hosts that have wattages, per completed unit"},
      {"offered completed", "units that were offered after the warm-up, and those of them that completed"},
      {"failed", "units that were offered after the warm-up, and were given up, rejected or lost"},
      {"not_counted", "units after the warm-up that `offered` leaves out, because an agent was Byzantine or down"},
      {"longest_gap_ns", "the longest time in which work waited and none completed"},
      {"saturated", "whether the backlog kept growing"},
      {"kind$", "the measured kind of work, which `measure` selects"},
  };
}

std::vector<ResultKeys> work_timing_keys() {
  return {
      {summary_keys("latency_ns"), "latency, from the offer to the completion"},
      {summary_keys("wait_ns"), "time from the offer to the start"},
      {summary_keys("service_ns"), "time from the start to the completion"},
      {"completed_per_s", "throughput in the measurement period"},
      {"from_ns until_ns completed_in_period", "the measurement period, and the units completed in it"},
      {"longest_gap_ns longest_gap_from_ns", "the longest time in which work waited and none completed, and its start"},
      {"later_gap_ns later_gap_from_ns", "the longest such gap in service after the first completion, and its start"},
      {"active_until_ns", "the later end of the period and of the last unit"},
      {"saturated backlog_growth_per_s bottleneck$", "whether the backlog kept growing, how fast, and why"},
      {"left_out{byzantine down in_flight}", "units that `work` leaves out, by their reason"},
      {"bottleneck_host$", "the host whose link or processor is that bottleneck"},
      {"definition$", "what a unit is"},
  };
}

std::vector<ResultKeys> waits_keys() {
  const auto parts = [](std::string_view key) {
    return fmt::format(
        "{}{{travel link fault_delay tcp handling stopped computation transfer disk execution timer later_work "
        "earlier_work}}",
        key);
  };
  const std::string times = "mean_ns median_ns slowest_ns", circumstance = "position what$ agent$ text$ " + times;
  return {
      {"units without_path", "completed units whose critical path is known, and the other units"},
      {"walked", "units whose paths give the parts; fewer than `units` if the paths are very long"},
      {parts("mean_ns"), "one part of the mean latency; the parts add up to it"},
      {parts("median_ns"), "one part of the mean latency of the middle 10% of the units"},
      {parts("slowest_ns"), "one part of the mean latency of the slowest 5% of the units"},
      {fmt::format("timers[]{{name$ option$ length_ns {}}}", times), "the part `timer`, by timer"},
      {fmt::format("timers[]{{faults[]{{{}}}}}", circumstance), "the faults that stood beside that timer; an estimate"},
      {fmt::format("faults[]{{position name$ {}}}", times), "the part `fault_delay`, by entry of `faults`"},
      {fmt::format("circumstances[]{{part$ {}}}", circumstance), "the faults that stood beside the other parts"},
  };
}

std::vector<ResultKeys> time_series_keys() {
  return {
      {"from_ns until_ns", "the measurement period after the warm-up"},
      {"begun done failed", "units offered, completed and failed in that period"},
      {"done_per_s", "throughput after the warm-up"},
      {"open", "mean number of open units"},
      {summary_keys("latency_ns") + " " + summary_keys("service_ns"), "latency and service time after the warm-up"},
      {"longest_gap_ns longest_gap_from_ns", "the longest time in which work waited and none completed, and its start"},
      {"later_gap_ns later_gap_from_ns", "the longest such gap in service after the first completion, and its start"},
      {"finished_by_s", "the end of the last step, if all work has ended"},
      {"steps[]{at_s length_s begun_per_s done_per_s failed_per_s open latency_ns latency_max_ns}", "the time series"},
      {"definition$ same_as$", "what a unit is, and the kind's other name"},
  };
}

std::vector<ResultKeys> network_keys() {
  return {
      {"messages_sent", "messages sent; a broadcast to n receivers counts n times"},
      {"messages_to_self", "those of `messages_sent` that an agent addressed to itself; they use no link"},
      {"messages_delivered", "messages delivered"},
      {"messages_to_crashed", "those of `messages_delivered` that reached a crashed agent"},
      {"faults[]{entry$ messages crashes leaders[]$}",
       "what each fault did, and whom its `[leader]` selected; a link fault counts only dropped messages"},
      {"faults[]{affected_deliveries}",
       "deliveries that a link fault delayed, or of all copies of what it duplicated, if `expect` or a sweep asks"},
      {"messages_duplicated", "duplicates made by link faults"},
      {"messages_dropped", "messages dropped, for any reason"},
      {"messages_dropped_unsent",
       "those of them that a dead sender still had in its queue at the end; they have no event"},
      {"messages_dropped_by_reason{host_off}", "messages dropped because a host was down"},
      {"messages_dropped_by_reason{link_off}", "messages dropped because a link was down"},
      {"messages_dropped_by_reason{loss}", "messages dropped by a loss rule"},
      {"messages_dropped_by_reason{partition}", "messages dropped by a partition"},
      {"messages_dropped_by_reason{undecodable}", "messages dropped because they could not be decoded"},
      {"messages_dropped_by_reason{range}", "messages to a named receiver that was out of range"},
      {"bytes_sent", "bytes sent, including headers"},
      {"timers_fired", "timers that expired"},
      {"requests", "requests issued by workloads"},
      {"computations", "computations finished"},
      {"transfers", "bulk data transfers finished"},
      {"latency_ns{count}", "number of messages whose latency was measured"},
      {"latency_ns{min}", "minimum message latency, from sending to processing"},
      {"latency_ns{mean}", "mean message latency"},
      {"latency_ns{p50}", "median message latency"},
      {"latency_ns{p90}", "90th percentile of message latency"},
      {"latency_ns{p99}", "99th percentile of message latency"},
      {"latency_ns{max}", "maximum message latency"},
      {"waited_ns{to_leave}", "mean egress queueing delay, at the sender's link and at core links"},
      {"waited_ns{to_come_in}", "mean ingress queueing delay, at the receiver's link"},
      {"waited_ns{to_be_handled}", "mean time that an input waited for a busy agent"},
      {"latency_ns{quantiles_within$}", "error bound of these percentiles"},
      {"messages_by_kind{NAME}", "messages sent of one kind; an envelope hides the kind inside it"},
      {"enclosed_by_kind{NAME}", "messages sent inside envelopes, by their innermost kind"},
      {"hosts[]{host$ agents sending+ receiving+ handling+ computing% waited_ns}", "utilisation of the busiest hosts"},
      {"hosts[]{computing_ns}", "core time of a host's computations in the whole run, at its full speed"},
      {"period{from_ns until_ns estimated}", "the period of all utilisations: from the first offer to the last work"},
      {"energy{joules hosts[]{host$ joules}}", "energy in that period, of the hosts that have wattages"},
      {"links[]{link$ mean+ peak+ waited_ns}", "utilisation of the busiest core links, and the total wait for each"},
  };
}

std::vector<ResultKeys> tcp_keys() {
  return {
      {"messages", "messages written to connections; datagrams are not"},
      {"segments", "segments sent, including retransmissions"},
      {"lost_segments", "segments lost"},
      {"timeouts", "retransmission timeouts, without tail loss probes"},
      {"broken_connections", "connections that reached `user_timeout`"},
      {"reset_connections", "connections with unacknowledged data that an outage of a host ended"},
      {"queued_messages", "messages in send buffers at the end"},
      {"stalled_connections", "connections that wait for a retransmission timeout at the end"},
      {"waited_ns{for_window}", "mean wait of a message for the congestion window"},
      {"waited_ns{for_buffers}", "mean wait of a message for the send buffer or the receiver's window"},
      {"waited_ns{for_repair}", "mean wait of a message for retransmissions"},
      {"waited_ns{at_core_links}", "mean queueing delay of a message's last burst at core links"},
  };
}

std::vector<ResultKeys> disk_keys() {
  return {
      {"writes", "records and snapshots written to disks"},
      {"bytes_written", "bytes written to disks"},
      {"writes_synced", "writes that a sync made durable"},
      {"writes_lost", "unsynced writes that power failures lost"},
      {"syncs", "syncs that finished; requests that share a group commit count once"},
      {"sync_ns{mean}", "mean time that a disk took for a sync, including stalls"},
      {"sync_ns{p50}", "median time of a sync"},
      {"sync_ns{p99}", "99th percentile of the time of a sync"},
      {"sync_ns{max}", "maximum time of a sync"},
      {"wait_ns{mean}", "mean time from the first request of a sync to its end"},
      {"wait_ns{p50}", "median wait for a sync"},
      {"wait_ns{p99}", "99th percentile of the wait for a sync"},
      {"wait_ns{max}", "maximum wait for a sync"},
      {"blocked_ns", "total time that stalls blocked the syncs of the most affected disk"},
      {"messages_held", "messages that waited behind a barrier; a broadcast counts once"},
      {"recoveries", "restarts from a disk"},
      {"utilisation%", "share of the period in which the busiest disk was syncing"},
      {"utilisation_under_load%", "highest share of the time with open work in which a disk synced"},
      {"sync_ns{quantiles_within$} wait_ns{quantiles_within$}", "error bound of these percentiles"},
      {"busiest$ bottleneck", "the busiest disk, and whether it is the bottleneck"},
  };
}

std::vector<ResultKeys> run_keys() {
  return {
      {"sim_time_s", "simulated time of the last event"},
      {"settled_at_ns", "when all work had settled"},
      {"stopped_at_ns", "the end of a run with `stop_after_work` or without `stop_at`"},
      {"wall_time_s", "wall-clock time of the run"},
      {"verdict$ checks[]{name$ verdict$ state$ detail$ kind$ judged values{...} subject{...} "
       "cases{held violated excused undecided}} "
       "expectations[]{name$ met detail$}",
       "the verdicts"},
      {"warnings[]$ notes[]$ advisories[]{level$ kind$ text$ values{...}}", "the warnings and notes"},
      {"declared_figures{...}", "the main figures of your own outcomes"},
      {"causes[]$ cause_test{...}", "possible and tested causes of a failure"},
      {"fingerprint$ decisions_fingerprint$", "hashes of all events, and of the decisions"},
      {"scenario$ scenario_hash$ title$ seed version$ executor$ network$ simgrid$", "provenance of the run"},
      {"columns_read{...} inputs{...} drawn{...}", "the files that were read, and the faults that `swarm` sampled"},
      {"outputs{...}", "the files of applications that the result folder keeps; only in verdict.json"},
      {"busiest_resources[]{name$ utilisation%}",
       "the busiest links, processors, and disk or executor; only in verdict.json"},
      {"slowest_paths{...}",
       "paths for the page of a run with a trace, in a form that may change; only in verdict.json"},
      {"summaries{...}", "the console's line for each family; only in verdict.json"},
      {"results$ trace_omitted", "the result folder, and whether its trace was left out"},
  };
}

}  // namespace

std::vector<ResultKeys> common_result_keys() {
  std::vector<ResultKeys> all;
  const auto add = [&all](std::string_view opening, const std::vector<ResultKeys>& inner) {
    const std::string closing(std::ranges::count(opening, '{'), '}');
    for (const auto& [keys, meaning] : inner) all.push_back({fmt::format("{}{}{}", opening, keys, closing), meaning});
  };

  add("performance{", performance_keys());
  add("work{KIND{", {{"offered completed failed open", "units of one kind of work"},
                     {"cancelled expired refused", "units that were ended on purpose"},
                     {"not_counted", "units left out because an agent was Byzantine or down"},
                     {"excused", "failed or open units of agents that withheld messages"}});
  add("work_timing{KIND{", work_timing_keys());
  add("work_timing{KIND{waits{", waits_keys());
  add("over_time{KIND{", time_series_keys());
  add("metrics{", network_keys());
  add("metrics{tcp{", tcp_keys());
  add("metrics{disk{", disk_keys());
  add("", run_keys());
  return all;
}

}  // namespace conclave
