#include "observers/outcomes/coded/reach.hpp"

#include <utility>

namespace conclave {
namespace {

void note_marks(TimesToReach& times, std::uint64_t part, std::uint64_t whole, Duration elapsed) {
  __extension__ using Wide = unsigned __int128;
  for (std::size_t mark = 0; mark < kReachMarks.size(); mark++) {
    const bool reached =
        mark == kQuorumMark ? 3 * part > 2 * whole : Wide{part} * 100 >= Wide{whole} * kReachMarks[mark];
    if (reached && !times[mark]) times[mark] = elapsed;
  }
}

}  // namespace

void CodedReach::observe(const Event& event) {
  if (std::exchange(early_at_, event.time) != event.time) early_.clear();

  if (const auto* delivered = event.record->as<CodedDelivered>()) {
    const auto found = spreading_.find(delivered->root);
    if (found == spreading_.end()) {
      early_.emplace(delivered->root, event.agent);
      return;
    }
    reach(*found->second, event.agent, event.time);
  } else if (const auto* dispersed = event.record->as<CodedDispersed>();
             dispersed && !roster_.is_attacker(event.agent)) {
    BroadcastReach& broadcast = broadcasts_.emplace_back(BroadcastReach{event.record, event.time});
    spreading_.emplace(dispersed->root, &broadcast);
    reach(broadcast, event.agent, event.time);
    for (auto [next, end] = early_.equal_range(dispersed->root); next != end; ++next)
      reach(broadcast, next->second, event.time);
  }
}

void CodedReach::reach(BroadcastReach& broadcast, AgentId member, Time at) {
  const Group& group = roster_.group_of(member);
  const Stake stake(group);
  if (!broadcast.reached.add(group.agents.rank(member), stake)) return;

  const std::uint32_t members = broadcast.reached.voters().count();
  note_marks(broadcast.members, members, group.agents.count, at - broadcast.at);
  note_marks(broadcast.stake, broadcast.reached.weight(), stake.total(), at - broadcast.at);

  broadcast.complete = members == group.agents.count;
  if (broadcast.complete) spreading_.erase(broadcast.facts().root);
}

std::vector<Duration> CodedReach::times(TimesToReach BroadcastReach::*measure, std::size_t mark) const {
  std::vector<Duration> all;
  for (const BroadcastReach& broadcast : broadcasts_)
    if (const std::optional<Duration>& time = (broadcast.*measure)[mark]) all.push_back(*time);
  return all;
}

}  // namespace conclave
