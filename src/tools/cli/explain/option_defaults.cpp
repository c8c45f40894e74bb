#include "tools/cli/explain/option_defaults.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

/// Protocols and layers with the options that their `derive` hooks set, and checkers with their derived bounds.
/// tests/cli/settings/defaults_test.py compares this list with what runs record.
constexpr std::pair<std::string_view, std::string_view> kDerivedOptions[] = {
    {"pbft", "adapt_batches batch batch_bytes extend_view_timeout pipeline resend view_timeout"},
    {"hotstuff simplex", "adapt_batches batch batch_bytes timeout timeout_max"},
    {"tendermint", "adapt_batches batch batch_bytes gossip timeout timeout_max timeout_precommit timeout_step"},
    {"mysticeti", "adapt_batches batch batch_bytes fetch_delay gc_depth resend timeout"},
    {"raft",
     "adapt_batches appends_in_flight batch_bytes election_spread election_timeout entries_in_flight "
     "entries_per_append first_election_timeout heartbeat"},
    {"consensus_client", "extend_retry outstanding retry"},
    {"auctioneer",
     "answer_within bid_window busy_wait data_within epsilon grace recalls risk_aversion round scales shortest_window"},
    {"auctioned", "backoff"},
    {"bidder", "margin patience"},
    {"cbba", "heartbeat round silence"},
    {"hierarchy_member",
     "all_cores answer_within electors heartbeat join_within latency lease message_cost register_for speculate "
     "structure task_timeout timeout window"},
    {"job_owner", "retry"},
    {"at_least_once exactly_once", "attempts cap congestion_control jitter least pace timeout timer window_bytes"},
    {"fifo per_key", "history retry"},
    {"causal conversations dag sequencer", "again algorithm patience"},
    {"atomic_broadcast", "election_timeout heartbeat retry"},
    {"gossipsub",
     "d d_high d_lazy d_low d_out heartbeat iwant_timeout keep_alive_timeout mcache_gossip mcache_len outbound_queue "
     "validation_queue"},
    {"pull push push_pull rumour", "round rounds until"},
    {"coded", "needed repair_after threshold"},
    {"swim swim_layer",
     "exchange_interval fallback_ping gossip_fanout gossip_interval gossip_to_dead health_max_multiplier "
     "indirect_probes probe_interval probe_timeout profile reconnect_interval suspicion_max_multiplier "
     "suspicion_multiplier suspicion_timeout transmissions"},
    {"vote_requester", "deadline"},
    {"catch_up conservation coverage deadlock failure_detection job_stop membership_accuracy model_progress progress "
     "reliable_broadcast sender_belief tree",
     "orphaned quiet within"},
};

using DefaultsByOption = std::map<const ParamTable::Param*, OptionDefault>;

/// The entry of an option, with its declared default at first. Null if the table has no such option.
OptionDefault* default_entry(const ParamTable& table, std::string_view name, DefaultsByOption& all) {
  const auto param = std::ranges::find(table.params(), name, &ParamTable::Param::name);
  if (param == table.params().end()) return nullptr;
  return &all.try_emplace(&*param, OptionDefault{param->default_value}).first->second;
}

std::vector<std::string> names_between_spaces(std::string_view text) {
  std::istringstream names{std::string(text)};
  return {std::istream_iterator<std::string>(names), {}};
}

DefaultsByOption derived_defaults() {
  DefaultsByOption all;
  *default_entry(RegionsSection::params(), "hosts", all) = {.value = "", .is_derived = true};

  for (const auto& [components, options] : kDerivedOptions)
    for (const std::string& name : names_between_spaces(components))
      for (const std::string_view kind : {ProtocolKind::kName, LayerKind::kName, CheckerKind::kName})
        if (const ComponentInfo* component = find_component(kind, name))
          for (const std::string& option : names_between_spaces(options))
            if (OptionDefault* entry = default_entry(*component->params, option, all)) entry->is_derived = true;
  return all;
}

}  // namespace

OptionDefault shown_default(const ParamTable::Param& param) {
  static const DefaultsByOption all = derived_defaults();
  const auto found = all.find(&param);
  return found == all.end() ? OptionDefault{param.default_value} : found->second;
}

std::string default_text(const ParamTable::Param& param) {
  const auto [value, is_derived] = shown_default(param);
  if (value.empty() || value.starts_with('{')) return is_derived ? "derived" : "";
  return (is_derived ? "derived from the scenario; otherwise " : "default ") + value;
}

}  // namespace conclave
