#include "observers/outcomes/hierarchy/policy_effects.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/hierarchy/policies.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/stop_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

bool PolicyEffects::reads_record(const RecordType& kind) {
  return is_kind_among<JobAbandoned, JobStarted, JobDue, StaffChosen, MemberDeclined, RoleAssigned>(kind) ||
         is_kind_among<Suspected, TaskLostWorker, TaskSettled>(kind);
}

void PolicyEffects::observe(const Event& event) {
  if (!roster_.truthful(event.agent)) return;
  follow_staff(event);
  follow_losses(event);
  if (const auto* job = event.record->as<JobAbandoned>()) abandoned_.insert(job->job);
  // A new root may begin the job again if its owner has no report.
  if (const auto* job = event.record->as<JobStarted>()) abandoned_.erase(job->job);
}

void PolicyEffects::follow_staff(const Event& event) {
  const Record& record = *event.record;
  if (const auto* due = record.as<JobDue>(); due && !first_staff_) {
    deadlines_[due->job] = due->within;
  } else if (const auto* staff = record.as<StaffChosen>()) {
    if (!first_staff_) first_deadline_ = deadlines_[staff->job];
    first_staff_ = first_staff_.value_or(*staff);
    members_most_ = std::max(members_most_, staff->members);
    unmet_choices_ += !staff->meets_deadline;
    is_staff_sufficient_ = staff->meets_deadline;
  } else if (const auto* declined = record.as<MemberDeclined>()) {
    if (keeps_spares(estimate_, roster_.group_of(event.agent))) spares_.insert(declined->member);
  } else if (const auto* role = record.as<RoleAssigned>()) {
    spares_.erase(role->holder);
  }
}

void PolicyEffects::follow_losses(const Event& event) {
  const Record& record = *event.record;
  if (const auto* suspected = record.as<Suspected>()) {
    const bool was_down = faults_.was_down(suspected->suspect, {event.time - suspected->silence, event.time});
    if (was_down) {
      live_suspects_.erase(suspected->suspect);
    } else {
      live_suspects_.insert(suspected->suspect);
    }
  } else if (const auto* lost = record.as<TaskLostWorker>()) {
    LostWorkers& own = losses_[{lost->job, lost->task}];
    own.all++;
    own.up += live_suspects_.contains(lost->worker);
  } else if (const auto* task = record.as<TaskSettled>()) {
    const auto own = losses_.extract({task->job, task->task});
    if (!own || task->reason != kWorkerLossLimitReached) return;
    losses_of_failed_.all += own.mapped().all;
    losses_of_failed_.up += own.mapped().up;
  }
}

std::string PolicyEffects::lost_workers_text() const {
  return fmt::format("{} of {} were up", losses_of_failed_.up, losses_of_failed_.all);
}

void PolicyEffects::add_to(OrderedJson& outcome) const {
  outcome["jobs_stopped_by_failure"] = abandoned_.size();
  if (!first_staff_) return;
  outcome["staffing"] = {{"members", first_staff_->members},
                         {"available", first_staff_->available},
                         {"predicted_ns", first_staff_->makespan.count()},
                         {"deadline_ns", first_deadline_.count()},
                         {"members_most", members_most_},
                         {"unmet_choices", unmet_choices_}};
}

void PolicyEffects::add_figures(SummaryFigures& figures, std::uint64_t offered_jobs) const {
  if (first_staff_) {
    const StaffChosen& first = *first_staff_;
    const std::string used = fmt::format("{} of {} used ({} predicted)", first.members,
                                         counted(first.available, "member"), rounded(first.makespan));
    figures.add_key(first.meets_deadline
                        ? fmt::format("{} for a deadline of {}", used, rounded(first_deadline_))
                        : fmt::format("no size meets the deadline of {}: {}", rounded(first_deadline_), used));
    const bool is_unmet_later = unmet_choices_ > (first.meets_deadline ? 0U : 1U);
    if (members_most_ > first.members || is_unmet_later)
      figures.add_key(fmt::format("later up to {}{}", counted(members_most_, "member"),
                                  is_unmet_later ? ", when no size met a deadline" : ""));
  }

  if (abandoned_.empty()) return;
  const double share =
      static_cast<double>(abandoned_.size()) / static_cast<double>(std::max<std::uint64_t>(1, offered_jobs));
  figures.add_key(fmt::format("{} of {} ({:.3g}%) stopped at a failure, which the latencies leave out",
                              abandoned_.size(), counted(offered_jobs, "job"), 100 * share));
}

}  // namespace conclave
