// Founding and changing. The root plans when it has a job and time for profiles is over. From then on it changes as
// little as it can: who goes or comes moves those next to it (organisation.hpp), and only they are told.
//
//   somebody goes          its place is filled from below
//   somebody comes         it gets a place in a team that has room; where none has, the root designs anew
//   another job            the root designs anew if that gains more than the hand-over costs, and not again soon after
//   a role is vacant       the root designs anew if that fills it
//   a manager is late      the root halves the span
//
// Every change is an epoch. Electors get a copy of the organisation, in case that one of them has to take over.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"

namespace conclave {

namespace {

/// The kinds of the tasks are the numbers of their roles. Where no roles are written there is one for all kinds; where
/// only some are, the other kinds take no skill.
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

/// Of somebody without a place, if there is an organisation: it has come late, or has lost the one it had.
void HierarchyMember::on_profile(const View& view, AgentId from, const HierarchyProfile& profile, Outbox& out) {
  const bool whole = profile.abilities.size() == profile_.abilities.size() &&
                     profile.capacity.size() == profile_.capacity.size() && profile.roles_max > 0;
  const bool bounded = std::all_of(profile.abilities.begin(), profile.abilities.end(),
                                   [](std::uint32_t ability) { return ability <= kAbilityMost; });
  if (!view.peers.contains(from) || !whole || !bounded) return;
  if (rooted()) query_alarm(view, from, profile.heard, out);
  if (discipline_.dismissed(from, view.now)) return;
  staffing_.cancel_removal(from);
  office_.note_profile(from, {profile.abilities, profile.capacity, profile.roles_max, profile.machine});
  if (!rooted()) return;
  if (staffing_.add_newcomer(from))
    out.set_timer({.name = kRegister}, options_.register_for);  // others may come with it
}

void HierarchyMember::on_job(const View& view, AgentId from, const HierarchyJobPtr& job, Outbox& out) {
  if (view.peers.contains(from) || (leads_ && office_.tell_again(from, job->job, known_, out))) return;
  const bool fresh = office_.note_job(from, with_call_times(with_kinds_of(options_.roles, job)));
  if (leads_ && (fresh || !oversight_.on())) office_.ask_owners(view, known_, out);  // or at the next heartbeat
  if (!fresh) return;
  if (!rooted()) return found(view, out);
  if (!place_.ready()) return;
  staffing_.waiting().empty() ? reconsider(view, out) : found(view, out);
  if (place_.ready()) refill_roles(view, out);
  if (place_.ready()) {
    office_.begin_jobs(view, known_, place_.nodes(), team_, out);
    close_jobs(view, out);
  }
  give_out(view, out);
}

void HierarchyMember::on_open_jobs(const View& view, AgentId from, const HierarchyOpenJobs& answer, Outbox& out) {
  if (!leads_) return;
  office_.note_open_jobs(view, known_, from, answer, team_, out);
  if (!placed() || (!place_.ready() && !place_.new_term())) return;
  office_.begin_jobs(view, known_, place_.nodes(), team_, out);
  close_jobs(view, out);
  give_out(view, out);
}

void HierarchyMember::registration_over(const View& view, Outbox& out) {
  staffing_.close_registration();
  rooted() ? admit(view, out) : found(view, out);
}

/// Again, if somebody has come for whom there is no room in the organisation as it is.
void HierarchyMember::found(const View& view, Outbox& out) {
  if (!staffing_.registration_closed() || !leads_ || (!placed() && !office_.can_plan())) return;
  if (placed() && place_.epoch().term == known_.term) {  // a place from an earlier term is only one branch
    if (staffing_.waiting().empty()) return;
    if (!may_change(view)) return out.set_timer({.name = kRegister}, staffing_.calm_left(view.now));
    staffing_.note_change(view.now);
    known_.revision++;
    out.emit(Reorganised{.epoch = known_,
                         .reason = "there is no room for those who have come",
                         .about = *staffing_.waiting().begin(),
                         .forced = true});
    staffing_.clear_waiting();
  }
  enact(view, office_.found(view, known_, out), out);
}

/// Gives a place to those who have come since the last time, or designs anew if there is no room for one of them.
void HierarchyMember::admit(const View& view, Outbox& out) {
  std::vector<OrgNode> nodes = place_.nodes();
  AgentId about = kNobody;
  for (const AgentId each : staffing_.take_newcomers()) {
    const std::uint32_t before = place_of(nodes, each);
    const bool had_one = before != nodes.size();
    const std::uint32_t position = had_one ? nodes[before].position : 0;
    nodes = with_newcomer(without(std::move(nodes), each), each);
    // It has lost its place unnoticed. With the same position its branch would look unchanged, and get no charter.
    if (had_one && nodes.back().holder == each && nodes.back().position == position) nodes.back().position++;
    if (had_one || place_of(nodes, each) != nodes.size()) about = each;
    if (place_of(nodes, each) != nodes.size() || staffing_.waiting().contains(each)) {
      staffing_.accept(each);
    } else if (staffing_.decline(each)) {
      out.emit(MemberDeclined{.member = each});
    }
  }
  if (!staffing_.waiting().empty() && may_change(view)) return found(view, out);
  if (about != kNobody) reorganise(view, std::move(nodes), "somebody has come", about, out);
  found(view, out);  // when it may
}

/// With a place for the agent if there is room and it can do anything; otherwise it waits for one.
std::vector<OrgNode> HierarchyMember::with_newcomer(std::vector<OrgNode> nodes, AgentId agent) {
  const std::uint32_t skills = office_.skills_for(agent, office_.full_roles(nodes));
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

/// A change that somebody's going or coming has forced.
void HierarchyMember::reorganise(const View& view, std::vector<OrgNode> nodes, std::string reason, AgentId about,
                                 Outbox& out) {
  known_.revision++;
  out.emit(Reorganised{.epoch = known_, .reason = std::move(reason), .about = about, .forced = true});
  enact(view, std::move(nodes), out);
}

/// A new job may be worth another shape: if what it gains is above what the hand-over costs by a margin, and the last
/// such change is long enough ago.
void HierarchyMember::reconsider(const View& view, Outbox& out) {
  if (!may_change(view)) return;
  const auto change = office_.better_design(view, place_.nodes(), options_.hysteresis);
  if (!change) return;
  staffing_.note_change(view.now);
  known_.revision++;
  out.emit(Reorganised{.epoch = known_,
                       .reason = "another shape suits the new job",
                       .about = kNobody,
                       .forced = false,
                       .gain = change->gain,
                       .price = change->price});
  enact(view, office_.found(view, known_, out), out);
}

/// Before jobs begin: they may need a role that the jobs before them did not, or another mix of roles.
void HierarchyMember::refill_roles(const View& view, Outbox& out) {
  if (office_.can_refill(view.self, place_.nodes()))
    return reorganise(view, place_.nodes(), "a job needs a vacant role", kNobody, out);
  const auto change =
      may_change(view) ? office_.better_roles(view.self, place_.nodes(), options_.hysteresis) : std::nullopt;
  if (!change) return;
  staffing_.note_change(view.now);
  known_.revision++;
  out.emit(Reorganised{.epoch = known_,
                       .reason = "another mix of roles suits the open jobs",
                       .about = kNobody,
                       .forced = false,
                       .gain = change->gain,
                       .price = change->price});
  enact(view, office_.found(view, known_, out), out);
}

/// A manager that comes to its beats too late has more to hear than it can: the root halves the span, if that has gone
/// on for a while and the last such change is long enough ago.
void HierarchyMember::ease(const View& view, Duration lag, Outbox& out) {
  if (!rooted() || !place_.ready() || options_.overload.count() == 0) return pulse_.relieved();
  if (!pulse_.overloaded(lag, options_.overload) || !office_.has_jobs() || !may_change(view)) return;
  const std::uint32_t most = widest(place_.nodes());
  const Duration price = office_.price_of(place_.nodes().size());
  if (most < 4 || lag <= price) return;
  pulse_.relieved();
  staffing_.note_change(view.now);
  known_.revision++;
  out.emit(Reorganised{.epoch = known_,
                       .reason = "a manager is overloaded",
                       .about = kNobody,
                       .forced = false,
                       .gain = lag,
                       .price = price});
  office_.narrow(most / 2);
  enact(view, office_.found(view, known_, out), out);
}

/// The organisation is this from now on: managers that have none get an appointment, electors a copy.
void HierarchyMember::enact(const View& view, std::vector<OrgNode> nodes, Outbox& out) {
  if (office_.can_refill(view.self, nodes)) {
    nodes = office_.found(view, known_, out);
    staffing_.clear_waiting();
  }
  office_.appoint(view, known_, nodes, constitution_, out);
  teams_ = office_.in_teams();
  HierarchyConstitution constitution;
  constitution.epoch = known_;
  constitution.span = office_.span(nodes);
  constitution.teams = teams_;
  constitution.nodes = nodes;
  if (succession_.electors().size() > 1) out.multicast(succession_.electors(), share(std::move(constitution)));
  constitution_ = nodes;
  take_place(view, kNobody, known_, std::move(nodes), {}, out);
}

}  // namespace conclave
