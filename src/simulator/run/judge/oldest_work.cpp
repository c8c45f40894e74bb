#include "simulator/run/judge/oldest_work.hpp"

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace conclave {

namespace {

/// How far the service of some units has come.
struct ServiceFront {
  Time first_offer = kNever;
  Time oldest_open = kNever;
  Time last_served_offer = kStartOfRun;
  Time last_completion = kStartOfRun;

  void add(const WorkUnit& unit) {
    first_offer = std::min(first_offer, unit.offered);
    if (unit.state == WorkState::open) oldest_open = std::min(oldest_open, unit.offered);
    if (unit.state != WorkState::completed) return;
    last_served_offer = std::max(last_served_offer, unit.offered);
    last_completion = std::max(last_completion, unit.ended);
  }
};

bool has_served_until(std::vector<Time> completions, Time middle, Time end) {
  std::ranges::sort(completions);

  Duration longest_silence{};
  for (std::size_t i = 1; i < completions.size(); i++)
    if (completions[i] > middle) longest_silence = std::max(longest_silence, completions[i] - completions[i - 1]);
  return longest_silence > Duration::zero() && (end - completions.back()) / 2 <= longest_silence;
}

}  // namespace

bool serves_oldest_work(const WorkAccount::Source& units, Time end) {
  ServiceFront system;
  std::map<AgentId, ServiceFront> owners;
  std::vector<Time> completions;
  units(end, [&](const WorkUnit& unit) {
    system.add(unit);
    owners[unit.owner].add(unit);
    if (unit.state == WorkState::completed) completions.push_back(unit.ended);
  });
  if (completions.empty()) return false;

  const Duration length = end - system.first_offer;
  if (!has_served_until(std::move(completions), end - length / 2, end)) return false;

  return std::ranges::all_of(owners, [&](const auto& entry) {
    const ServiceFront& owner = entry.second;
    const Time served_until = (owner.last_completion >= end - length / 4 ? owner : system).last_served_offer;
    return owner.oldest_open >= served_until - (served_until - system.first_offer) / 4;
  });
}

}  // namespace conclave
