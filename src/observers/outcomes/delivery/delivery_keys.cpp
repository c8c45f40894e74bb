// The keys of `outcome.delivery`.

#include <string>
#include <vector>

#include "core/results/result_key_lists.hpp"
#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

namespace {

std::string moment_keys(const std::string& key) {
  return key + "{count mean variance}";
}

std::vector<ResultKeys> delivery_count_keys() {
  return {
      {"messages",
       "messages that were submitted. Unlike the work, the counts of this outcome include Byzantine agents"},
      {"sent delivered duplicates",
       "copies that were sent, delivered and delivered again, including best-effort copies"},
      {"retransmissions",
       "copies that were sent again, including the answers to negative acknowledgements; null for a layer of yours "
       "that never emits the event `retransmitted`"},
      {"confirmed", "copies whose acknowledgement was passed on to the sender's protocol, which needs `confirm: true`"},
      {"given_up", "copies that their sender gave up, whether or not they were received"},
      {"given_up_but_delivered", "copies that were delivered although no acknowledgement arrived"},
      {"dead_lettered expired", "copies that became dead letters, and that expired"},
      {"unsettled",
       "copies without an end, except best-effort ones. Without `confirm`, it counts the copies that were neither "
       "received nor given up"},
      {"refused", "messages that a layer rejected as invalid; `violations.beyond_window` counts those without room"},
      {"violations{NAME}", "sequence violations that receivers noticed, by class"},
      {"held",
       "messages that waited for their turn; null for a layer that does not report its buffer, such as "
       "`atomic_broadcast`"},
      {"skipped", "messages that ordering layers skipped"},
      {moment_keys("held_wait_ns"),
       "how long messages waited for their turn; null for a layer that does not report its buffer"},
      {"buffer_high_water{NAME}", "the highest occupancy of each kind of buffer"},
  };
}

std::vector<ResultKeys> delivery_timing_keys() {
  return {
      {"latency_ns{median p90 p99 worst quantiles_within$ " + moment_keys("moments") + "}",
       "latency of copies until their delivery, except best-effort ones. Without a measured copy, the figures are "
       "null"},
      {moment_keys("complete_ns"), "latency of whole messages"},
      {moment_keys("attempts"),
       "transmissions of a copy until it is acknowledged or given up, so a lost acknowledgement adds one. Best-effort "
       "copies do not count. Without `confirm`, they follow from the retransmissions. Without a measured copy, the "
       "figures are null"},
      {"attempts{distribution[]{attempts copies}}",
       "the copies for each number of attempts. Without `confirm`, it is approximate after a dead letter or a restart, "
       "because the retransmissions include the ordering layer's own messages"},
      {"retry_schedules{NAME{timer$ timeout_ns least_ns factor cap_ns jitter$ attempts deadline_ns budget}}",
       "each group's retry options in force, with derived values"},
      {"retry_schedules{NAME{first_waits_ns[]}}", "up to 16 waits of the group's retry schedule, before jitter"},
      {"durable{accepted}", "copies that durable senders accepted"},
      {"durable{not_accepted}", "copies that a durable sender never synced"},
      {"durable{lost}",
       "copies that restarts lost. They were acknowledged or recorded ahead of their delivery (`message_at_risk`) or "
       "their handler's end when their receiver stopped, and did not reach it again"},
      {"durable{repeated}", "deliveries that an earlier process had already made"},
      {"asked{STATUS}", "answers to status queries, by state"},
      {"rules[]{messages sent transmissions}",
       "for each rule of `messages`, the messages that it selected, their copies, and their transmissions, which "
       "include retransmissions"},
      {"rules[]{delivered " + summary_keys("latency_ns") + "}",
       "deliveries and latency of the copies that a rule selected; they need `witness` or `traffic`, and are otherwise "
       "null"},
      {"over_time{interval_ns written_per_s[] received_per_s[] repeated_per_s[] given_up_per_s[] in_flight[]}",
       "in up to 64 intervals, the messages sent, received, retransmitted and given up per second, and the number in "
       "flight, which leaves out best-effort copies"},
  };
}

}  // namespace

std::vector<ResultKeys> delivery_result_keys() {
  return joined_keys({delivery_count_keys(), delivery_timing_keys(), {definitions_key()}});
}

}  // namespace conclave
