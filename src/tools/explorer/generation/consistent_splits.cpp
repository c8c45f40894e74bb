#include "tools/explorer/generation/consistent_splits.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <vector>

#include "core/groups/group_stake.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/variations.hpp"
#include "words/field_leaves.hpp"

namespace conclave {

namespace {

// The chances of `consistent_split`.
constexpr Chance kSidesHaveRivals = 45, kTwinMissesRequest = 40, kFirstSenderIsByzantine = 40, kUnevenSides = 15,
                 kAltersFirstKind = 70, kAltersAllKinds = 70, kSidesHearEachOther = 40, kLiesToBothSides = 70;
// The chance of `repetition`.
constexpr Chance kRepeatsInSplit = 65;

class ConsistentSplit : Sampler {
 public:
  explicit ConsistentSplit(const GeneratorInput& input)
      : Sampler(input.random), input_(input), adversary_(input.adversary), members_(set_of(adversary_.group.agents)) {}

  std::optional<Schedule> draw() {
    const bool has_rivals = chance(kSidesHaveRivals);
    choose_byzantine(!has_rivals || chance(kFirstSenderIsByzantine));
    deal_members();
    const AgentSet outsiders = everybody(input_.roster) & ~members_ & ~adversary_.foreign;
    std::optional<Deviation> lie = !has_rivals && chance(kTwinMissesRequest) ? draw_miss(outsiders) : std::nullopt;
    if (!lie) deal_outsiders(outsiders);
    if (byzantine_ == 0 || sides_[0] == 0 || sides_[1] == 0) return std::nullopt;
    if (!lie && !has_rivals) lie = draw_alteration();
    if (lie && lie->act == Deviation::Act::alter && chance(kSidesHearEachOther)) return without_partition(*lie);

    Schedule schedule{{.act = Deviation::Act::part, .others = sides_[1], .opposite = sides_[0]}};
    if (adversary_.links == LinkAssumption::lossy && !adversary_.allows(SearchedFault::partitions))
      schedule.front().by = (adversary_.heal_at - kStartOfRun) / 2;
    add_for_each({.act = Deviation::Act::split, .others = sides_[1], .opposite = sides_[0]}, schedule);
    if (lie) add_for_each(*lie, schedule);
    return schedule;
  }

 private:
  std::vector<const InjectionPoint*> points_of(AgentSet senders) const {
    std::vector<const InjectionPoint*> points;
    for (const InjectionPoint& point : input_.execution.injection_points)
      if ((senders & only(point.from)) != 0 && !point.of_layer) points.push_back(&point);
    return points;
  }

  /// Chooses as many Byzantine agents as possible, optionally with the member that sends first, which is usually the
  /// leader.
  void choose_byzantine(bool with_first_sender) {
    const std::vector<const InjectionPoint*> points = points_of(members_);
    const AgentId first = with_first_sender && !points.empty() ? points.front()->from : kNobody;
    byzantine_ =
        most_byzantine(adversary_, adversary_.is_candidate(first) && adversary_.admits(only(first)) ? only(first) : 0);
  }

  /// Removes a random agent from the set, and returns it.
  AgentSet take_from(AgentSet& agents) {
    const AgentSet one = only(member_of(agents));
    agents &= ~one;
    return one;
  }

  /// Assigns the honest members to the sides. Mostly, each joins the lighter side. Uneven sides are for quorums of
  /// different sizes.
  void deal_members() {
    const auto weight = [this](AgentSet side) {
      return weight_where(adversary_.group, [side](AgentId id) { return (side & only(id)) != 0; });
    };
    const bool uneven = chance(kUnevenSides);
    for (AgentSet left = members_ & ~byzantine_; left != 0;) {
      const std::uint64_t first = weight(sides_[0]), second = weight(sides_[1]);
      const bool joins_second =
          first == second || (uneven && first > 0 && second > 0) ? random_.below(2) == 1 : second < first;
      sides_[joins_second ? 1 : 0] |= take_from(left);
    }
  }

  /// Assigns the agents outside the group. The sides take turns, group by group, so that each gets its share of every
  /// role.
  void deal_outsiders(AgentSet left) {
    for (std::size_t turn = 0; left != 0;) {
      AgentSet peers = left & set_of(input_.roster.group_of(member_of(left)).agents);
      for (left &= ~peers; peers != 0; turn++) sides_[turn % 2] |= take_from(peers);
    }
  }

  std::optional<Deviation> draw_miss(AgentSet outsiders) {
    const std::vector<const InjectionPoint*> points = points_of(outsiders);
    if (points.empty()) return std::nullopt;
    const InjectionPoint& point = *any(points);
    return Deviation{.act = Deviation::Act::miss, .others = only(point.from), .kind = point.kind, .nth = {1}};
  }

  std::optional<Deviation> draw_alteration() {
    const std::vector<const InjectionPoint*> points = points_of(byzantine_);
    if (points.empty()) return std::nullopt;
    const InjectionPoint& point = chance(kAltersFirstKind) ? *points.front() : *any(points);
    std::vector<std::string> fields = searched_leaves(*point.sample).value_or(std::vector<std::string>());
    for (const std::string_view field : fields_of(point)) fields.emplace_back(field);
    if (fields.empty()) return std::nullopt;

    // A constant stays the same when an accomplice alters it again.
    return Deviation{.act = Deviation::Act::alter,
                     .others = sides_[1],
                     .kind = chance(kAltersAllKinds) ? nullptr : point.kind,
                     .field = FieldPath(any(fields)),
                     .says = kConstantFalseWords[random_.below(kConstantFalseWords.size())]};
  }

  /// Returns the alterations alone. If honest agents vote for inputs of their own, a quorum needs those with the same
  /// input from both sides.
  Schedule without_partition(Deviation lie) {
    Schedule schedule;
    add_for_each(lie, schedule);
    lie.others = sides_[0];
    lie.says = kConstantFalseWords[lie.says == kConstantFalseWords[0] ? 1 : 0];
    if (chance(kLiesToBothSides)) add_for_each(lie, schedule);
    return schedule;
  }

  void add_for_each(Deviation deviation, Schedule& schedule) const {
    for (const AgentId id : adversary_.candidates) {
      deviation.agent = id;
      if ((byzantine_ & only(id)) != 0) schedule.push_back(deviation);
    }
  }

  const GeneratorInput& input_;
  const Adversary& adversary_;
  const AgentSet members_;
  AgentSet byzantine_ = 0;
  std::array<AgentSet, 2> sides_{};  ///< the honest agents that see the first instances, and those that see the twins
};

}  // namespace

std::optional<Schedule> draw_consistent_split(const GeneratorInput& input) {
  return ConsistentSplit(input).draw();
}

std::optional<Schedule> draw_repetition(const GeneratorInput& input) {
  Sampler sampler(input.random);
  Schedule schedule = sampler.chance(kRepeatsInSplit) ? draw_consistent_split(input).value_or(Schedule()) : Schedule();
  const AgentSet byzantine = schedule.empty() ? sampler.most_byzantine(input.adversary) : byzantine_agents(schedule);
  if (byzantine == 0) return std::nullopt;

  for (const AgentId id : input.adversary.candidates)
    if ((byzantine & only(id)) != 0)
      schedule.push_back({.act = Deviation::Act::repeat, .agent = id, .others = everybody(input.roster)});
  return schedule;
}

}  // namespace conclave
