// Forms and changes the organisation. The root designs it once it has a job and registration has closed. Later changes
// are minimal: a member that leaves or joins moves only its neighbours (organisation.hpp), and only the changed
// branches get new charters.
//
// - If a member leaves, a member below it fills its place.
// - If a member joins, it gets a place in a team with room. If no team has room, the root redesigns the organisation.
//   With a given chart, it gets its stated place.
// - For a new job, the root redesigns if the gain exceeds the cost of the hand-over, at most once per `calm`.
// - If a role is vacant, the root redesigns if that fills it.
// - After a failure, a return or a cancellation, the root divides the roles by the remaining work if that pays.
// - With `staffing: fewest`, the root adds spares if the open jobs would otherwise miss their deadlines.
// - If a manager is overloaded, the root halves the span.
//
// Every change begins an epoch. The electors get a copy of the organisation, in case one of them has to take over.
// Workers that leave or join while a revision is on its way down the tree are merged into the next one.
//
// A root that has halved the span does not widen it again.

#include "protocols/hierarchy/root/reorganiser.hpp"

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "core/assert.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"

namespace conclave {

namespace {

/// True if the nodes form a tree of distinct members, in which each node follows its parent.
bool is_tree_of(AgentRange members, const std::vector<OrgNode>& nodes) {
  std::vector<bool> is_placed(members.count);
  for (std::size_t i = 0; i < nodes.size(); i++) {
    const AgentId holder = nodes[i].holder;
    if (nodes[i].parent >= std::max<std::size_t>(i, 1) || !members.contains(holder) || is_placed[members.rank(holder)])
      return false;
    is_placed[members.rank(holder)] = true;
  }
  return true;
}

}  // namespace

Reorganiser::Reorganiser(const Context& context, ReorganiserCallbacks& member)
    : options_(context.options),
      place_(context.place),
      team_(context.team),
      send_queue_(context.send_queue),
      leadership_(context.leadership),
      office_(context.office),
      member_(member),
      staffing_(context.options.calm) {}

// Terms.

bool Reorganiser::begin_term(const View& view, std::uint32_t ability_to_lead, Outbox& out) {
  CONCLAVE_ASSERT(leadership_.leads());
  staffing_.close_registration();
  if (organisation_.empty()) {
    design_if_due(view, out);
    return false;
  }

  office_.reopen(view, organisation_, ability_to_lead);
  staffing_.request_review(office_.open_jobs());
  staffing_.note_placed(organisation_[0].holder);
  std::vector<OrgNode> nodes = with_root(organisation_, view.self, ability_to_lead);
  // The new term has to reach every branch: it makes workers send their results again, and names their root.
  for (OrgNode& node : nodes) node.appointment = nullptr;
  office_.forget_all_but(nodes);  // members outside the tree may have crashed; live ones register again

  begin_forced_revision("somebody else leads", view.self, out);
  enact(view, std::move(nodes), out);
  return true;
}

void Reorganiser::on_copy(const View& view, AgentId from, const HierarchyConstitution& copy,
                          const HierarchyAmendment* amendment, Outbox& out) {
  if (from != leadership_.owner_of(copy.epoch) || copy.epoch < leadership_.root_epoch()) return;
  std::vector<OrgNode> nodes = amendment ? apply_amendment(*amendment, organisation_, copy.nodes) : copy.nodes;
  if (amendment && nodes.empty()) return out.send(from, share(HierarchyCopyRequest{.epoch = copy.epoch}));
  if (!is_tree_of(view.peers, nodes)) return;  // a corrupted copy counts as lost

  organisation_ = std::move(nodes);
  office_.note_design(copy.span, copy.teams);
}

void Reorganiser::on_copy_request(const View& view, AgentId from, Outbox& out) const {
  const bool is_sending = view.unacknowledged_bytes(from) > kBulkBytes || send_queue_.congested(view);
  if (is_root() && !is_sending) out.send(from, copy_message(organisation_, {}, place_.in_teams()));
}

// Members.

void Reorganiser::register_member(AgentId member, Profile profile, Outbox& out) {
  staffing_.cancel_removal(member);
  office_.note_profile(member, std::move(profile));
  // The timer collects further newcomers for the same change.
  if (is_root() && staffing_.add_newcomer(member))
    out.set_timer({.name = MemberTimer::kRegister}, options_.register_for);
}

void Reorganiser::on_registration_timer(const View& view, Outbox& out) {
  staffing_.close_registration();
  if (!is_root()) return design_if_due(view, out);
  place_newcomers(view, out);
}

/// Designs the first organisation of a term, or redesigns it for newcomers that found no room.
void Reorganiser::design_if_due(const View& view, Outbox& out) {
  if (!staffing_.registration_closed() || !leadership_.leads() || (!place_.placed() && !office_.can_plan())) return;

  if (place_.placed() &&
      place_.epoch().term == leadership_.known().term) {  // a place from an earlier term is only one branch
    if (staffing_.waiting().empty()) return;
    if (!calm_has_passed(view)) return out.set_timer({.name = MemberTimer::kRegister}, staffing_.calm_left(view.now));
    staffing_.note_change(view.now);
    begin_forced_revision("there is no room for those who have come", *staffing_.waiting().begin(), out);
    staffing_.clear_waiting();
  } else {
    office_.choose_staff(view, {}, team_, out);
  }
  enact(view, office_.found(view, leadership_.known(), out), out);
}

/// Places the members that registered since the last call. Redesigns the organisation if one of them finds no room.
/// The same revision removes the members that have left meanwhile.
void Reorganiser::place_newcomers(const View& view, Outbox& out) {
  if (!place_.ready() && leadership_.known().revision > 1) return;  // on_tree_ready() sets the timer again
  if (has_chart()) return restore_chart(view, out);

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

  if (!staffing_.waiting().empty() && calm_has_passed(view)) return design_if_due(view, out);
  if (about != kNobody) {
    begin_forced_revision("somebody has come", about, out);
    enact(view, std::move(nodes), out);
  } else if (removes) {
    leadership_.begin_revision();
    enact(view, std::move(nodes), out);
  }

  design_if_due(view, out);  // schedules the redesign if newcomers still wait
  if (is_root() && place_.ready()) add_spares(view, out);
}

/// Gives the newcomers their stated places by a new plan, in which their deputies return to their own.
void Reorganiser::restore_chart(const View& view, Outbox& out) {
  const bool removes = staffing_.has_removals();
  std::vector<OrgNode> nodes = removes ? without_removed(out) : place_.nodes();
  const std::set<AgentId> newcomers = staffing_.take_newcomers();

  // A worker that has lost its place unnoticed would look unchanged and get no charter, so it is removed first.
  AgentId about = kNobody;
  for (const AgentId each : newcomers) {
    const std::uint32_t place = place_of(nodes, each);
    if (place == 0 || place == nodes.size() || nodes[place].skills == 0) continue;
    nodes = without(std::move(nodes), each);
    about = each;
  }
  if (about != kNobody) {
    for (const AgentId each : newcomers) staffing_.add_newcomer(each);  // on_tree_ready() sets the timer for them
    begin_forced_revision("somebody has come", about, out);
    return enact(view, std::move(nodes), out);
  }

  const std::vector<OrgNode> planned = newcomers.empty() ? nodes : office_.preview(view.self);
  for (const AgentId each : newcomers) {
    if (place_of(planned, each) != planned.size()) {
      staffing_.accept(each);
      about = each;
    } else if (staffing_.decline(each)) {
      out.emit(MemberDeclined{.member = each});
    }
  }

  if (about != kNobody) {
    begin_forced_revision("somebody has come", about, out);
    enact(view, office_.found(view, leadership_.known(), out), out);
  } else if (removes) {
    leadership_.begin_revision();
    enact(view, std::move(nodes), out);
  }
}

/// Returns `nodes` with a place for the agent, if a role suits it and a team has room. An agent that lacks only room
/// goes on the waiting list.
std::vector<OrgNode> Reorganiser::with_newcomer(std::vector<OrgNode> nodes, AgentId agent) {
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

void Reorganiser::place_waiting_members(const View& view, Outbox& out) {
  if (is_root() && !staffing_.waiting().empty() && calm_has_passed(view)) design_if_due(view, out);
}

void Reorganiser::remove_member(const View& view, AgentId gone, LossReason reason, Outbox& out) {
  CONCLAVE_ASSERT(is_root());
  // A worker's tasks are reassigned already, so its removal can wait for the revision in flight. Orphans cannot wait.
  const std::uint32_t vacated = place_of(place_.nodes(), gone);
  const bool leaves_orphans = vacated < place_.nodes().size() && place_.nodes()[vacated].skills == 0;
  const bool first = staffing_.add_removal(gone, reason);
  if (!leaves_orphans && (!first || !place_.ready())) return;
  if (!send_queue_.congested(view)) return apply_removals(view, out);
  if (first) out.set_timer({.name = MemberTimer::kRemoval}, view.backlog());
}

void Reorganiser::apply_removals(const View& view, Outbox& out) {
  if (!staffing_.has_removals() || !is_root()) return;
  std::vector<OrgNode> nodes = without_removed(out);
  leadership_.begin_revision();
  enact(view, std::move(nodes), out);
}

/// The organisation after the pending removals. The caller must enact it, or a new design, as the next revision.
std::vector<OrgNode> Reorganiser::without_removed(Outbox& out) {
  const Epoch next{leadership_.known().term, leadership_.known().revision + 1};
  staffing_.request_review(office_.open_jobs());
  std::vector<OrgNode> nodes = place_.nodes();
  for (const auto& [gone, reason] : staffing_.take_removals()) {
    const std::size_t why = std::min<std::size_t>(static_cast<std::size_t>(reason), kRemovalReasons.size() - 1);
    office_.forget(gone);
    nodes = without(std::move(nodes), gone);
    out.emit(Reorganised{.epoch = next, .reason = std::string(kRemovalReasons[why]), .about = gone, .forced = true});
  }

  for (const AgentId each : std::set<AgentId>(staffing_.waiting())) nodes = with_newcomer(std::move(nodes), each);
  return nodes;
}

void Reorganiser::reassign_unfit_workers(const View& view, Outbox& out) {
  for (const AgentId agent : office_.take_unfit()) {
    staffing_.decline(agent);  // AbilityObserved already explains why it may get no place
    begin_forced_revision("somebody cannot do what it works at", agent, out);
    enact(view,
          has_chart() ? office_.found(view, leadership_.known(), out)
                      : with_newcomer(without(place_.nodes(), agent), agent),
          out);
  }
}

// Jobs and load.

void Reorganiser::on_new_job(const View& view, Outbox& out) {
  staffing_.note_job();
  if (!is_root()) return design_if_due(view, out);
  if (!place_.ready()) return;

  if (staffing_.waiting().empty()) {
    redesign_for_new_job(view, out);
  } else {
    design_if_due(view, out);
  }
  if (place_.ready()) refill_roles(view, out);
}

void Reorganiser::on_job_cancelled(const View& view, Outbox& out) {
  staffing_.request_review(office_.open_jobs());
  review_roles(view, out);
}

void Reorganiser::on_tree_ready(const View& view, Outbox& out) {
  CONCLAVE_ASSERT(is_root() && place_.ready());
  if (team_.subordinates().members() == place_.nodes().size())
    for (const OrgNode& node : place_.nodes()) staffing_.note_placed(node.holder);
  out.emit(StructureReady{.epoch = leadership_.known(), .members = team_.subordinates().members()});

  const bool has_arrivals = staffing_.has_newcomers() || !staffing_.waiting().empty();
  if (staffing_.has_removals() || (has_arrivals && leadership_.known().revision > 1))
    out.set_timer({.name = MemberTimer::kRegister}, Duration());
  refill_roles(view, out);
}

/// Redesigns the organisation for a new job if the gain exceeds the cost of the hand-over by `hysteresis`, and `calm`
/// has passed since the last redesign.
void Reorganiser::redesign_for_new_job(const View& view, Outbox& out) {
  if (!calm_has_passed(view)) return;
  const auto change = office_.better_design(view, place_.nodes(), options_.hysteresis);
  if (change) redesign(view, "another shape suits the new job", *change, out);
}

/// Redesigns with more members if the deadlines need them. Returns true if it does.
bool Reorganiser::add_spares(const View& view, Outbox& out) {
  if (!office_.choose_staff(view, place_.nodes(), team_, out)) return false;
  begin_forced_revision("a deadline needs more members", kNobody, out);
  std::vector<OrgNode> nodes = office_.found(view, leadership_.known(), out);
  for (const OrgNode& node : nodes) staffing_.accept(node.holder);
  staffing_.clear_waiting();
  enact(view, std::move(nodes), out);
  return true;
}

/// Reassigns roles before jobs begin, because they may need a vacant role or another mix of roles than earlier jobs.
void Reorganiser::refill_roles(const View& view, Outbox& out) {
  if (add_spares(view, out)) return;
  if (!office_.is_staffed(place_.nodes()) && office_.can_refill(view.self, place_.nodes())) {
    begin_forced_revision("a job needs a vacant role", kNobody, out);
    return enact(view, place_.nodes(), out);
  }

  const auto change =
      calm_has_passed(view) ? office_.better_roles(view.self, place_.nodes(), options_.hysteresis) : std::nullopt;
  if (change) divide_roles(view, *change, out);
}

void Reorganiser::review_roles(const View& view, Outbox& out) {
  if (!staffing_.review_due() || !is_root() || !place_.ready() || !calm_has_passed(view)) return;
  const auto change = office_.better_division(view.self, place_.nodes(), options_.hysteresis);
  if (!change) return staffing_.note_review(false);
  divide_roles(view, *change, out);
}

void Reorganiser::divide_roles(const View& view, const RootOffice::Change& change, Outbox& out) {
  staffing_.note_review(true);
  redesign(view, "another mix of roles suits the open jobs", change, out);
}

/// Overloaded managers show as late heartbeats. Fewer subordinates relieve them, if the lag exceeds the cost of the
/// change. The root never widens the span again, because it could only find out by a new overload whether the cause has
/// passed.
bool Reorganiser::halve_span_if_worthwhile(const View& view, Duration lag, Outbox& out) {
  if (has_fixed_shape(options_) || !office_.has_jobs() || !calm_has_passed(view)) return false;
  const std::uint32_t span = widest(place_.nodes());
  const Duration price = office_.price_of(place_.nodes().size());
  if (span < 4 || lag <= price) return false;

  office_.narrow(span / 2);
  redesign(view, "a manager is overloaded", {.gain = lag, .price = price}, out);
  return true;
}

// Revisions. Their reasons are part of the fingerprint.

/// The caller must enact an organisation for this revision.
void Reorganiser::begin_forced_revision(std::string_view reason, AgentId about, Outbox& out) {
  const Epoch epoch = leadership_.begin_revision();
  out.emit(Reorganised{.epoch = epoch, .reason = std::string(reason), .about = about, .forced = true});
}

/// Enacts a new design for a change that is not forced.
void Reorganiser::redesign(const View& view, std::string_view reason, const RootOffice::Change& change, Outbox& out) {
  staffing_.note_change(view.now);
  const Epoch epoch = leadership_.begin_revision();
  out.emit(Reorganised{.epoch = epoch,
                       .reason = std::string(reason),
                       .about = kNobody,
                       .forced = false,
                       .gain = change.gain,
                       .price = change.price});
  enact(view, office_.found(view, epoch, out), out);
}

/// Makes `nodes` the organisation: appoints the managers that lack an appointment, and sends the electors a copy.
void Reorganiser::enact(const View& view, std::vector<OrgNode> nodes, Outbox& out) {
  CONCLAVE_ASSERT(leadership_.leads());
  if (office_.can_refill(view.self, nodes)) {
    nodes = office_.found(view, leadership_.known(), out);
    if (!team_.tasks().held().empty()) staffing_.note_review(true);
    staffing_.clear_waiting();
  }

  office_.appoint(view, leadership_.known(), nodes, organisation_, out);
  const bool in_teams = office_.in_teams();
  if (leadership_.electors().count > 1)
    out.multicast(leadership_.elector_list(), copy_message(nodes, organisation_, in_teams));
  organisation_ = nodes;
  member_.take_root_place(view, std::move(nodes), in_teams, out);
}

/// The message that gives the organisation to electors which have `base`.
RecordPtr Reorganiser::copy_message(std::vector<OrgNode> nodes, const std::vector<OrgNode>& base, bool in_teams) const {
  HierarchyConstitution copy;
  copy.epoch = leadership_.known();
  copy.span = office_.span(nodes);
  copy.teams = in_teams;
  std::optional<HierarchyAmendment> amendment = extract_amendment(base, nodes);
  copy.nodes = std::move(nodes);
  return with_amendment(std::move(amendment), share(std::move(copy)));
}

}  // namespace conclave
