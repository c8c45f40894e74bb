#include "tools/explorer/generation/single_deviations.hpp"

#include <algorithm>
#include <bit>
#include <iterator>
#include <span>
#include <string_view>
#include <utility>

#include "tools/explorer/generation/power_failures.hpp"
#include "tools/explorer/generation/timed_faults.hpp"
#include "tools/explorer/generation/variations.hpp"
#include "words/field_leaves.hpp"

namespace conclave {

namespace {

/// The false values that suit a field of any type.
constexpr auto kPlainFalseWords = std::span(kFalseWords).first<3>();

/// The agents to which the point's sender has sent its messages before `end`.
AgentSet receivers_before(const InjectionPoint& point, Time end) {
  AgentSet receivers = 0;
  for (const EarlyMessage& message : point.early)
    if (message.at < end) receivers |= message.receivers;
  return receivers;
}

/// Returns all the receivers, then each one alone, and all but each one.
std::vector<AgentSet> receiver_choices(AgentSet receivers) {
  std::vector<AgentSet> choices{receivers};
  for (AgentSet left = receivers; left != 0; left &= left - 1) {
    const AgentSet one = left & ~(left - 1);
    for (const AgentSet chosen : {one, receivers & ~one})
      if (chosen != 0 && std::ranges::count(choices, chosen) == 0) choices.push_back(chosen);
  }
  return choices;
}

/// Lists the link faults of one injection point. They are within the fault model, and each selects some message.
class MessageFates {
 public:
  /// Borrows the point, the execution and the adversary.
  MessageFates(const InjectionPoint& point, const Execution& execution, const Adversary& adversary, Duration hop)
      : point_(point), timers_(execution.timers), adversary_(adversary), hop_(hop) {}

  /// The faults that affect all messages of the point, for each choice of their receivers.
  std::vector<Deviation> of_all_messages() && {
    const AgentSet receivers = receivers_before(point_, adversary_.heal_at);
    for (const AgentSet chosen : receiver_choices(receivers))
      add_losses_and_delays(chosen, {}, point_.first, chosen == receivers);
    add_early_arrivals_and_duplicates(receivers, {}, point_.first);
    return std::move(fates_);
  }

  /// The faults that affect only one of the first messages. These can reorder two messages of the point.
  std::vector<Deviation> of_single_messages() && {
    // For a receiver of only one message, of_all_messages() has the same faults.
    AgentSet reached = 0, reached_again = 0;
    for (const EarlyMessage& message : point_.early) {
      if (message.at >= adversary_.heal_at) break;
      reached_again |= reached & message.receivers;
      reached |= message.receivers;
    }

    for (const EarlyMessage& message : point_.early) {
      if ((message.receivers & reached_again) == 0) continue;
      for (const AgentSet chosen : receiver_choices(message.receivers))
        if ((chosen & reached_again) != 0)
          add_losses_and_delays(chosen, {message.nth}, message.at, chosen == message.receivers);
      add_early_arrivals_and_duplicates(message.receivers, {message.nth}, message.at);
    }
    return std::move(fates_);
  }

 private:
  using Act = Deviation::Act;

  Duration positive_latency() const { return std::max(hop_, Duration(1)); }

  void add_losses_and_delays(AgentSet receivers, NumberFilter nth, Time sent_at, bool are_all_receivers) {
    add(Act::lose, receivers, nth, {});
    for (const std::int64_t half_hops : kShortDelays)
      if (are_all_receivers || half_hops != kShortDelays[1])
        add(Act::delay, receivers, nth, positive_latency() * half_hops / 2);
    for (const Duration by : deadline_delays(timers_, sent_at, hop_, false)) add(Act::delay, receivers, nth, by);
  }

  /// Adds the delays that end just before a deadline, and duplicates that come at once or after all deadlines.
  void add_early_arrivals_and_duplicates(AgentSet receivers, NumberFilter nth, Time sent_at) {
    const std::vector<Duration> delays = deadline_delays(timers_, sent_at, hop_, true);
    for (const Duration by : delays) add(Act::delay, receivers, nth, by);
    for (const Duration by : {positive_latency(), delays.back()}) add(Act::duplicate, receivers, nth, by);
  }

  void add(Act act, AgentSet receivers, NumberFilter nth, Duration by) {
    Schedule alone{{.act = act,
                    .agent = point_.from,
                    .others = receivers,
                    .kind = point_.kind,
                    .view = point_.view,
                    .slot = point_.slot,
                    .nth = nth,
                    .by = by}};
    adversary_.confine(alone, hop_);
    if (alone.empty()) return;

    // The fault model ends a fault in time, and can turn a loss or several delays into the same delay.
    Deviation& fate = alone.front();
    if (fate.act == Act::lose && fate.by > Duration::zero()) fate.act = Act::delay;
    if (selects_message(fate) && std::ranges::count(fates_, fate) == 0) fates_.push_back(fate);
  }

  bool selects_message(const Deviation& fate) const {
    return std::ranges::any_of(point_.early, [&](const EarlyMessage& message) {
      return (fate.nth.any() || fate.nth.number == message.nth) && (fate.others & message.receivers) != 0 &&
             message.at < std::min(fate.until, adversary_.heal_at);
    });
  }

  const InjectionPoint& point_;
  const std::span<const TimerSetting> timers_;
  const Adversary& adversary_;
  const Duration hop_;
  std::vector<Deviation> fates_;
};

/// The agents to which `sender` sends messages of this kind. A null `kind` stands for any.
AgentSet receivers_of_kind(const Execution& execution, AgentId sender, const RecordType* kind) {
  AgentSet receivers = 0;
  for (const InjectionPoint& point : execution.injection_points)
    if (point.from == sender && (!kind || point.kind == kind)) receivers |= receivers_before(point, kNever);
  return receivers;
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
    const AgentSet addressed = receivers_of_kind(execution, point.from, kind);
    for (const std::string_view field : fields_of(point))
      for (const AgentSet receivers : {std::bit_floor(half), half})
        for (const std::string_view says : kConstantFalseWords) {
          const Deviation lie{.act = Deviation::Act::alter,
                              .agent = point.from,
                              .others = receivers,
                              .kind = kind,
                              .field = FieldPath(field),
                              .says = says};
          if ((receivers & addressed) != 0 && std::ranges::count(all, lie) == 0) all.push_back(lie);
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
    if (point.early.empty()) continue;  // The sender has sent these messages only to itself.
    std::ranges::copy(MessageFates(point, execution, adversary, hop).of_all_messages(), std::back_inserter(all));
    if (adversary.byzantine > 0 && adversary.is_candidate(point.from) && !point.of_layer)
      add_single_alterations(point, roster, leading_kinds, all);
  }

  std::ranges::copy(single_timed_faults(execution, adversary, hop), std::back_inserter(all));
  for (const AgentId id : AgentRange{agent(0), roster.size()})
    if ((adversary.with_clock & only(id)) != 0)
      for (const AgentSet fast : {only(id), adversary.with_clock & ~only(id)})
        all.push_back({.act = Deviation::Act::skew, .others = fast});

  // These come last, because a fault of all messages of a point shows most of the bugs that a fault of one does.
  for (const InjectionPoint& point : execution.injection_points)
    std::ranges::copy(MessageFates(point, execution, adversary, hop).of_single_messages(), std::back_inserter(all));

  std::vector<Deviation> allowed;
  for (const Deviation& deviation : all) {
    Schedule alone{deviation};
    adversary.confine(alone, hop);
    if (!alone.empty() && (allowed.empty() || allowed.back() != alone.front())) allowed.push_back(alone.front());
  }
  return allowed;
}

}  // namespace conclave
