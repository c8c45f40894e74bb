#include "explorer/schedule_generator.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <string_view>

#include "core/field_transplant.hpp"

namespace conclave {

namespace {

/// How late messages come, in half hops: just behind the next, a phase later, a view or several later.
constexpr std::int64_t kDelays[] = {3, 6, 20, 100, 400};

/// Fields of a kind of message, and of the statements that travel in it.
std::vector<std::string_view> fields_of(const InjectionPoint& injection_point) {
  std::vector<std::string_view> names = field_names(*injection_point.kind);
  if (!injection_point.statement) return names;
  for (const std::string_view name : field_names(*injection_point.statement))
    if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  return names;
}

}  // namespace

AgentSet draw_some(AgentSet among, Random& random) {
  std::vector<AgentSet> each;
  for (std::uint32_t i = 0; i < kExploredAgentsMax; i++)
    if (among & only(agent(i))) each.push_back(only(agent(i)));
  if (each.size() < 2) return among;
  const AgentSet one = each[random.below(each.size())];
  const std::uint64_t shape = random.below(100);
  if (shape < 45) return one;
  if (shape < 65) return among & ~one;
  if (shape < 80) return among;
  AgentSet some = one;
  for (const AgentSet other : each)
    if (random.below(2) == 0) some |= other;
  return some;
}

std::vector<Deviation> single_deviations(const std::vector<InjectionPoint>& injection_points, const Roster& roster,
                                         const Adversary& adversary, Duration hop) {
  std::vector<Deviation> all;
  const AgentSet everyone = everybody(roster);
  for (const InjectionPoint& injection_point : injection_points) {
    const AgentSet others = everyone & ~only(injection_point.from);
    std::vector<AgentSet> choices{others};
    for (std::uint32_t i = 0; i < roster.size(); i++)
      if (const AgentSet one = only(agent(i)); others & one) choices.insert(choices.end(), {one, others & ~one});
    for (const AgentSet chosen : choices) {
      Deviation deviation{.act = Deviation::Act::lose,
                          .agent = injection_point.from,
                          .others = chosen,
                          .kind = injection_point.kind,
                          .view = injection_point.view,
                          .slot = injection_point.slot};
      all.push_back(deviation);
      deviation.act = Deviation::Act::delay;
      for (const std::int64_t half_hops : kDelays) {
        deviation.by = hop * half_hops / 2;
        all.push_back(deviation);
      }
    }
    if (adversary.byzantine == 0 || !adversary.is_candidate(injection_point.from) || injection_point.of_layer) continue;
    for (const std::string_view field : fields_of(injection_point))
      for (const std::string_view says : kFalseWords)
        all.push_back({.act = Deviation::Act::alter,
                       .agent = injection_point.from,
                       .others = others,
                       .kind = injection_point.kind,
                       .view = injection_point.view,
                       .slot = injection_point.slot,
                       .field = field,
                       .says = says});
  }
  return all;
}

ScheduleGenerator::ScheduleGenerator(const Execution& execution, const Roster& roster, const Adversary& adversary,
                                     Duration hop, Random random)
    : injection_points_(execution.injection_points),
      crash_points_(execution.crash_points),
      moments_(execution.moments.begin(), std::ranges::lower_bound(execution.moments, adversary.heal_at)),
      roster_(roster),
      adversary_(adversary),
      hop_(hop),
      random_(random) {}

Schedule ScheduleGenerator::vary(const Schedule& schedule) {
  Schedule varied = schedule;
  if (!varied.empty() && chance(20))
    varied.erase(varied.begin() + static_cast<std::ptrdiff_t>(random_.below(varied.size())));
  const std::uint64_t more = varied.size() < schedule.size() && chance(40) ? 0 : chance(25) ? 2 : 1;
  for (std::uint64_t i = 0; i < more && varied.size() < kDeviationsMax; i++) add(varied);
  return varied;
}

Schedule ScheduleGenerator::go_on(const Schedule& schedule) {
  return draw_view_by_view(injection_points_, adversary_, random_, Vocabulary::all, &schedule);
}

Schedule ScheduleGenerator::draw(Vocabulary vocabulary) {
  return draw_view_by_view(injection_points_, adversary_, random_, vocabulary);
}

void ScheduleGenerator::add(Schedule& schedule) {
  const AgentSet known = liars_of(schedule);
  if (injection_points_.empty()) return;
  if (adversary_.with_disk != 0 && chance(50))
    return add_disk_fault(schedule, crash_points_, roster_, adversary_, hop_, random_);
  if (chance(8)) return add_restart(schedule);
  if (adversary_.byzantine == 0 || !chance(50)) return schedule.push_back(draw_fate());
  if (chance(30)) {
    if (const auto alteration = draw_alteration(draw_liar(known))) schedule.push_back(*alteration);
    return;
  }
  // A lie takes both: something that the second instance has not heard, and somebody who hears it.
  const AgentId liar = draw_liar(known);
  if ((known & only(liar)) == 0 && chance(30)) return add_double_life(schedule, liar);
  const bool both = (known & only(liar)) == 0 || chance(30);
  const bool misses = chance(40);
  if (both || misses)
    if (const auto miss = draw_miss(liar)) schedule.push_back(*miss);
  if (both || !misses)
    if (const auto tell = draw_tell(liar)) schedule.push_back(*tell);
}

/// Once an agent at most: a scenario does not have it twice.
void ScheduleGenerator::add_restart(Schedule& schedule) {
  AgentSet free = adversary_.restartable & ~liars_of(schedule);
  for (const Deviation& deviation : schedule)
    if (deviation.act == Deviation::Act::restart) free &= ~only(deviation.agent);
  if (free == 0 || moments_.empty()) return;
  std::vector<AgentId> each;
  for (std::uint32_t i = 0; i < roster_.size(); i++)
    if (free & only(agent(i))) each.push_back(agent(i));
  constexpr std::int64_t kHopsOff[] = {3, 30, 300, 3000};
  schedule.push_back({.act = Deviation::Act::restart,
                      .agent = each[random_.below(each.size())],
                      .at = moments_[random_.below(moments_.size())] + Duration(1),
                      .by = hop_ * kHopsOff[random_.below(std::size(kHopsOff))]});
}

/// Each instance deals with some of the others, for good: twins.
void ScheduleGenerator::add_double_life(Schedule& schedule, AgentId liar) {
  const AgentSet others = everybody(roster_) & ~only(liar);
  const AgentSet told = some(others);
  schedule.push_back({.act = Deviation::Act::tell, .agent = liar, .others = told});
  if (told != others) schedule.push_back({.act = Deviation::Act::miss, .agent = liar, .others = others & ~told});
  if (chance(50))
    if (const auto miss = draw_miss(liar)) schedule.push_back(*miss);
}

/// Early views rather than late ones, then an even choice among kinds, then among the rest: rare moments count as much
/// as busy ones.
const InjectionPoint* ScheduleGenerator::draw_occasion(AgentId of) {
  std::vector<const InjectionPoint*> left;
  for (const InjectionPoint& injection_point : injection_points_)
    if (of == kNobody || (injection_point.from == of && !injection_point.of_layer)) left.push_back(&injection_point);
  if (left.empty()) return nullptr;
  const auto narrow = [&](auto property, auto choose) {
    std::vector<std::uint64_t> values(left.size());
    std::transform(left.begin(), left.end(), values.begin(),
                   [&](const InjectionPoint* injection_point) { return property(*injection_point); });
    std::sort(values.begin(), values.end());
    values.erase(std::unique(values.begin(), values.end()), values.end());
    const std::uint64_t chosen = values[choose(values.size())];
    std::erase_if(left, [&](const InjectionPoint* injection_point) { return property(*injection_point) != chosen; });
  };
  const auto early = [&](std::size_t count) {
    std::size_t rank = 0;
    while (rank + 1 < std::min<std::size_t>(count, kViewsOfInterest) && chance(70)) rank++;
    return rank;
  };
  const auto any = [&](std::size_t count) { return random_.below(count); };
  narrow([](const InjectionPoint& injection_point) { return injection_point.view.number + 1; },
         early);  // first what is of no view
  narrow([](const InjectionPoint& injection_point) { return std::uint64_t{injection_point.kind->tag}; }, any);
  return left[random_.below(left.size())];
}

Deviation ScheduleGenerator::draw_fate() {
  const InjectionPoint& injection_point = *draw_occasion(kNobody);
  if (chance(injection_point.view.any() ? 10 : 30)) {
    Deviation split{.act = Deviation::Act::part, .others = some(set_of(roster_.group_of(injection_point.from).agents))};
    if (split.others == everybody(roster_)) split.others &= ~only(injection_point.from);
    if (chance(80)) split.view = injection_point.view;
    while (!split.view.any() && split.further_views < 3 && chance(30)) split.further_views++;
    return split;
  }
  Deviation fate{.act = chance(65) ? Deviation::Act::lose : Deviation::Act::delay, .agent = injection_point.from};
  if (chance(35)) fate.agent = kNobody;
  // Among those who speak so, or everybody.
  const AgentSet group = set_of(roster_.group_of(injection_point.from).agents);
  AgentSet among = chance(75) && std::popcount(group) > 1 ? group : everybody(roster_);
  if (fate.agent != kNobody) among &= ~only(fate.agent);
  fate.others = some(among);
  if (injection_point.view.any() || chance(80)) fate.kind = injection_point.kind;
  if (chance(85)) fate.view = injection_point.view;
  if (chance(30)) fate.slot = injection_point.slot;
  if (injection_point.count > 1 && chance(30)) fate.nth.number = 1 + random_.below(injection_point.count);
  if (fate.act == Deviation::Act::delay) fate.by = hop_ * kDelays[random_.below(std::size(kDelays))] / 2;
  return fate;
}

AgentId ScheduleGenerator::draw_liar(AgentSet known) {
  if (static_cast<std::uint32_t>(std::popcount(known)) >= adversary_.byzantine) {
    std::vector<AgentId> each;
    for (std::uint32_t i = 0; i < roster_.size(); i++)
      if (known & only(agent(i))) each.push_back(agent(i));
    return each[random_.below(each.size())];
  }
  return adversary_.candidates[random_.below(adversary_.candidates.size())];
}

std::optional<Deviation> ScheduleGenerator::draw_miss(AgentId liar) {
  const InjectionPoint& injection_point = *draw_occasion(kNobody);
  if (injection_point.from == liar || injection_point.of_layer) return std::nullopt;
  Deviation miss{.act = Deviation::Act::miss, .agent = liar};
  miss.others = chance(60) ? only(injection_point.from) : everybody(roster_) & ~only(liar);
  if (injection_point.view.any() || chance(75)) miss.kind = injection_point.kind;
  miss.view = injection_point.view;
  if (chance(25)) miss.slot = injection_point.slot;
  if (injection_point.count > 1 && chance(50)) miss.nth.number = 1 + random_.below(injection_point.count);
  return miss;
}

std::optional<Deviation> ScheduleGenerator::draw_tell(AgentId liar) {
  const InjectionPoint* injection_point = draw_occasion(liar);
  if (!injection_point) return std::nullopt;
  Deviation tell{.act = Deviation::Act::tell, .agent = liar};
  tell.others = some(everybody(roster_) & ~only(liar));
  if (injection_point->view.any() || chance(50)) tell.kind = injection_point->kind;
  tell.view = injection_point->view;
  if (chance(25)) tell.slot = injection_point->slot;
  return tell;
}

std::optional<Deviation> ScheduleGenerator::draw_alteration(AgentId liar) {
  std::optional<Deviation> alteration = draw_tell(liar);
  if (!alteration) return std::nullopt;
  const auto spoken = [&](const InjectionPoint& injection_point) {
    return injection_point.from == liar && !injection_point.of_layer && injection_point.view == alteration->view &&
           (!alteration->kind || injection_point.kind == alteration->kind);
  };
  const auto injection_point = std::find_if(injection_points_.begin(), injection_points_.end(), spoken);
  if (injection_point == injection_points_.end()) return std::nullopt;
  const std::vector<std::string_view> fields = fields_of(*injection_point);
  if (fields.empty()) return std::nullopt;
  alteration->act = Deviation::Act::alter;
  alteration->kind = injection_point->kind;
  alteration->field = fields[random_.below(fields.size())];
  alteration->says = kFalseWords[random_.below(std::size(kFalseWords))];
  return alteration;
}

}  // namespace conclave
