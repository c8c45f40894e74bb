#include "protocols/hierarchy/member/discipline.hpp"

#include <bit>

namespace conclave {

namespace {

/// A manager is accused after this many false alarms within kCalmsRemembered times `calm`.
constexpr std::size_t kFalseAlarmsMost = 3;
constexpr std::int64_t kCalmsRemembered = 4;
/// A manager is replaced after this many failed placements of one member, and again whenever their number has doubled,
/// because the member itself may be at fault. The number is low, because each placement may have to wait for `calm`.
constexpr std::uint64_t kFailedPlacementsMost = 3;

}  // namespace

bool Discipline::blames_others(AgentId manager, std::size_t reports) {
  const std::size_t complaints = ++complaints_[manager];
  if (complaints == 1 || complaints * 2 <= reports) return false;
  complaints_.erase(manager);
  return true;
}

bool Discipline::blames_others(AgentId manager, std::size_t reports, AgentId accused) {
  if (!found_slow_.try_emplace(accused, manager).second || !blames_others(manager, reports)) return false;
  std::erase_if(found_slow_, [&](const auto& each) { return each.second == manager; });
  return true;
}

void Discipline::note_alarm(AgentId missed, AgentId manager, Time now) {
  alarms_[missed] = {manager, now};
}

AgentId Discipline::doubtful_alarm(AgentId came, Time heard, Time now) const {
  const auto alarm = alarms_.find(came);
  if (alarm == alarms_.end()) return kNobody;
  const auto [manager, at] = alarm->second;
  // If the member had not heard from its manager either, the contact was really interrupted.
  const bool was_apart = heard + rules_.beat * 3 / 2 < at;
  return was_apart || now - at > rules_.calm ? kNobody : manager;
}

AgentId Discipline::note_return(AgentId came, Time heard, Time now) {
  const AgentId manager = doubtful_alarm(came, heard, now);
  alarms_.erase(came);
  if (manager == kNobody) return kNobody;

  // A member that one manager after another finds silent is at fault itself, and could have them all dismissed.
  if (const auto earlier = convicted_.find(came); earlier != convicted_.end() && earlier->second != manager)
    return kNobody;

  std::deque<Time>& recent = false_alarms_[manager];
  recent.push_back(now);
  while (now - recent.front() > rules_.calm * kCalmsRemembered) recent.pop_front();
  if (recent.size() < kFalseAlarmsMost) return kNobody;

  false_alarms_.erase(manager);
  convicted_[came] = manager;
  return manager;
}

AgentId Discipline::unheard_manager(AgentId came, Time heard) {
  const auto alarm = alarms_.find(came);
  if (alarm == alarms_.end()) return kNobody;

  FailedPlacements& failed = failed_placements_[came];
  if (failed.heard != heard) failed = {.heard = heard};
  if (failed.last_alarm == alarm->second.at) return kNobody;
  failed.last_alarm = alarm->second.at;
  failed.count++;

  const bool at_limit =
      failed.count % kFailedPlacementsMost == 0 && std::has_single_bit(failed.count / kFailedPlacementsMost);
  return at_limit ? alarm->second.manager : kNobody;
}

bool Discipline::dismissed(AgentId member, Time now) const {
  const auto known = dismissed_.find(member);
  return known != dismissed_.end() && now < known->second;
}

}  // namespace conclave
