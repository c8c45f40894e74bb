#include "tools/explorer/generation/variations.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <string_view>
#include <utility>

#include "core/faults/field_transplant.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/timed_faults.hpp"

namespace conclave {

namespace {

// The chances of `link_fault`.
constexpr Chance kSplitsWithoutView = 10, kSplits = 30, kSplitInView = 80, kSplitLasts = 30, kLosesMessage = 65,
                 kOfAllSenders = 35, kWithinGroup = 75, kOfOneKind = 80, kOfOneView = 85, kOfOneSlot = 30,
                 kOfOneOrdinal = 30, kShortDelay = 40, kDuplicatesInstead = 20, kNextView = 70;
// The chances of `twin_at_message`.
constexpr Chance kMissesOneSender = 60, kMissesOneKind = 75, kMissesOneSlot = 25, kMissesOneOrdinal = 50,
                 kTellsOneKind = 50, kTellsOneSlot = 25, kMissesAndTells = 30, kOnlyMisses = 40;
// The chances of `variation`.
constexpr Chance kRemovesOne = 20, kOnlyRemoves = 40, kAddsTwo = 25;
// The chances of `clock_skew`.
constexpr Chance kReversesOffsets = 50;

/// Draws deviations at the messages of an execution.
class MessageFaults : public Sampler {
 public:
  explicit MessageFaults(const GeneratorInput& input)
      : Sampler(input.random), input_(input), points_(input.execution.injection_points), roster_(input.roster) {}

  /// Requires an injection point.
  Deviation draw_link_fault() {
    const InjectionPoint& point = *draw_injection_point(kNobody);
    const AgentSet group = set_of(roster_.group_of(point.from).agents);
    if (chance(point.view.any() ? kSplitsWithoutView : kSplits)) {
      Deviation split{.act = Deviation::Act::part, .others = some(group)};
      if (split.others == everybody(roster_)) split.others &= ~only(point.from);
      if (chance(kSplitInView)) split.view = point.view;
      while (!split.view.any() && split.further_views < 3 && chance(kSplitLasts)) split.further_views++;
      return split;
    }

    Deviation fault{.act = chance(kLosesMessage) ? Deviation::Act::lose : Deviation::Act::delay, .agent = point.from};
    if (chance(kOfAllSenders)) fault.agent = kNobody;
    AgentSet among = chance(kWithinGroup) && std::popcount(group) > 1 ? group : everybody(roster_);
    if (fault.agent != kNobody) among &= ~only(fault.agent);
    fault.others = some(among);
    if (point.view.any() || chance(kOfOneKind)) fault.kind = point.kind;
    if (chance(kOfOneView)) fault.view = point.view;
    if (chance(kOfOneSlot)) fault.slot = point.slot;
    if (point.count > 1 && chance(kOfOneOrdinal)) fault.nth.number = 1 + random_.below(point.count);

    if (fault.act == Deviation::Act::lose) return fault;
    fault.by = chance(kShortDelay)
                   ? std::max(input_.hop, Duration(1)) * kShortDelays[random_.below(std::size(kShortDelays))] / 2
                   : TimedFaults(input_).draw_wait(point.first);
    if (input_.adversary.allows(SearchedFault::duplicates) && chance(kDuplicatesInstead))
      fault.act = Deviation::Act::duplicate;
    return fault;
  }

  /// Chooses an agent to be Byzantine. If the fault model admits no more, it is one that is Byzantine already.
  AgentId draw_byzantine() {
    const AgentSet known = byzantine_agents(input_.parent);
    return known != 0 && !input_.adversary.admits_more(known) ? member_of(known) : any(input_.adversary.candidates);
  }

  /// Appends a message that the agent's twin does not hear, unless the drawn one is its own. Requires a point.
  void add_miss(Schedule& schedule, AgentId byzantine) {
    const InjectionPoint& point = *draw_injection_point(kNobody);
    if (point.from == byzantine || point.of_layer) return;
    Deviation miss{.act = Deviation::Act::miss, .agent = byzantine, .view = point.view};
    miss.others = chance(kMissesOneSender) ? only(point.from) : everybody(roster_) & ~only(byzantine);
    if (point.view.any() || chance(kMissesOneKind)) miss.kind = point.kind;
    if (chance(kMissesOneSlot)) miss.slot = point.slot;
    if (point.count > 1 && chance(kMissesOneOrdinal)) miss.nth.number = 1 + random_.below(point.count);
    schedule.push_back(miss);
  }

  std::optional<Deviation> draw_tell(AgentId byzantine) {
    const InjectionPoint* point = draw_injection_point(byzantine);
    if (!point) return std::nullopt;
    Deviation tell{.act = Deviation::Act::tell, .agent = byzantine, .view = point->view};
    tell.others = some(everybody(roster_) & ~only(byzantine));
    if (point->view.any() || chance(kTellsOneKind)) tell.kind = point->kind;
    if (chance(kTellsOneSlot)) tell.slot = point->slot;
    return tell;
  }

