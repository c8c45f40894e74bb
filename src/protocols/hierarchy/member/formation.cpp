// Forms and changes the organisation. The root designs it once it has a job and registration has closed. Later changes
// are minimal: a member that leaves or joins moves only its neighbours (organisation.hpp), and only the changed
// branches get new charters.
//
// - If a member leaves, a member below it fills its place.
// - If a member joins, it gets a place in a team with room. If no team has room, the root redesigns the organisation.
// - For a new job, the root redesigns if the gain exceeds the cost of the hand-over, at most once per `calm`.
// - If a role is vacant, the root redesigns if that fills it.
// - After a failure, a return or a cancellation, the root divides the roles by the remaining work if that pays.
// - With `staffing: fewest`, the root adds spares if the open jobs would otherwise miss their deadlines.
// - If a manager is overloaded, the root halves the span.
//
// Every change begins an epoch. The electors get a copy of the organisation, in case one of them has to take over.
// Workers that leave or join while a revision is on its way down the tree are merged into the next one.

#include <algorithm>

#include "protocols/hierarchy/member/amendment.hpp"
#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/root/manager_audit.hpp"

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
  staffing_.cancel_removal(from);
  Profile believed{profile.abilities, profile.capacity, profile.roles_max, profile.machine};
  if (audit_->is_demoted(from)) believed.abilities[kLead] = 0;  // or the next design would appoint it again
  office_.note_profile(from, std::move(believed));
  if (!rooted()) return;
  if (staffing_.add_newcomer(from))
    out.set_timer({.name = kRegister}, options_.register_for);  // collects further newcomers for the same change
}

void HierarchyMember::on_job(const View& view, AgentId from, const HierarchyJobPtr& job, Outbox& out) {
  if (view.peers.contains(from) ||
      (leadership_.leads() && office_.tell_again(from, job->job, leadership_.known(), out)))
    return;
  const bool fresh = office_.note_job(from, with_call_times(with_kinds_of(options_.roles, job)));
  if (leadership_.leads() && (fresh || !oversight_.on()))
    office_.ask_owners(view, leadership_.known(), out);  // or at the next heartbeat
  if (!fresh) return;
  staffing_.note_job();
  if (!rooted()) return found(view, out);
  if (!place_.ready()) return;
  staffing_.waiting().empty() ? reconsider(view, out) : found(view, out);
  if (place_.ready()) refill_roles(view, out);
  if (place_.ready()) {
    office_.begin_jobs(view, leadership_.known(), place_.nodes(), team_, out);
    close_jobs(view, out);
  }
  give_out(view, out);
}

void HierarchyMember::on_open_jobs(const View& view, AgentId from, const HierarchyOpenJobs& answer, Outbox& out) {
  if (!leadership_.leads()) return;
  office_.note_open_jobs(view, leadership_.known(), from, answer, team_, out);
  if (!placed() || (!place_.ready() && !place_.new_term())) return;
  office_.begin_jobs(view, leadership_.known(), place_.nodes(), team_, out);
  close_jobs(view, out);
  give_out(view, out);
}

void HierarchyMember::registration_over(const View& view, Outbox& out) {
  staffing_.close_registration();
  rooted() ? admit(view, out) : found(view, out);
}

/// Designs the first organisation of a term, or redesigns it for newcomers that found no room.
void HierarchyMember::found(const View& view, Outbox& out) {
  if (!staffing_.registration_closed() || !leadership_.leads() || (!placed() && !office_.can_plan())) return;
  if (placed() && place_.epoch().term == leadership_.known().term) {  // a place from an earlier term is only one branch
    if (staffing_.waiting().empty()) return;
    if (!may_change(view)) return out.set_timer({.name = kRegister}, staffing_.calm_left(view.now));
    staffing_.note_change(view.now);
    leadership_.begin_revision();
    out.emit(Reorganised{.epoch = leadership_.known(),
                         .reason = "there is no room for those who have come",
                         .about = *staffing_.waiting().begin(),
                         .forced = true});
    staffing_.clear_waiting();
  } else {
    office_.choose_staff(view, {}, team_, out);
  }
  enact(view, office_.found(view, leadership_.known(), out), out);
}

