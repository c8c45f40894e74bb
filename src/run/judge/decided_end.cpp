#include "run/judge/decided_end.hpp"

#include <algorithm>
#include <utility>

#include "core/offers.hpp"
#include "observe/fault_recorder.hpp"
#include "run/judge/liveness_bounds.hpp"
#include "scenario/planned_times.hpp"

namespace conclave {

namespace {

/// A look lists all units. Looks are this part of the wait so far apart, so their number grows with its logarithm.
constexpr std::int64_t kLooksPerWait = 8;
/// Each extension for a computation adds that part too, so one task can take about 12,000 bounds.
constexpr unsigned kWaitExtensionsMost = 80;

}  // namespace

DecidedEnd::DecidedEnd(const Scenario& scenario, const RunFacts& facts, Accounts accounts)
    : faults_(facts.faults->timeline()),
      accounts_(std::move(accounts)),
      heal_at_(facts.heal_at),
      planned_until_(last_planned_event(scenario)) {
  const LivenessBounds bounds(scenario, facts.estimate);
  planned_until_ += bounds.lasting_fault_watch();
  catch_up_ = scenario.stop_after_work.value_or(bounds.catch_up());
  bound_ = std::max(bounds.longest(), catch_up_);
  for (const Group& group : scenario.roster.groups()) {
    if (const OfferedLoad* load = offered_load(facts.estimate, group.agents))
      planned_until_ =
          std::max({planned_until_, load->last_offer(), offer_schedule(facts.estimate, group.agents.first).until});
    // Without the trait `finite_work`, a protocol could make units of one request for ever.
    const ComponentInfo& protocol = *find_component(ProtocolKind::kName, group.protocol);
    std::uint64_t& units = planned_units_[protocol.traits.serves];
    if (protocol.traits.finite_work) units = UINT64_MAX;
    if (units == UINT64_MAX) continue;
    for (const AgentId id : group.agents) units += offer_schedule(facts.estimate, id).requests;
  }
}

void DecidedEnd::consult(const Observer& observer) {
  if (const auto* demand = dynamic_cast<const TimeDemand*>(&observer)) demands_.push_back(demand);
  if (const auto* deadlines = dynamic_cast<const OwnDeadlines*>(&observer)) deadlines_.push_back(deadlines);
}

std::optional<Time> DecidedEnd::look(Time now, const PendingInputs& pending) {
  if (const Time change = pending.platform_changes.value_or(kNever); change < Time(kNoStopAt))
    planned_until_ = std::max(planned_until_, change);
  if (pending.activities) last_busy_ = now;
  WorkSurvey survey{.last_end = planned_until_};
  for (const WorkAccount* account : accounts_())
    if (account->kind().role != WorkRole::auxiliary) add_to_survey(*account, now, survey);

  const auto needs_time = [](const TimeDemand* demand) { return demand->needs_time(Time(kNoStopAt)); };
  Time end = survey.last_end + catch_up_;
  if (survey.due)
    end = end_of_wait(survey, *survey.due, now);
  else if (end <= now && (pending.activities || std::ranges::any_of(demands_, needs_time)))
    end = survey.last_end + bound_ + Duration(1);
  if (end <= now) return std::nullopt;
  return std::min(end, now + std::max(catch_up_, (now - planned_until_) / kLooksPerWait));
}

/// Other units, such as the heartbeats that a layer delivers, can arise for ever. They get one bound after the plan.
void DecidedEnd::add_to_survey(const WorkAccount& account, Time now, WorkSurvey& survey) const {
  const auto planned = planned_units_.find(account.kind().name);
  const bool are_all_planned = planned != planned_units_.end() &&
                               (planned->second == UINT64_MAX || account.count(now).offered <= planned->second);
  account.each(now, [&](const WorkUnit& unit) {
    const bool is_planned = are_all_planned || unit.offered <= planned_until_;
    if (unit.state != WorkState::open) {
      if (is_planned && unit.ended < now) survey.last_end = std::max(survey.last_end, unit.ended);
      return;
    }
    if (!is_planned && unit.offered > planned_until_ + bound_) return;
    Time due = work_deadline(unit, bound_, heal_at_, faults_, unit.peer);
    if (due == kNever) due = kStartOfRun;  // another agent may still complete it
    survey.due = std::max(survey.due.value_or(due), due);
  });
}

Time DecidedEnd::end_of_wait(const WorkSurvey& survey, Time due, Time now) {
  if (survey.last_end > extended_at_) extensions_ = 0;
  const Time end = std::max({due, survey.last_end + bound_, extended_until_}) + Duration(1);
  if (now < end || extensions_ == kWaitExtensionsMost) return end;
  extensions_++;
  extended_at_ = now;
  extended_until_ = last_busy_ + std::max(bound_, (last_busy_ - survey.last_end) / kLooksPerWait);
  for (const OwnDeadlines* checker : deadlines_)
    extended_until_ = std::max(extended_until_, checker->latest_deadline(now));
  return extended_until_ + Duration(1);
}

}  // namespace conclave
