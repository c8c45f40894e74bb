// The metric catalogue's entries that belong to no family. outcomes/outcome_keys.hpp has the others.

#include <fmt/format.h>

#include "core/results/metric_catalogue.hpp"
#include "core/results/result_key_lists.hpp"

namespace conclave {

namespace {

std::vector<ResultKeys> performance_keys() {
  return {
      {summary_keys("latency_ns"),
       "latency of the measured work, from its offer to its completion. The console prints this latency"},
      {"latency_histogram[]{up_to_ns count}", "the latencies in buckets, if a sweep has this list as a metric"},
      {"completed_per_s", "throughput of the measured work"},
      {"completed_share%", "completed units, as a share of those offered and not excused"},
      {"messages_per_unit",
       "messages sent in the period of the work, including heartbeats, per completed unit. It is computed only if a "
       "sweep or `expect` names it, or if the scenario sets `measure`"},
      {"bytes_per_unit",
       "bytes sent in the period of the work, including heartbeats, per completed unit. It is computed only if a sweep "
       "or `expect` names it, or if the scenario sets `measure`"},
      {"cost_per_unit", "cost of all model calls, per completed unit"},
      {"paid_per_unit", "the `paid` of all outcomes together, per completed unit, if a group has `host_price`"},
      {"joules_per_unit", "energy of the hosts that have wattages, per completed unit"},
      {"offered completed", "units that were offered after the warm-up, and those of them that completed"},
      {"failed", "units that were offered after the warm-up, and were given up, rejected or lost"},
      {"not_counted", "units after the warm-up that `offered` leaves out, because an agent was Byzantine or down"},
      {"longest_gap_ns", "the longest time in which work waited and none completed"},
      {"saturated", "whether the backlog kept growing"},
      {"kind$", "the measured kind of work, which `measure` selects"},
  };
}

std::vector<ResultKeys> work_count_keys() {
  return {
      {"offered completed failed open",
       "units of one kind of work that were offered, and those of them that are completed, failed or open at the end"},
      {"cancelled expired refused", "units that were ended on purpose; present only if there are any"},
      {"not_counted",
       "units left out because an agent was Byzantine or down: the sum of these two reasons in "
       "`work_timing.KIND.left_out`"},
      {"excused",
       "failed or open units that a fault explains by which their agent suppresses messages, such as `silent`. They "
       "cause no warning, do not lower `performance.completed_share` and do not prolong the run, unless no other agent "
       "has any work. A fault does not explain a unit that had already stalled when it began. Jobs, their tasks and "
       "auctioned tasks are never excused"},
  };
}

std::vector<ResultKeys> work_timing_keys() {
  return {
      {summary_keys("latency_ns"), "latency, from the offer to the completion"},
      {summary_keys("wait_ns"), "time from the offer to the start"},
      {summary_keys("service_ns"), "time from the start to the completion"},
      {"completed_per_s", "throughput in the measurement period"},
      {"from_ns until_ns completed_in_period", "the measurement period, and the units completed in it"},
      {"longest_gap_ns longest_gap_from_ns",
       "the longest gap in service, in which some unit was always open and none completed, and its start. If service "
       "stops, it lasts while work waits. A unit that is lost counts only until one completes that was offered with it "
       "or later; units of one moment are ordered by their numbers"},
      {"later_gap_ns later_gap_from_ns",
       "the longest gap in service after the first completion, and its start. A first election then does not hide a "
       "failover"},
      {"active_until_ns", "the later end of the period and of the last unit; the end of the run if a unit is open"},
      {"saturated backlog_growth_per_s",
       "whether the backlog kept growing while work was offered, and how fast. `saturated` is null if work was offered "
       "at too few instants to tell, or if far less of it ended meanwhile, but for a reason such as an outage"},
      {"bottleneck$",
       "why the backlog grew: the busiest link, processor, disk or executor, if it was busy for 80% of the period of "
       "the work. Otherwise it is another limit that the run has measured, such as the uplinks of rotating leaders, a "
       "client's `outstanding`, TCP's congestion window in a run with `waits`, or a reliable layer's `window` or "
       "`credit`; or `unknown`"},
      {"bottleneck_host$", "the host whose link or processor is the bottleneck, as in `metrics.hosts`, or else null"},
      {"left_out{byzantine}",
       "units that `work` leaves out because their owner, or the receiver of a message, was Byzantine before they "
       "ended. Jobs, their tasks and auctioned tasks always count"},
      {"left_out{down}",
       "messages of another family that a layer carries, which `work` leaves out because their sender or receiver went "
       "down before they arrived"},
      {"left_out{in_flight}",
       "units that `work` leaves out because they were on their way when the run ended. They belong to a running "
       "closed loop, or are messages of another family that a layer carries"},
      {"definition$", "what a unit is"},
  };
}

std::vector<ResultKeys> waits_keys() {
  const auto parts = [](std::string_view key) {
    return fmt::format(
        "{}{{travel link fault_delay tcp handling stopped computation transfer disk execution timer waiting "
        "earlier_work}}",
        key);
  };
  const std::string times = "mean_ns median_ns slowest_ns", circumstance = "position what$ agent$ text$ " + times;
  return {
      {"units without_path",
       "completed units whose critical path is known, and all other counted units. Like `performance`, `waits` "
       "leaves out a warm-up. Instances have none of their own"},
      {"from_ns", "the end of the warm-up, if there is one; units that were offered before it are left out"},
      {"walked", "units whose paths give the parts; if the paths are very long, it is a regular sample of `units`"},
      {parts("mean_ns"), "one part of the mean latency of `units`, zeros included; the parts add up to that mean"},
      {parts("median_ns"), "one part of the mean latency of the middle 10% of the units"},
      {parts("slowest_ns"), "one part of the mean latency of the slowest 5% of the units"},
      {fmt::format("timers[]{{name$ option$ length_ns {}}}", times),
       "the part `timer` for each timer, with its option if it has one, and its length"},
      {fmt::format("timers[]{{faults[]{{{}}}}}", circumstance),
       "the faults that had stopped the timer's messages, or an agent that the unit needed. `what` is as in "
       "`circumstances`"},
      {fmt::format("waiting[]{{waits_for$ ended_by$ {}}}", times),
       "the part `waiting` for each stage, with the timer whose expiry ended it; either can be null"},
      {fmt::format("waiting[]{{faults[]{{{}}}}}", circumstance), "the faults beside it, as for a timer"},
      {fmt::format("earlier_work[]{{waits_for$ {}}}", times),
       "the part `earlier_work` for each stage, which is null in a kind without stages"},
      {fmt::format("faults[]{{position name$ {}}}", times),
       "the part `fault_delay` for each position in the resolved `faults`; under TCP, the largest of several delays "
       "gets them all"},
      {fmt::format("circumstances[]{{part$ {}}}", circumstance),
       "the faults that stood beside any other part, such as a pause beside `stopped`. `what` is `down`, `paused`, "
       "`slow_steps`, `slow_disk`, `lost` or `cut`"},
  };
}

std::vector<ResultKeys> time_series_keys() {
  return {
      {"from_ns until_ns", "the measurement period, which begins no earlier than the end of the warm-up, `after`"},
      {"begun done failed", "units offered, completed and failed in the period after the warm-up"},
      {"done_per_s", "throughput after the warm-up; null if the work had ended by `after`"},
      {"open", "mean number of open units"},
      {summary_keys("latency_ns") + " " + summary_keys("service_ns"),
       "latency and service time of the units that were offered from `after` on"},
      {"longest_gap_ns longest_gap_from_ns", "the longest time in which work waited and none completed, and its start"},
      {"later_gap_ns later_gap_from_ns", "the longest gap in service after the first completion, and its start"},
      {"finished_by_s", "the end of the last step if all work has ended, and otherwise null"},
      {"steps[]{at_s length_s}",
       "each interval of the time series. If work is still open, or a workload lasts until `stop_at`, the last one "
       "ends at `active_until_ns` and can be shorter. A unit that ends on a border belongs to the earlier one"},
      {"steps[]{begun_per_s done_per_s failed_per_s open}", "the rates of an interval, and its open units"},
      {"steps[]{latency_ns latency_max_ns}", "the mean and the maximum latency of an interval's completions"},
      {"definition$", "what a unit is"},
  };
}

std::vector<ResultKeys> message_count_keys() {
  return {
      {"messages_sent", "messages sent; a broadcast to n receivers counts n times"},
      {"messages_to_self",
       "those of `messages_sent` that an agent addressed to itself; they use no link, so subtract them before you "
       "compare protocols"},
      {"messages_delivered", "messages delivered"},
      {"messages_to_crashed", "those of `messages_delivered` that reached a crashed agent"},
      {"faults[]{entry$ messages crashes leaders[]$}",
       "what each fault of the scenario did, in their order: the messages that it lost or changed, its crashes, and "
       "the agents that its `[leader]` selected. A link fault counts only dropped messages"},
      {"faults[]{affected_deliveries}",
       "deliveries that a link fault delayed, or of all copies of what it duplicated; null unless `expect` or a sweep "
       "names it"},
      {"messages_duplicated", "duplicates made by link faults"},
      {"messages_dropped", "messages dropped, for any reason"},
      {"messages_dropped_unsent",
       "dropped messages that an outage or a crash took from their sender's queue, and that would have arrived after "
       "the end of the run. They count as `host_off`, and have no `dropped` event"},
      {"messages_dropped_by_reason{host_off}", "messages dropped because a host was down"},
      {"messages_dropped_by_reason{link_off}", "messages dropped because a link was down"},
      {"messages_dropped_by_reason{loss}", "messages dropped by a loss rule"},
      {"messages_dropped_by_reason{partition}", "messages dropped by a partition"},
      {"messages_dropped_by_reason{undecodable}", "messages dropped because they could not be decoded"},
      {"messages_dropped_by_reason{range}", "messages to a named receiver that was out of range"},
      {"bytes_sent", "bytes sent, including headers; a broadcast to n receivers counts n times"},
      {"timers_fired", "timers that expired"},
      {"requests", "requests issued by workloads"},
      {"computations", "computations finished"},
      {"transfers", "bulk data transfers finished"},
      {"messages_by_kind{NAME}", "messages sent of one kind; an envelope hides the kind inside it"},
      {"enclosed_by_kind{NAME}", "messages sent inside envelopes, by their innermost kind"},
  };
}

std::vector<ResultKeys> network_time_keys() {
  return {
      {"latency_ns{count}", "number of messages whose latency was measured"},
      {"latency_ns{min}", "minimum message latency, from sending to processing"},
      {"latency_ns{mean}", "mean message latency"},
      {"latency_ns{p50}", "median message latency; from a histogram, at most `quantiles_within` too high"},
      {"latency_ns{p90}", "90th percentile of message latency; from a histogram, at most `quantiles_within` too high"},
      {"latency_ns{p99}", "99th percentile of message latency; from a histogram, at most `quantiles_within` too high"},
      {"latency_ns{max}", "maximum message latency"},
      {"latency_ns{quantiles_within$}",
       "error bound of the percentiles; the count, minimum, mean and maximum are exact"},
      {"waited_ns{to_leave}", "mean egress queueing delay of a copy, at the sender's link and at core links"},
      {"waited_ns{to_come_in}", "mean ingress queueing delay, at the receiver's link"},
      {"waited_ns{to_be_handled}", "mean time that an input waited for a busy agent"},
      {"hosts[]{host$ agents}", "the busiest hosts, the busiest first, as a long list"},
      {"hosts[]{sending+ receiving+ handling+ computing%}",
       "utilisation of a host: the fraction of the period of the work in which its link, agents and cores were busy. "
       "`handling` can exceed 1 with several agents. A link counts at its present rate and a core while it computes, "
       "so one that a limit or a profile slows still reads 1 when it is full"},
      {"hosts[]{waited_ns}",
       "total waiting time of inputs and of each copy of a message at a host, including its queues at core links"},
      {"hosts[]{computing_ns}", "core time of a host's computations in the whole run, at its full speed"},
      {"period{from_ns until_ns}",
       "the period of all utilisations, from the first offer to the end of the last unit of work. If a unit is still "
       "open, it ends with the run's last event, or at `stop_at` if a computation, a transfer or an executor's block "
       "is still in progress. A unit whose receiver stays down counts only until it went down. A run without a "
       "workload's units, such as one of failure detection, uses its whole length"},
      {"period{estimated}",
       "true if traffic such as heartbeats went on after the work, so that the use near the end of the period had to "
       "be interpolated"},
      {"energy{joules hosts[]{host$ joules}}", "energy in the period of the work, of the hosts that have wattages"},
      {"links[]{link$}", "the busiest core links, the busiest first, as a long list"},
      {"links[]{mean+ peak+}",
       "utilisation of a core link: its load of messages or flows as a fraction of its present capacity, over the "
       "period of the work and in the busiest of 64 intervals of the run"},
      {"links[]{waited_ns}", "total waiting time of copies at a core link in the whole run"},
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
      {"sync_ns{mean}",
       "mean time that a disk took for a sync, including stalls. A sync that never finishes counts until the last "
       "event of the run, or until `stop_at` if work is still open"},
      {"sync_ns{p50}", "median time of a sync"},
      {"sync_ns{p99}", "99th percentile of the time of a sync"},
      {"sync_ns{max}", "maximum time of a sync"},
      {"sync_ns{quantiles_within$}", "error bound of the percentiles of the time of a sync"},
      {"wait_ns{mean}", "mean time from the first request of a sync to its end"},
      {"wait_ns{p50}", "median wait for a sync"},
      {"wait_ns{p99}", "99th percentile of the wait for a sync"},
      {"wait_ns{max}", "maximum wait for a sync"},
      {"wait_ns{quantiles_within$}", "error bound of the percentiles of the wait for a sync"},
      {"blocked_ns", "total time that stalls blocked the syncs of the most affected disk"},
      {"messages_held", "messages that waited behind a barrier; a broadcast counts once"},
      {"recoveries", "restarts from a disk"},
      {"utilisation%", "share of the period of the work in which the busiest disk was syncing"},
      {"utilisation_under_load%", "highest share of the time with open work in which a disk synced"},
      {"busiest$ bottleneck", "the busiest disk, and whether it is the bottleneck"},
  };
}

std::vector<ResultKeys> check_keys() {
  return {
      {"name$", "the name of each checker"},
      {"verdict$", "`pass` or `fail`"},
      {"state$",
       "`holds`, `violated`, or `vacuous` for a check that was untested and fails, is expected or is only promised"},
      {"detail$", "the check's message. The console shows it with rounded times, and `expect` matches both forms"},
      {"kind$ values{...}", "how the check ended, and the facts behind its message"},
      {"judged", "number of items that the check examined; 0 if it was untested"},
      {"subject{...}", "for a failed check, the agents and events involved"},
      {"cases{held violated excused undecided}", "the cases of the check, by their result"},
  };
}

std::vector<ResultKeys> run_keys() {
  return {
      {"sim_time_s", "simulated time of the last event"},
      {"settled_at_ns", "when all work had settled"},
      {"stopped_at_ns", "the end of a run with `stop_after_work` or without `stop_at`"},
      {"wall_time_s", "wall-clock time of the run"},
      {"verdict$", "the verdict of the run"},
      {"expectations[]{name$ met detail$}", "each statement of `expect`, whether it is met, and what was found"},
      {"warnings[]$ notes[]$ advisories[]{level$ kind$ text$ values{...}}", "the warnings and notes"},
      {"declared_figures{...}", "the main figures of your own outcomes"},
      {"causes[]$", "possible causes of a failure, which were observed and not tested"},
      {"cause_test{...}",
       "tested causes of a failure. `status` is `tested`, `incomplete` or `not_tested`, and the last two come with a "
       "`reason`. `runs` and `runs_most` are the number of repeated runs and their budget. Each of `faults` has its "
       "`entry`, its `text` and, for a behaviour, `agents` as pairs of a first number and a count. Each of `checks` is "
       "a failed check, with its `name`; its `result`, which is `needs_faults`, `fails_without_faults` or `undecided`; "
       "the verdict and detail `without_faults`; the lists `necessary`, `redundant`, `sufficient` and `untested`, as "
       "positions in `faults`; and `vacuous` if it had nothing to examine. `kept_options` has any options that were "
       "derived for permanent faults. `superseded_causes` has the entries of `causes` about faulty agents, if the "
       "failure does not need all faults, and about a limited link, if it needs no link fault; the console and the "
       "page leave them out. `summary` has the lines of the console"},
      {"fingerprint$ decisions_fingerprint$", "hashes of all events, and of the decisions"},
      {"scenario$ scenario_hash$ title$ seed version$ executor$ network$ simgrid$", "provenance of the run"},
      {"columns_read{...} inputs{...} drawn{...}", "the files that were read, and the faults that `swarm` sampled"},
      {"outputs{...}", "the files of applications that the result folder keeps; only in verdict.json"},
      {"busiest_resources[]{name$ utilisation%}",
       "the six busiest links, processors, and disk or executor; only in verdict.json"},
      {"slowest_paths{...}",
       "paths for the page of a run with a trace, in a form that may change; only in verdict.json"},
      {"summaries{...}", "the console's line for each family; only in verdict.json"},
      {"results$ trace_omitted", "the result folder, and whether its trace was left out"},
  };
}

}  // namespace

std::vector<ResultKeys> common_result_keys() {
  return joined_keys({
      keys_below("performance{", performance_keys()),
      keys_below("work{KIND{", work_count_keys()),
      keys_below("work_timing{KIND{", work_timing_keys()),
      keys_below("work_timing{KIND{waits{", waits_keys()),
      keys_below("over_time{KIND{", time_series_keys()),
      keys_below("metrics{", message_count_keys()),
      keys_below("metrics{", network_time_keys()),
      keys_below("metrics{tcp{", tcp_keys()),
      keys_below("metrics{disk{", disk_keys()),
      keys_below("checks[]{", check_keys()),
      run_keys(),
  });
}

}  // namespace conclave
