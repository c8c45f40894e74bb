#include "simulator/run/judge/decided_end.hpp"

#include <algorithm>
#include <utility>

#include "core/faults/fault_traits.hpp"
#include "core/offers.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/judge/liveness_bounds.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/planned_times.hpp"

namespace conclave {

namespace {

/// Scheduled surveys are the wait so far divided by this number apart, so their count grows with its logarithm.
constexpr std::int64_t kLooksPerWait = 8;
/// The corresponding divisor for the reviews of a stalled run, in which the checkers compute all their deadlines.
constexpr std::int64_t kReviewsPerWait = 32;
/// Each extension for a computation adds the wait so far divided by kLooksPerWait, so one task can take about 12,000
/// bounds.
constexpr unsigned kWaitExtensionsMost = 80;

/// True if the plan has a restart after the start of each present downtime. No restart undoes a crash for good, but the
/// run waits for the messages to such an agent all the same, because recorded fingerprints include that wait.
bool has_later_restart(const FaultTimeline& faults, AgentId id, Time now) {
  Time began = kStartOfRun;
  for (const Downtime& downtime : faults.downtimes(id, {now, now}))
    if (downtime.window.contains(now)) began = std::max(began, downtime.began);

  return std::ranges::any_of(faults.roster().planned_faults(id), [&](const PlannedFault& fault) {
    return fault.window.until > began && benign_fault(fault.behaviour) == BenignFault::restart;
  });
}

/// A check of silence tells a deadlock from attempts that fail, and nothing is known about users' checks.
bool may_watch_stall(const CheckerCatalog::Chosen& check) {
  const ComponentInfo& checker = *find_component(CheckerKind::kName, check.name);
  return !checker.built_in || std::ranges::count(checker.params->names(), std::string_view(kSilenceOption)) > 0;
}

}  // namespace

DecidedEnd::DecidedEnd(const Scenario& scenario, const RunFacts& facts, const EndDemands& demands, Accounts accounts)
    : faults_(facts.faults->timeline()),
      demands_(demands),
      accounts_(std::move(accounts)),
      heal_at_(facts.heal_at),
      watches_stalls_(std::ranges::any_of(scenario.checks, may_watch_stall)),
      faults_end_(last_planned_event(scenario)),
      planned_until_(end_of_plan(scenario, facts.estimate)) {
  const LivenessBounds bounds(scenario, facts.estimate);
  planned_until_ = std::max(planned_until_, faults_end_ + bounds.lasting_fault_watch());
  catch_up_ = scenario.stop_after_work.value_or(bounds.catch_up());
  bound_ = std::max(bounds.longest(), catch_up_);
  bound_of_checks_ = std::max(bounds.longest_of_checks(), catch_up_);
  // Half of the bound covers a shorter wait, and leaves time for what follows the message.
  if (const Duration held = bounds.round_under_limit(); held > bound_ / 2) held_by_limit_ = held;

  for (const Group& group : scenario.roster.groups()) {
    // Without the trait `finite_work`, a protocol could make units of one request for ever.
    const ComponentInfo& protocol = *find_component(ProtocolKind::kName, group.protocol);
    std::uint64_t& units = planned_units_[protocol.traits.serves];
    if (protocol.traits.finite_work) units = UINT64_MAX;
    if (protocol.traits.finite_work && !group.serves.empty()) planned_units_[group.serves] = UINT64_MAX;
    if (units == UINT64_MAX) continue;
    for (const AgentId id : group.agents) units += offer_schedule(facts.estimate, id).requests;
  }
}

void DecidedEnd::report_to(EndForecastReader& reader) {
  forecast_reader_ = &reader;
  reader.note_forecast({planned_until_, first_look()});
}

std::optional<Time> DecidedEnd::look(Time now, const PendingInputs& pending) {
  if (const Time change = pending.platform_changes.value_or(kNever); change < Time(kNoStopAt))
    faults_end_ = std::max(faults_end_, change);
  planned_until_ = std::max(planned_until_, faults_end_);
  if (pending.activities) last_busy_ = now;
  if (pending.events > last_activity_.events) last_activity_ = {now, pending.events};
  if (now < next_survey_.at && pending.events < next_survey_.events) return next_look(now);

  WorkSurvey survey{.last_end = planned_until_, .last_completion = planned_until_};
  for (const WorkAccount* account : accounts_())
    if (account->kind().role != WorkRole::auxiliary) add_to_survey(account->owed(), now, survey);
  if (pending.messages && now < survey.last_end + held_by_limit_) last_busy_ = now;
  const Time end = end_after(survey, now, pending);
  if (end <= now) return std::nullopt;

  if (forecast_reader_) forecast_reader_->note_forecast({planned_until_, end});
  // Each open unit needs an event to end.
  next_survey_ = {std::min(end, now + std::max(catch_up_, (now - planned_until_) / kLooksPerWait)),
                  pending.events + std::max<std::uint64_t>(survey.open, 1)};
  return next_look(now);
}

/// Work that is open now ends later, so a look after one catch-up time cannot be too late. Looks become rarer only in a
/// run that has had no event at all for very long.
Time DecidedEnd::next_look(Time now) const {
  constexpr std::int64_t kLooksPerSilence = 4096;
  return std::min(next_survey_.at, now + std::max(catch_up_, (now - last_activity_.at) / kLooksPerSilence));
}

Time DecidedEnd::end_after(const WorkSurvey& survey, Time now, const PendingInputs& pending) {
  Time end = survey.last_end + catch_up_;
  // Copies of finished work, such as retransmissions, can still wait for a slow receiver.
  if (end <= now && pending.waiting_since <= now - catch_up_) last_backlog_ = now;
  if (last_backlog_ >= end) end = std::min(last_backlog_ + catch_up_, survey.last_end + bound_);

  const bool awaits_work = survey.due && (end > now || !is_stranded(survey, now, pending));
  Time awaited = awaits_work ? kNever : kStartOfRun;
  for (const EndDemand& demand : demands_)
    if (end <= now && awaited != kNever) awaited = std::max(awaited, demand.waits_until(faults_end_, Time(kNoStopAt)));
  if (awaited > now)
    end = std::min(end_of_wait(survey, now), awaited);
  else if (end <= now && pending.activities)
    end = survey.last_end + bound_ + Duration(1);

  if (end > now) return end;
  for (const EndDemand& demand : demands_)
    if (const Time due = demand.effects_due(faults_end_, now); due > kStartOfRun)
      end = std::max(end, due + Duration(1));
  return end;
}

/// Other units, such as the heartbeats that a layer delivers, can arise for ever. They get one bound after the plan.
void DecidedEnd::add_to_survey(const WorkAccount& account, Time now, WorkSurvey& survey) const {
  const auto planned = planned_units_.find(account.kind().name);
  const bool are_all_planned = planned != planned_units_.end() &&
                               (planned->second == UINT64_MAX || account.count(now).offered <= planned->second);
  // The peer of other work is a worker, which another can replace.
  const bool needs_peer = account.kind().name == kMessagesWork;
  const bool are_requests = account.kind().name == kRequestsWork;

  account.each_with_in_flight(now, [&](const WorkUnit& unit) {
    if (needs_peer && unit.state != WorkState::completed && faults_.is_down_for_good(unit.peer, now) &&
        !has_later_restart(faults_, unit.peer, now))
      return;

    const bool is_planned = are_all_planned || unit.offered <= planned_until_;
    if (unit.state != WorkState::open) {
      if (!is_planned || unit.ended >= now) return;
      survey.last_end = std::max(survey.last_end, unit.ended);
      if (unit.served()) survey.last_completion = std::max(survey.last_completion, unit.ended);
      return;
    }

    if (!is_planned && (unit.in_flight || unit.offered > planned_until_ + bound_)) return;
    Time due = deadline_after_downtimes(unit, bound_, heal_at_, faults_, unit.peer);
    if (due == kNever) due = kStartOfRun;  // another agent may still complete it
    survey.due = std::max(survey.due.value_or(due), due);
    survey.open++;
    if (are_requests) survey.clients.insert(unit.owner);
    survey.has_other_work = survey.has_other_work || !are_requests;
  });
}

bool DecidedEnd::is_stranded(const WorkSurvey& survey, Time now, const PendingInputs& pending) const {
  // If the platform's changes have no known end, a host may still return.
  if (watches_stalls_ || survey.has_other_work || pending.platform_changes == kNever) return false;

  std::set<AgentId> waiting = survey.clients;
  for (const EndDemand& demand : demands_)
    for (const AgentRange clients : demand.stranded_clients(now))
      for (const AgentId id : clients) waiting.erase(id);
  return waiting.empty();
}

bool DecidedEnd::has_failed(Time now) const {
  return std::ranges::any_of(demands_, [now](const EndDemand& demand) { return demand.has_failed(now); });
}

Time DecidedEnd::latest_deadline(Time now) const {
  Time latest = kStartOfRun;
  for (const EndDemand& demand : demands_) latest = std::max(latest, demand.latest_deadline(now));
  return latest;
}

Time DecidedEnd::busy_until(const WorkSurvey& survey) const {
  return last_busy_ + std::max(bound_, (last_busy_ - survey.last_end) / kLooksPerWait);
}

bool DecidedEnd::is_lost(const WorkSurvey& survey, Time now) const {
  const bool is_idle = busy_until(survey) < now;
  const auto has_passed = [now](Time deadline) { return deadline > kStartOfRun && deadline < now; };
  if (!has_failed(now))  // only work could still move a deadline that has passed
    return is_idle && std::max(survey.due.value_or(now), survey.last_end + bound_) < now &&
           has_passed(latest_deadline(now));

  if (latest_deadline(now) < now) return true;
  // The checks of dependent work get one more bound, so that the result can show what the failure has caused.
  const auto is_due = [&](const EndDemand& demand) { return has_passed(demand.latest_deadline(now)); };
  return is_idle && (now - survey.last_completion - bound_ > bound_ || std::ranges::any_of(demands_, is_due));
}

Time DecidedEnd::end_of_wait(const WorkSurvey& survey, Time now) {
  const Duration stall = now - survey.last_completion;
  if (survey.due && now > next_review_ && (stall > bound_ || (stall > bound_of_checks_ && has_failed(now)))) {
    if (is_lost(survey, now)) return now;
    next_review_ = now + (now - planned_until_) / kReviewsPerWait;
  }

  if (survey.last_end > extended_at_) extensions_ = 0;
  const Time end =
      std::max({survey.due.value_or(kStartOfRun), survey.last_end + bound_, extended_until_}) + Duration(1);
  if (now < end || extensions_ == kWaitExtensionsMost) return end;

  extensions_++;
  extended_at_ = now;
  if (survey.due && !has_failed(now)) extended_until_ = busy_until(survey);
  extended_until_ = std::max(extended_until_, latest_deadline(now));
  return extended_until_ + Duration(1);
}

}  // namespace conclave
