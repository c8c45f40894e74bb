#include "simulator/run/judge/work_end.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "core/assert.hpp"
#include "core/estimate.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/offers.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/causes/fault_list.hpp"

namespace conclave {

namespace {

/// Samples are the elapsed time divided by the first number apart, and at least `stop_at` divided by the second. So
/// there are at most 35.
constexpr std::int64_t kSamplesPerElapsed = 4, kSamplesPerRun = 4096;
/// Fewer events take less than about half a second.
constexpr std::uint64_t kWorklessEventsNoted = 500'000;

bool are_most_events(std::uint64_t events, const RunResult& result) {
  return events >= kWorklessEventsNoted && 2 * events > result.events;
}

/// The first fault that keeps `stop_early` from ending the run.
std::optional<ListedFault> lasting_fault(const Scenario& scenario) {
  for (ListedFault& fault : list_faults(scenario.resolved)) {
    const bool crash = fault.type == ListedFault::Type::behaviour && benign_fault(fault.name) == BenignFault::stop;
    if (!crash && fault.type != ListedFault::Type::outage && fault.window.until >= Time(scenario.stop_at))
      return std::move(fault);
  }
  return std::nullopt;
}

/// The first group with a workload whose protocol does not declare what it serves; null if there is none.
const Group* group_without_declared_work(const Scenario& scenario) {
  for (std::size_t i = 0; i < scenario.groups.size(); i++)
    if (const Group& group = scenario.roster.groups()[i]; scenario.groups[i].workload && served_by(group).empty())
      return &group;
  return nullptr;
}

}  // namespace

WorkEnd::WorkEnd(const Scenario& scenario, const NetworkEstimate& estimate, LastWork last_work, EndRule* early)
    : scenario_(scenario),
      last_work_(std::move(last_work)),
      early_(early),
      early_look_(early ? early->first_look() : kNever) {
  CONCLAVE_ASSERT(!early || !scenario.stop_after_work);
  for (const Group& group : scenario.roster.groups())
    if (const OfferedLoad* load = offered_load(estimate, group.agents))
      last_offer_ = std::max(last_offer_, std::min(load->last_offer(), Time(scenario.stop_at)));
}

EventKinds WorkEnd::interests() const {
  return moves_end() ? FaultTimeline::kInterests | EventKinds{EventKind::requested} : EventKinds{};
}

Time WorkEnd::first_look() const {
  if (moves_end()) return last_offer_ + *scenario_.stop_after_work;
  return std::min(early_look_, std::max(last_offer_, Time(scenario_.stop_at / kSamplesPerRun)));
}

std::optional<Time> WorkEnd::look(Time now, const PendingInputs& pending) {
  samples_.push_back({now, pending.events});
  if (moves_end()) return look_for_stated_end(now);

  if (now >= early_look_) {
    const std::optional<Time> next = early_->look(now, pending);
    if (!next) return std::nullopt;
    early_look_ = *next;
  }

  if (!pending.until && pending.busy.empty() && !pending.activities) return early_look_;  // no event is to come
  return std::min(early_look_,
                  now + std::max((now - kStartOfRun) / kSamplesPerElapsed, scenario_.stop_at / kSamplesPerRun));
}

/// Work that is open now ends later, so a look after the stated duration cannot be too late.
std::optional<Time> WorkEnd::look_for_stated_end(Time now) {
  const Duration linger = *scenario_.stop_after_work;
  if (const Time restart = after_restarts(now); restart > now) return restart + linger;

  if (!asked_at_ || last_event_ >= *asked_at_) {  // the answer lists all units, and only an event can change it
    asked_at_ = now;
    answer_ = last_work_();
  }
  const Time end = std::min(answer_.value_or(now), now) + linger;
  return end <= now ? std::nullopt : std::optional(end);
}

/// The work of an agent that is down counts as lost, but the agent may resume it.
Time WorkEnd::after_restarts(Time now) const {
  Time latest = now;
  for (const ListedFault& fault : list_faults(scenario_.resolved)) {
    const bool restarts = fault.type == ListedFault::Type::outage || (fault.type == ListedFault::Type::behaviour &&
                                                                      benign_fault(fault.name) == BenignFault::restart);
    if (restarts && fault.window.contains(now) && fault.window.until < Time(scenario_.stop_at))
      latest = std::max(latest, fault.window.until);
  }
  return latest;
}

std::uint64_t WorkEnd::events_in(TimeWindow window, const RunResult& result) const {
  const auto first = std::ranges::lower_bound(samples_, window.from, {}, &Sample::at);
  const auto beyond = std::ranges::upper_bound(samples_, window.until, {}, &Sample::at);
  if (first >= beyond) return 0;
  return (window.until >= result.end.at ? result.events : (beyond - 1)->events) - first->events;
}

std::optional<Advisory> WorkEnd::note(const WorkLedger& ledger, const RunResult& result) const {
  if (result.end.interrupted) return std::nullopt;

  const auto is_work = [](const WorkLedger::Entry& entry) {
    return entry.account->kind().role != WorkRole::auxiliary && entry.count.offered > 0 &&
           entry.scope != WorkLedger::Scope::undeclared;
  };
  if (moves_end() && !result.end_moved && std::ranges::none_of(ledger.entries(), is_work))
    return Advisory(kNoEffect, "`stop_after_work` has no effect, because the run has no work whose end is marked",
                    {{"option", "stop_after_work"}});

  const auto is_open = [&](const WorkLedger::Entry& entry) { return is_work(entry) && entry.count.open() > 0; };
  if (const Group* unmarked = group_without_declared_work(scenario_);
      unmarked && moves_end() && !result.end_moved && std::ranges::none_of(ledger.entries(), is_open) && !last_work_())
    return Advisory(kNoEffect,
                    fmt::format("`stop_after_work` has no effect, because the protocol of `{}` does not mark when the "
                                "requests of its workload end",
                                unmarked->name),
                    {{"option", "stop_after_work"}});

  // The note needs a pass over all work, and can count only the events after the first sample.
  if (!are_most_events(events_in({kStartOfRun, kNever}, result), result)) return std::nullopt;
  if (moves_end() || result.settled.at != kNever) return std::nullopt;  // other notes cover a run that could end early
  const std::optional<Time> last_work = last_work_();
  return last_work ? idle_tail_note(*last_work, result) : std::nullopt;
}

std::optional<Advisory> WorkEnd::idle_tail_note(Time last_work, const RunResult& result) const {
  const std::uint64_t idle = events_in({last_work, kNever}, result);
  if (!are_most_events(idle, result)) return std::nullopt;

  const std::optional<ListedFault> lasting = scenario_.stop_early ? lasting_fault(scenario_) : std::nullopt;
  const std::string cause =
      lasting ? fmt::format(", because a run cannot end early while {} ({}) lasts", lasting->what, lasting->entry) : "";
  return Advisory("events_after_work",
                  fmt::format("at least {}% of the events came after the last work ended at {}{}; a duration such as "
                              "`stop_after_work: 2s` ends the run that long after its work",
                              100 * idle / result.events, rounded(last_work - kStartOfRun), cause),
                  {{"time_ns", last_work}, {"events", idle}, {"fault", lasting ? lasting->entry : std::string()}});
}

}  // namespace conclave
