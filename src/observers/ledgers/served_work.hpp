// Which agents serve a kind of work, and when their workloads offer it. Both follow from the trait `serves`.
//
// A workload's period begins at its `start`. A periodic one lasts one `every` for each request. With `arrivals:
// poisson` or `phase: random` it lasts for its `duration`. Poisson arrivals with `requests` last until the first agent
// has had all its requests, plus the group's mean interval. A replay lasts until its last row, plus the mean interval
// of the rows. A closed loop without a pace lasts for its `duration`; if its `requests` end it earlier, until the last
// completion, or while a request is open.
//
// If all requests come at the start, as a single one does, the period lasts until the last completion. Without a
// workload, or with another `every` of 1 us or less, it lasts from the first offer until the last, plus the interval
// before that (work_account.hpp).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/options/time_window.hpp"

namespace conclave {

inline constexpr std::string_view kRequestsWork = "requests";
inline constexpr std::string_view kBroadcastsWork = "broadcasts";
inline constexpr std::string_view kMessagesWork = "messages";
inline constexpr std::string_view kGossipWork = "gossip_messages";
inline constexpr std::string_view kAuctionedWork = "auctioned_tasks";
inline constexpr std::string_view kBundleWork = "bundle_tasks";
inline constexpr std::string_view kJobsWork = "jobs";
inline constexpr std::string_view kModelRequestsWork = "model_requests";
inline constexpr std::string_view kPollsWork = "polls";
inline constexpr std::string_view kOperationsWork = "operations";

/// The kind of work that the group's protocol serves; empty if it declares none.
std::string_view served_by(const Group& group);
/// True for a kind whose units are marked by the events of core/work_events.hpp, not by those of a family.
bool is_marked_by_work_events(std::string_view kind);
/// Returns a text such as "1 job" or "2 jobs". Only the families' kinds have a known singular, so any other gives
/// "1 unit of orders".
std::string counted_work(std::uint64_t count, std::string_view kind);
/// True if the group serves a marked kind through consensus. Its requests are then bundles of that kind's units.
bool bundles_its_work(const Group& group);
/// True if the group sends its workload to replicas, in bundles or not.
bool is_requesting_client(const Group& group);

/// The agents whose protocol serves one kind of work.
class ServingAgents {
 public:
  ServingAgents(const Roster& roster, std::string_view kind);

  bool contains(AgentId id) const { return index(id) < serves_.size() && serves_[index(id)]; }
  /// In ascending order.
  const std::vector<AgentId>& all() const { return all_; }

 private:
  std::vector<bool> serves_;
  std::vector<AgentId> all_;
};

/// The period in which the group's workload offers requests. Nothing if it offers none before `stop_at`, or is a burst.
std::optional<TimeWindow> declared_period(const RunFacts& facts, const Group& group);
/// The shortest period that covers those of all groups that serve the kind.
std::optional<TimeWindow> declared_period(const RunFacts& facts, std::string_view kind);
/// The shortest period that covers both.
std::optional<TimeWindow> covering(std::optional<TimeWindow> one, std::optional<TimeWindow> other);

}  // namespace conclave