/// Places the members that registered since the last call. Redesigns the organisation if one of them finds no room.
/// The same revision removes the members that have left meanwhile.
void HierarchyMember::admit(const View& view, Outbox& out) {
  if (!place_.ready() && leadership_.known().revision > 1) return;  // in_place() sets the timer again
  const bool removes = staffing_.has_removals();
  std::vector<OrgNode> nodes = removes ? without_removed(out) : place_.nodes();
  AgentId about = kNobody;
  for (const AgentId each : staffing_.take_newcomers()) {
    if (staffing_.was_placed(each)) staffing_.request_review(office_.open_jobs());
    const std::uint32_t before = place_of(nodes, each);
    const bool had_one = before != nodes.size();
    const std::uint32_t position = had_one ? nodes[before].position : 0;
    nodes = with_newcomer(without(std::move(nodes), each), each);
    // The member lost its place unnoticed. At the same position its branch would look unchanged and get no charter.
    if (had_one && nodes.back().holder == each && nodes.back().position == position) nodes.back().position++;
    if (had_one || place_of(nodes, each) != nodes.size()) about = each;
    if (place_of(nodes, each) != nodes.size() || staffing_.waiting().contains(each)) {
      staffing_.accept(each);
    } else if (staffing_.decline(each)) {
      out.emit(MemberDeclined{.member = each});
    }
  }
  if (!staffing_.waiting().empty() && may_change(view)) return found(view, out);
  if (about != kNobody) {
    reorganise(view, std::move(nodes), "somebody has come", about, out);
  } else if (removes) {
    leadership_.begin_revision();
    enact(view, std::move(nodes), out);
  }
  found(view, out);  // schedules the redesign if newcomers still wait
  if (rooted() && place_.ready()) add_spares(view, out);
}

/// Returns `nodes` with a place for the agent, if a role suits it and a team has room. An agent that lacks only room
/// goes on the waiting list.
std::vector<OrgNode> HierarchyMember::with_newcomer(std::vector<OrgNode> nodes, AgentId agent) {
  const std::uint32_t skills = office_.is_spare(agent) ? 0 : office_.skills_for(agent, office_.full_roles(nodes));
  if (skills == 0) {
    staffing_.set_waiting(agent, false);
    return nodes;
  }
  const auto near = [&](AgentId manager) { return office_.near(agent, manager); };
  nodes =
      with_worker(std::move(nodes), agent, skills, office_.ability_to_lead(agent), office_.span(place_.nodes()), near);
  staffing_.set_waiting(agent, place_of(nodes, agent) == nodes.size());
  return nodes;
}

/// Enacts a forced change, such as one for a newcomer or a new root, under the next revision.
void HierarchyMember::reorganise(const View& view, std::vector<OrgNode> nodes, std::string reason, AgentId about,
                                 Outbox& out) {
  leadership_.begin_revision();
  out.emit(Reorganised{.epoch = leadership_.known(), .reason = std::move(reason), .about = about, .forced = true});
  enact(view, std::move(nodes), out);
}

/// Redesigns the organisation for a new job if the gain exceeds the cost of the hand-over by `hysteresis`, and `calm`
/// has passed since the last redesign.
void HierarchyMember::reconsider(const View& view, Outbox& out) {
  if (!may_change(view)) return;
  const auto change = office_.better_design(view, place_.nodes(), options_.hysteresis);
  if (!change) return;
  staffing_.note_change(view.now);
  leadership_.begin_revision();
  out.emit(Reorganised{.epoch = leadership_.known(),
                       .reason = "another shape suits the new job",
                       .about = kNobody,
                       .forced = false,
                       .gain = change->gain,
                       .price = change->price});
  enact(view, office_.found(view, leadership_.known(), out), out);
}

/// Redesigns with more members if the deadlines need them. Returns true if it does.
bool HierarchyMember::add_spares(const View& view, Outbox& out) {
  if (!office_.choose_staff(view, place_.nodes(), team_, out)) return false;
  leadership_.begin_revision();
  out.emit(Reorganised{
      .epoch = leadership_.known(), .reason = "a deadline needs more members", .about = kNobody, .forced = true});
  std::vector<OrgNode> nodes = office_.found(view, leadership_.known(), out);
  for (const OrgNode& node : nodes) staffing_.accept(node.holder);
  staffing_.clear_waiting();
  enact(view, std::move(nodes), out);
  return true;
}

