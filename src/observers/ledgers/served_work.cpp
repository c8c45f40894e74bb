#include "observers/ledgers/served_work.hpp"

#include <algorithm>
#include <array>

#include "core/offers.hpp"
#include "core/text/wording.hpp"
#include "core/work/unpaced_workload.hpp"

namespace conclave {

std::string_view served_by(const Group& group) {
  return group.serves.empty() ? traits_of(ProtocolKind::kName, group.protocol).serves : group.serves;
}

bool is_marked_by_work_events(std::string_view kind) {
  static constexpr std::array kOfFamilies{kRequestsWork,  kBroadcastsWork, kMessagesWork, kGossipWork,
                                          kAuctionedWork, kBundleWork,     kJobsWork,     kModelRequestsWork,
                                          kPollsWork,     kOperationsWork};
  return !kind.empty() && std::ranges::find(kOfFamilies, kind) == kOfFamilies.end();
}

std::string counted_work(std::uint64_t count, std::string_view kind) {
  std::string plural(kind);
  std::ranges::replace(plural, '_', ' ');
  const bool is_known = !kind.empty() && !is_marked_by_work_events(kind);
  return counted(count, is_known ? plural.substr(0, plural.size() - 1) : "unit of " + plural, plural);
}

bool bundles_its_work(const Group& group) {
  const Traits& traits = traits_of(ProtocolKind::kName, group.protocol);
  const bool has_requests = traits.replica.quorum != QuorumRule::undeclared || is_requesting_client(group);
  return has_requests && is_marked_by_work_events(served_by(group));
}

bool is_requesting_client(const Group& group) {
  return traits_of(ProtocolKind::kName, group.protocol).serves == kRequestsWork;
}

ServingAgents::ServingAgents(const Roster& roster, std::string_view kind) : serves_(roster.size()) {
  for (const Group& group : roster.groups())
    if (served_by(group) == kind) all_.insert(all_.end(), group.agents.begin(), group.agents.end());
  for (const AgentId id : all_) serves_[index(id)] = true;
}

std::optional<TimeWindow> declared_period(const RunFacts& facts, const Group& group) {
  if (group.agents.count == 0) return std::nullopt;
  const OfferSchedule offers = offer_schedule(facts.estimate, group.agents.first);
  if (std::min(offers.until, facts.stop_at) <= offers.start) return std::nullopt;
  // A closed loop offers nothing while the service is stalled, but that time is part of its duration.
  const OfferedLoad* load = offered_load(facts.estimate, group.agents);
  const bool fills_duration = is_unpaced(offers) && load && load->last_offer() == offers.until;
  if (offers.burst() && !fills_duration) return std::nullopt;
  return TimeWindow{offers.start, offers.until};
}

std::optional<TimeWindow> declared_period(const RunFacts& facts, std::string_view kind) {
  std::optional<TimeWindow> all;
  for (const Group& group : facts.roster.groups())
    if (served_by(group) == kind) all = covering(all, declared_period(facts, group));
  return all;
}

std::optional<TimeWindow> covering(std::optional<TimeWindow> one, std::optional<TimeWindow> other) {
  if (!one || !other) return one ? one : other;
  return TimeWindow{std::min(one->from, other->from), std::max(one->until, other->until)};
}

}  // namespace conclave
