// Profiles and jobs that reach an elector.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"
#include "protocols/hierarchy/root/reorganiser.hpp"

namespace conclave {

namespace {

/// Returns the job with each task's kind set to the index of its role. Without configured roles, all tasks get kind 0.
/// A task that matches no configured role gets kNoSkill.
HierarchyJobPtr with_kinds_of(const std::vector<RoleSection>& roles, const HierarchyJobPtr& job) {
  const auto kind_of = [&](const JobTask& task) -> std::uint32_t {
    if (roles.empty()) return 0;
    if (task.skill.empty()) return task.kind < roles.size() ? task.kind : kNoSkill;
    const auto role =
        std::find_if(roles.begin(), roles.end(), [&](const RoleSection& each) { return each.skill == task.skill; });
    return role == roles.end() ? kNoSkill : static_cast<std::uint32_t>(role - roles.begin());
  };
  const auto right = [&](const JobTask& task) { return task.kind == kind_of(task); };
  if (std::ranges::all_of(job->tasks, right) && std::ranges::all_of(job->later, right)) return job;
  HierarchyJob same = *job;
  for (auto* tasks : {&same.tasks, &same.later})
    for (JobTask& task : *tasks) task.kind = kind_of(task);
  return share(std::move(same));
}

}  // namespace

/// Registers a member's profile. Once an organisation exists, the sender is a newcomer or has lost its place.
void HierarchyMember::on_profile(const View& view, AgentId from, const HierarchyProfile& profile, Outbox& out) {
  const bool whole = profile.abilities.size() == profile_.abilities.size() &&
                     profile.capacity.size() == profile_.capacity.size() && profile.roles_max > 0;
  const bool bounded = std::all_of(profile.abilities.begin(), profile.abilities.end(),
                                   [](std::uint32_t ability) { return ability <= kAbilityMost; });
  if (!view.peers.contains(from) || !whole || !bounded) return;
  if (rooted()) {
    audit_->query_alarm(view, from, profile.heard, out);
    const AgentId demoted =
        options_.demote_managers.value_or(false) ? audit_->demote_unheard_manager(from, profile.heard) : kNobody;
    if (demoted != kNobody) remove(view, demoted, kNobody, LossReason::silent, out);
  }
  if (audit_->is_dismissed(from, view.now)) return;
  Profile believed{profile.abilities, profile.capacity, profile.roles_max, profile.machine};
  if (audit_->is_demoted(from)) believed.abilities[kLead] = 0;  // or the next design would appoint it again
  reorganiser_->register_member(from, std::move(believed), out);
}

void HierarchyMember::on_job(const View& view, AgentId from, const HierarchyJobPtr& job, Outbox& out) {
  if (view.peers.contains(from) ||
      (leadership_.leads() && office_.tell_again(from, job->job, leadership_.known(), out)))
    return;
  const bool fresh = office_.note_job(from, tasks_.with_call_times(with_kinds_of(options_.roles, job)));
  if (leadership_.leads() && (fresh || !oversight_.on()))
    office_.ask_owners(view, leadership_.known(), out);  // or at the next heartbeat
  if (!fresh) return;
  const bool was_ready = rooted() && place_.ready();
  reorganiser_->on_new_job(view, out);
  if (!was_ready) return;
  if (place_.ready()) {
    office_.begin_jobs(view, leadership_.known(), place_.nodes(), tasks_.root_team(), out);
    close_jobs(view, out);
  }
  tasks_.assign_tasks(view, out);
}

void HierarchyMember::on_open_jobs(const View& view, AgentId from, const HierarchyOpenJobs& answer, Outbox& out) {
  if (!leadership_.leads()) return;
  office_.note_open_jobs(view, leadership_.known(), from, answer, tasks_.root_team(), out);
  if (!placed() || (!place_.ready() && !place_.new_term())) return;
  office_.begin_jobs(view, leadership_.known(), place_.nodes(), tasks_.root_team(), out);
  close_jobs(view, out);
  tasks_.assign_tasks(view, out);
}

}  // namespace conclave