/// Reassigns roles before jobs begin, because they may need a vacant role or another mix of roles than earlier jobs.
void HierarchyMember::refill_roles(const View& view, Outbox& out) {
  if (add_spares(view, out)) return;
  if (office_.can_refill(view.self, place_.nodes()))
    return reorganise(view, place_.nodes(), "a job needs a vacant role", kNobody, out);
  const auto change =
      may_change(view) ? office_.better_roles(view.self, place_.nodes(), options_.hysteresis) : std::nullopt;
  if (change) divide_roles(view, *change, out);
}

/// Called at each heartbeat, and after a cancellation.
void HierarchyMember::review_roles(const View& view, Outbox& out) {
  if (!staffing_.review_due() || !rooted() || !place_.ready() || !may_change(view)) return;
  const auto change = office_.better_division(view.self, place_.nodes(), options_.hysteresis);
  change ? divide_roles(view, *change, out) : staffing_.note_review(false);
}

void HierarchyMember::divide_roles(const View& view, const RootOffice::Change& change, Outbox& out) {
  staffing_.note_review(true);
  staffing_.note_change(view.now);
  leadership_.begin_revision();
  out.emit(Reorganised{.epoch = leadership_.known(),
                       .reason = "another mix of roles suits the open jobs",
                       .about = kNobody,
                       .forced = false,
                       .gain = change.gain,
                       .price = change.price});
  enact(view, office_.found(view, leadership_.known(), out), out);
}

/// Relieves overloaded managers, which show as late heartbeats. The root halves the span if the lag has persisted for
/// several heartbeats, exceeds the cost of the change, and `calm` has passed since the last redesign.
void HierarchyMember::ease(const View& view, Duration lag, Outbox& out) {
  if (!rooted() || !place_.ready() || options_.overload.count() == 0) return pulse_.relieved();
  if (!pulse_.overloaded(lag, options_.overload) || !office_.has_jobs() || !may_change(view)) return;
  const std::uint32_t most = widest(place_.nodes());
  const Duration price = office_.price_of(place_.nodes().size());
  if (most < 4 || lag <= price) return;
  pulse_.relieved();
  staffing_.note_change(view.now);
  leadership_.begin_revision();
  out.emit(Reorganised{.epoch = leadership_.known(),
                       .reason = "a manager is overloaded",
                       .about = kNobody,
                       .forced = false,
                       .gain = lag,
                       .price = price});
  office_.narrow(most / 2);
  enact(view, office_.found(view, leadership_.known(), out), out);
}

/// Makes `nodes` the organisation: appoints the managers that lack an appointment, and sends the electors a copy.
void HierarchyMember::enact(const View& view, std::vector<OrgNode> nodes, Outbox& out) {
  if (office_.can_refill(view.self, nodes)) {
    nodes = office_.found(view, leadership_.known(), out);
    if (!team_.held().empty()) staffing_.note_review(true);
    staffing_.clear_waiting();
  }
  office_.appoint(view, leadership_.known(), nodes, constitution_, out);
  teams_ = office_.in_teams();
  if (succession_.electors().size() > 1) out.multicast(succession_.electors(), constitution(nodes, constitution_));
  constitution_ = nodes;
  take_place(view, kNobody, leadership_.known(), std::move(nodes), {}, out);
}

/// The message that gives the organisation to electors which have `base`.
RecordPtr HierarchyMember::constitution(std::vector<OrgNode> nodes, const std::vector<OrgNode>& base) const {
  HierarchyConstitution copy;
  copy.epoch = leadership_.known();
  copy.span = office_.span(nodes);
  copy.teams = teams_;
  std::optional<HierarchyAmendment> amendment = extract_amendment(base, nodes);
  copy.nodes = std::move(nodes);
  return with_amendment(std::move(amendment), share(std::move(copy)));
}

void HierarchyMember::on_constitution(AgentId from, const HierarchyConstitution& copy,
                                      const HierarchyAmendment* amendment, Outbox& out) {
  if (from != leadership_.owner_of(copy.epoch) || copy.epoch < leadership_.root_epoch()) return;
  std::vector<OrgNode> nodes = amendment ? apply_amendment(*amendment, constitution_, copy.nodes) : copy.nodes;
  if (amendment && nodes.empty()) return out.send(from, share(HierarchyCopyRequest{.epoch = copy.epoch}));
  constitution_ = std::move(nodes);
  office_.note_design(copy.span, copy.teams);
}

}  // namespace conclave
