// Helpers for the order of leaders: validation of the options that set it, and tracking of absent leaders.
//
// Leaders take turns in the order of their ranks, beginning with `first_leader`, and clients and `replica[leader]`
// follow. Raft elects its leaders, so its `first_leader` only starts the first election, without a pre-vote.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "core/catalog.hpp"
#include "core/leader_order.hpp"
#include "core/record.hpp"

namespace conclave {

/// Reports an error for each rank in the option `leaders` that is outside the group.
inline void check_leaders(const std::vector<std::uint32_t>& leaders, const Deployment& deployment, const Value& written,
                          Diagnostics& diagnostics) {
  const std::uint32_t n = deployment.group.agents.count;
  const Value* key = written.find("leaders");
  for (std::size_t i = 0; i < leaders.size(); i++)
    if (leaders[i] >= n)
      diagnostics.error(key && i < key->items.size() ? key->items[i].at : written.at,
                        fmt::format("there is no replica of rank {}", leaders[i]),
                        fmt::format("replicas count from 0: the last one has rank {}", n - 1));
}

/// Reports an error if the option `first_leader` is outside the group, or is set although the group has stake.
inline void check_first_leader(std::optional<std::uint32_t> rank, const Deployment& deployment, const Value& written,
                               Diagnostics& diagnostics) {
  const std::uint32_t n = deployment.group.agents.count;
  const Value* key = written.find("first_leader");
  if (rank && deployment.group.stake)
    return diagnostics.error(key ? key->at : written.at, "the group's `stake` determines the order of leaders",
                             "remove `first_leader`");

  if (!rank || *rank < n || n == 0) return;
  diagnostics.error(key ? key->at : written.at, fmt::format("there is no replica of rank {}", *rank),
                    fmt::format("replicas count from 0: the last one has rank {}", n - 1));
}

/// Parses options that have already been validated and resolved, so it discards the diagnostics.
template <class Options>
Options resolved_options(const Value& written) {
  Options options;
  Diagnostics judged;
  Options::params().read(written, &options, judged);
  return options;
}

/// A replica has ended its wait for an absent leader without a timeout.
struct LeaderSkipped : RecordOf<LeaderSkipped> {
  static constexpr std::string_view kName = "leader_skipped";
  std::uint64_t view = 0;
  std::uint64_t sequence = 0;
  AgentId leader = kNobody;
  static void fields(auto& self, auto& field) {
    field("view", self.view);
    field("sequence", self.sequence);
    field("leader", self.leader);
  }
};

/// The option `skip_absent_leaders`. A leader is absent at a replica from a timeout until the replica hears from it
/// again. The replica does not wait in the turn of an absent leader.
///
/// The order of leaders does not change, and replicas need not agree on who is absent. Skipping is only a timeout that
/// expires at once, so it cannot violate safety. A correct leader that is skipped still sends messages in that turn,
/// and is waited for in its next one.
///
/// All functions require a member of `replicas`. Nobody is ever absent unless `enabled`.
class AbsentLeaders {
 public:
  AbsentLeaders(bool enabled, AgentRange replicas, AgentId self)
      : replicas_(replicas), self_(self), absent_(enabled ? replicas.count : 0) {}

  bool contains(AgentId replica) const { return !absent_.empty() && absent_[replicas_.rank(replica)]; }
  /// Marks a replica as absent after a timeout, unless it is this one.
  void on_timeout(AgentId replica) { mark(replica, replica != self_); }
  /// Marks the sender as present. Call it for batched votes too.
  void on_message(AgentId from) { mark(from, false); }

 private:
  void mark(AgentId replica, bool absent) {
    if (!absent_.empty()) absent_[replicas_.rank(replica)] = absent;
  }

  AgentRange replicas_;
  AgentId self_;
  /// Whether each replica is absent, by rank. It is empty if no leader is ever skipped.
  std::vector<bool> absent_;
};

}  // namespace conclave