 private:
  /// Chooses a view, preferring early ones, then a kind uniformly, and then a message of that kind. So a rare message
  /// counts as much as a common one. Returns nullptr if the sender has none.
  const InjectionPoint* draw_injection_point(AgentId sender) {
    std::vector<const InjectionPoint*> left;
    for (const InjectionPoint& point : points_)
      if (sender == kNobody || (point.from == sender && !point.of_layer)) left.push_back(&point);
    if (left.empty()) return nullptr;

    const auto narrow = [&](auto property, auto choose) {
      std::vector<std::uint64_t> values(left.size());
      std::ranges::transform(left, values.begin(), property);
      std::ranges::sort(values);
      values.erase(std::unique(values.begin(), values.end()), values.end());
      const std::uint64_t chosen = values[choose(values.size())];
      std::erase_if(left, [&](const InjectionPoint* point) { return property(point) != chosen; });
    };
    const auto early = [this](std::size_t count) {
      std::size_t rank = 0;
      while (rank + 1 < std::min<std::size_t>(count, kViewsOfInterest) && chance(kNextView)) rank++;
      return rank;
    };

    // messages without a view come first
    narrow([](const InjectionPoint* point) { return point->view.number + 1; }, early);
    narrow([](const InjectionPoint* point) { return std::uint64_t{point->kind->tag}; },
           [this](std::size_t count) { return random_.below(count); });
    return any(left);
  }

  const GeneratorInput& input_;
  const std::vector<InjectionPoint>& points_;
  const Roster& roster_;
};

}  // namespace

std::vector<std::string_view> fields_of(const InjectionPoint& injection_point) {
  std::vector<std::string_view> names = field_names(*injection_point.kind);
  if (!injection_point.statement) return names;
  for (const std::string_view name : field_names(*injection_point.statement))
    if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  return names;
}

std::optional<Schedule> draw_variation(const GeneratorInput& input) {
  Sampler sampler(input.random);
  Schedule varied = input.parent;
  const bool removes = !varied.empty() && sampler.chance(kRemovesOne);
  if (removes) varied.erase(varied.begin() + static_cast<std::ptrdiff_t>(input.random.below(varied.size())));
  if (input.execution.injection_points.empty() || (removes && sampler.chance(kOnlyRemoves))) return varied;

  const Mix mix = input.adversary.byzantine > 0 ? Mix::addition_byzantine : Mix::addition;
  for (int left = sampler.chance(kAddsTwo) ? 2 : 1; left > 0 && varied.size() < kDeviationsMax; left--)
    varied = generate(mix, {varied, input.execution, input.roster, input.adversary, input.hop, input.random}).schedule;
  return varied;
}

/// Adds a fault that loses, delays, duplicates or partitions the messages of one kind, view or slot.
std::optional<Schedule> with_link_fault(const GeneratorInput& input) {
  Schedule schedule = input.parent;
  schedule.push_back(MessageFaults(input).draw_link_fault());
  return schedule;
}

std::optional<Schedule> with_twin_at_message(const GeneratorInput& input) {
  MessageFaults faults(input);
  Schedule schedule = input.parent;
  const AgentId byzantine = faults.draw_byzantine();
  // A new twin needs both: something that it has not heard, and an agent that hears it.
  const bool both = (byzantine_agents(schedule) & only(byzantine)) == 0 || faults.chance(kMissesAndTells);
  const bool misses = faults.chance(kOnlyMisses);
  if (both || misses) faults.add_miss(schedule, byzantine);
  if (both || !misses)
    if (const std::optional<Deviation> tell = faults.draw_tell(byzantine)) schedule.push_back(*tell);
  return schedule;
}

std::optional<Schedule> with_collusion(const GeneratorInput& input) {
  const Adversary& adversary = input.adversary;
  // `two_faced` wraps the whole stack, and is made for consensus.
  if (adversary.byzantine < 2 || !adversary.f || adversary.layered) return std::nullopt;

  const AgentSet byzantine = Sampler(input.random).most_byzantine(adversary);
  const std::uint64_t honest = adversary.group.agents.count - static_cast<std::uint64_t>(std::popcount(byzantine));
  const NumberFilter first_part{1 + input.random.below(std::max<std::uint64_t>(honest, 2) - 1)};

  Schedule schedule;
  for (const AgentId id : adversary.candidates)
    if ((byzantine & only(id)) != 0)
      schedule.push_back({.act = Deviation::Act::collude, .agent = id, .nth = first_part});
  schedule.insert(schedule.end(), input.parent.begin(), input.parent.end());
  return schedule;
}

std::optional<Schedule> with_clock_skew(const GeneratorInput& input) {
  Sampler sampler(input.random);
  Deviation skew{.act = Deviation::Act::skew, .others = sampler.some(input.adversary.with_clock)};
  if (sampler.chance(kReversesOffsets)) skew.nth.number = 1;
  Schedule schedule = input.parent;
  schedule.insert(schedule.begin(), skew);
  return schedule;
}

}  // namespace conclave
