// The names of the built-in components' timers. The numbers are those of each component's enumeration of its timers.
// They are hashed into fingerprints, so they never change. A new timer gets the next number, and a name here.

#include "core/timer_names.hpp"

#include <initializer_list>
#include <utility>

#include "core/component_names.hpp"

namespace conclave {

namespace {

/// Gives the names the numbers from 0 on.
std::vector<TimerName> timers_in_order(std::initializer_list<std::string_view> names) {
  std::vector<TimerName> timers;
  for (const std::string_view name : names) timers.push_back({static_cast<std::uint32_t>(timers.size()), name});
  return timers;
}

void declare_timers_of_each(std::initializer_list<std::string_view> components, const std::vector<TimerName>& timers) {
  for (const std::string_view component : components) declare_timers(component, timers);
}

void name_consensus_timers() {
  declare_timers("pbft", timers_in_order({"view_timeout", "resend", "batch_delay", "link", "new_view_assembly",
                                          "catch_up", "state_transfer", "restart_query", "reconnection"}));
  declare_timers("raft", timers_in_order({"election_timeout", "heartbeat", "fsync_interval", "member_change"}));
  declare_timers("hotstuff",
                 timers_in_order({"timeout", "fetch", "awaited_block", "resend", "state_transfer", "reconnection"}));
  declare_timers("simplex",
                 timers_in_order({"timeout", "resend", "fetch", "state_transfer", "awaited_parent", "reconnection"}));
  declare_timers("mysticeti", timers_in_order({"timeout", "round_delay", "fetch_delay", "resend", "state_transfer",
                                               "reconnection"}));
  declare_timers("tendermint", {{0, "timeout_propose", "timeout"},
                                {1, "timeout_prevote", "timeout"},
                                {2, "timeout_precommit", "timeout"},
                                {3, "gossip"},
                                {4, "state_transfer"},
                                {5, "timeout_commit"},
                                {6, "member_change"},
                                {7, "reconnection"}});
  declare_timers("consensus_client", timers_in_order({"retry"}));
  declare_timers("committed", timers_in_order({"consensus_client.retry"}));
}

void name_delivery_timers() {
  declare_timers_of_each({"at_least_once", "exactly_once"}, timers_in_order({"timeout", "notice", "delayed_ack"}));
  declare_timers_of_each({"fifo", "per_key"},
                         {{.key_name = kOtherTimers, .name = "patience", .if_repeating = "retry"}});
  declare_timers("causal", timers_in_order({"again", "again", "patience"}));
  declare_timers("dag", timers_in_order({"again"}));
  declare_timers("conversations", {{kOtherTimers, "repair"}});
  declare_timers("sequencer", {{kOtherTimers, "again"}});
  declare_timers("traffic", timers_in_order({"poisson", "asks"}));

  // The timers of the embedded consensus protocol begin at 5.
  std::vector<TimerName> atomic = timers_in_order({"retry", "heartbeat", "blocked_sender", "catch_up", "rejoin"});
  atomic.insert(atomic.end(), {{64, "next_bundle"}, {kOtherTimers, "consensus"}});
  declare_timers("atomic_broadcast", std::move(atomic));
}

void name_task_timers() {
  std::vector<TimerName> auctioneer = timers_in_order(
      {"bid_window", "round", "answer_within", "result_deadline", "data_within", "call_again", "overdue_bids"});
  declare_timers("auctioneer", auctioneer);
  auctioneer.push_back({100, "backoff"});
  declare_timers("auctioned", std::move(auctioneer));
  declare_timers("bidder", {{0, "thinking"}, {3, "patience"}, {4, "lease"}, {5, "overdue_data"}, {6, "resend"}});
  declare_timers("cbba", timers_in_order({"round", "journey", "link"}));

  declare_timers("hierarchy_member",
                 timers_in_order({"register_for", "join_within", "heartbeat", "timeout", "join_within", "lease",
                                  "backoff", "answer_within", "election_retry", "removal", "root_search",
                                  "elastic.start_up", "elastic.keep_alive"}));
  declare_timers("job_owner", timers_in_order({"retry", "deadline"}));
}

void name_other_timers() {
  declare_timers_of_each({"swim", "swim_layer"},
                         timers_in_order({"probe_interval", "probe_timeout", "probe_timeout", "suspicion_timeout",
                                          "gossip_interval", "exchange_interval", "reconnect_interval", "join"}));
  declare_timers("gossipsub", timers_in_order({"heartbeat", "validation_delay", "iwant_timeout", "link"}));
  declare_timers_of_each({"pull", "push", "push_pull", "rumour"}, timers_in_order({"round"}));
  declare_timers("gossip_peer", timers_in_order({"next_message"}));
  declare_timers("coded", timers_in_order({"repair_after"}));

  declare_timers("model_provider", timers_in_order({"generation", "generation"}));
  declare_timers_of_each({"model_client", "model_voter"}, {{kOtherTimers, "caller"}});
  declare_timers("vote_requester", {{kOtherTimers, "deadline"}});
  declare_timers("maelstrom", timers_in_order({"program_sleep", "launch", "hold"}));
  declare_timers("maelstrom_client", timers_in_order({"next_operation", "timeout"}));
}

bool name_built_in_timers() {
  const ComponentAuthor author = component_names().author();
  component_names().set_author(ComponentAuthor::built_in);
  name_consensus_timers();
  name_delivery_timers();
  name_task_timers();
  name_other_timers();
  component_names().set_author(author);
  return true;
}

const bool registered = name_built_in_timers();

}  // namespace

}  // namespace conclave
