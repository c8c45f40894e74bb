#include "simulator/run/judge/oldest_work.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

namespace conclave {

namespace {

constexpr std::uint64_t kCompletionsPerLoss = 20;

/// How far the service of some units has come.
struct ServiceFront {
  Time first_offer = kNever;
  Time last_served_offer = kStartOfRun;
  Time last_completion = kStartOfRun;
  std::uint64_t completed = 0;
  std::uint64_t passed_over = 0;

  void add(const WorkUnit& unit) {
    first_offer = std::min(first_offer, unit.offered);
    if (unit.state != WorkState::completed) return;
    completed += unit.count;
    last_served_offer = std::max(last_served_offer, unit.offered);
    last_completion = std::max(last_completion, unit.ended);
  }

  bool has_only_single_losses() const {
    return passed_over <= (completed + kCompletionsPerLoss - 1) / kCompletionsPerLoss;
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

bool serves_oldest_work(const WorkAccount::Source& units, Time end, std::optional<Time> last_fault) {
  ServiceFront system;
  std::map<AgentId, ServiceFront> owners;
  std::vector<Time> completions;
  units(end, [&](const WorkUnit& unit) {
    system.add(unit);
    owners[unit.owner].add(unit);
    if (unit.state == WorkState::completed && unit.ended >= last_fault.value_or(kStartOfRun))
      completions.push_back(unit.ended);
  });
  if (completions.empty()) return false;

  const Duration length = end - system.first_offer;
  if (!has_served_until(std::move(completions), end - length / 2, end)) return false;

  units(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::open) return;
    ServiceFront& owner = owners[unit.owner];
    const Time served_until = (owner.last_completion >= end - length / 4 ? owner : system).last_served_offer;
    if (unit.offered >= served_until - (served_until - system.first_offer) / 4) return;
    owner.passed_over += unit.count;
    system.passed_over += unit.count;
  });
  if (!last_fault) return system.passed_over == 0;

  return system.has_only_single_losses() &&
         std::ranges::all_of(owners, [](const auto& owner) { return owner.second.has_only_single_losses(); });
}

bool keeps_its_throughput(const WorkAccount::Source& units, Time end) {
  Time first_offer = end;
  units(end, [&](const WorkUnit& unit) { first_offer = std::min(first_offer, unit.offered); });

  // The quarters are counted back from the end.
  std::array<std::uint64_t, 4> completed{};
  const Duration quarter = (end - first_offer) / 4 + Duration(1);
  units(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed && unit.ended <= end)
      completed.at(static_cast<std::size_t>((end - unit.ended) / quarter)) += unit.count;
  });
  return 2 * completed.front() >= std::ranges::max(completed);
}

}  // namespace conclave
