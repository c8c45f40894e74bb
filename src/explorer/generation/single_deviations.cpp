#include "explorer/generation/single_deviations.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <string_view>

#include "explorer/generation/power_failures.hpp"
#include "explorer/generation/timed_faults.hpp"
#include "explorer/generation/variations.hpp"
#include "words/field_leaves.hpp"

namespace conclave {

namespace {

/// The false values that suit a field of any type.
constexpr auto kPlainFalseWords = std::span(kFalseWords).first<3>();

/// Adds losses and delays for each choice of receivers, and duplicates for all receivers.
void add_single_fates(const InjectionPoint& point, const Execution& execution, const Roster& roster, Duration hop,
                      std::vector<Deviation>& all) {
  const AgentSet others = everybody(roster) & ~only(point.from);
  const auto add = [&](Deviation::Act act, AgentSet receivers, Duration by) {
    all.push_back({.act = act,
                   .agent = point.from,
                   .others = receivers,
                   .kind = point.kind,
                   .view = point.view,
                   .slot = point.slot,
                   .by = by});
  };

  std::vector<AgentSet> choices{others};
  for (std::uint32_t i = 0; i < roster.size(); i++)
    for (const AgentSet chosen : {others & only(agent(i)), others & ~only(agent(i))})
      if (chosen != 0 && std::ranges::find(choices, chosen) == choices.end()) choices.push_back(chosen);

  const std::vector<Duration> late = deadline_delays(execution.timers, point.first, hop, false);
  for (const AgentSet chosen : choices) {
    add(Deviation::Act::lose, chosen, {});
    for (const std::int64_t half_hops : kShortDelays)
      if (chosen == others || half_hops != kShortDelays[1]) add(Deviation::Act::delay, chosen, hop * half_hops / 2);
    for (const Duration by : late) add(Deviation::Act::delay, chosen, by);
  }

  for (const Duration by : deadline_delays(execution.timers, point.first, hop, true))
    if (std::ranges::find(late, by) == late.end()) add(Deviation::Act::delay, others, by);
  for (const Duration by : {hop, late.back()}) add(Deviation::Act::duplicate, others, by);
}

Deviation single_alteration(const InjectionPoint& point, const Roster& roster, std::string_view field,
                            std::string_view says) {
  return {.act = Deviation::Act::alter,
          .agent = point.from,
          .others = everybody(roster) & ~only(point.from),
          .kind = point.kind,
          .view = point.view,
          .slot = point.slot,
          .field = FieldPath(field),
          .says = says};
}

/// Adds the alterations of each field. A value that is wrong but has the right shape is the simplest alteration, so the
/// first such ones in each kind of message go to the front. `leading_kinds` has the kinds that are there already.
void add_single_alterations(const InjectionPoint& point, const Roster& roster,
                            std::vector<const RecordType*>& leading_kinds, std::vector<Deviation>& all) {
  for (const std::string_view field : fields_of(point))
    for (const std::string_view says : kPlainFalseWords) all.push_back(single_alteration(point, roster, field, says));

  std::vector<Deviation> lies;
  for (const std::string& leaf : searched_leaves(*point.sample).value_or(std::vector<std::string>()))
    lies.push_back(single_alteration(point, roster, leaf, "next"));
  const bool leads = !lies.empty() && std::ranges::count(leading_kinds, point.kind) == 0;
  if (leads) leading_kinds.push_back(point.kind);
  all.insert(leads ? all.begin() : all.end(), lies.begin(), lies.end());
}

/// A twin runs honest code, so it proposes the same value as its original unless a request or a random number gives it
/// another. These deviations make a protocol without such inputs equivocate. The first sender of each kind of message
/// tells one peer, or half of them, another value of a field: in all its messages, and in that kind alone. Their number
/// does not grow with the group.
std::vector<Deviation> single_equivocations(const Execution& execution, const Roster& roster,
                                            const Adversary& adversary) {
  std::vector<Deviation> all;
  const auto add = [&](const InjectionPoint& point, const RecordType* kind) {
    AgentSet half = set_of(adversary.group.agents) & ~only(point.from);
    for (int left = std::popcount(half) / 2; left > 0; left--) half &= half - 1;
    for (const std::string_view field : fields_of(point))
      for (const AgentSet receivers : {std::bit_floor(half), half})
        for (const std::string_view says : kConstantFalseWords) {
          const Deviation lie{.act = Deviation::Act::alter,
                              .agent = point.from,
                              .others = receivers,
                              .kind = kind,
                              .field = FieldPath(field),
                              .says = says};
          if (receivers != 0 && std::ranges::count(all, lie) == 0) all.push_back(lie);
        }
  };

  // Where there are views and clients, a twin that misses a request equivocates, and the methods by view aim it.
  const auto has_view = [](const InjectionPoint& point) { return !point.view.any(); };
  const bool has_clients = (everybody(roster) & ~adversary.foreign) != set_of(adversary.group.agents);
  if (adversary.byzantine == 0 || (has_clients && std::ranges::any_of(execution.injection_points, has_view)))
    return all;

  std::vector<const RecordType*> kinds;
  for (const InjectionPoint& point : execution.injection_points) {
    if (point.of_layer || !adversary.is_candidate(point.from) || std::ranges::count(kinds, point.kind) > 0) continue;
    kinds.push_back(point.kind);
    add(point, nullptr);
    add(point, point.kind);
  }
  return all;
}

}  // namespace

std::vector<Deviation> single_deviations(const Execution& execution, const Roster& roster, const Adversary& adversary,
                                         Duration hop) {
  std::vector<Deviation> all = single_equivocations(execution, roster, adversary);
  std::ranges::copy(single_power_failures(execution.crash_points, roster, adversary, hop), std::back_inserter(all));

  std::vector<const RecordType*> leading_kinds;
  for (const InjectionPoint& point : execution.injection_points) {
    add_single_fates(point, execution, roster, std::max(hop, Duration(1)), all);
    if (adversary.byzantine > 0 && adversary.is_candidate(point.from) && !point.of_layer)
      add_single_alterations(point, roster, leading_kinds, all);
  }

  std::ranges::copy(single_timed_faults(execution, adversary, hop), std::back_inserter(all));
  for (const AgentId id : AgentRange{agent(0), roster.size()})
    if ((adversary.with_clock & only(id)) != 0)
      for (const AgentSet fast : {only(id), adversary.with_clock & ~only(id)})
        all.push_back({.act = Deviation::Act::skew, .others = fast});

  std::vector<Deviation> allowed;
  for (const Deviation& deviation : all) {
    Schedule alone{deviation};
    adversary.confine(alone, hop);
    if (!alone.empty() && (allowed.empty() || allowed.back() != alone.front())) allowed.push_back(alone.front());
  }
  return allowed;
}

}  // namespace conclave
