// Distributes the organisation down the tree. Each member takes its own place and sends charters to its subordinates.
//
// 1. A manager sends each subordinate a `charter` with its place and the whole branch below it.
// 2. The subordinate sends charters to its own subordinates.
// 3. It answers `joined` when all of them have joined or are suspected, or when `join_within` expires. A further
//    revision does not extend that time.
//
// The answer lists the tasks that the branch holds, so a new manager does not have them executed twice. An unchanged
// branch gets no new charter, and a large one gets only its changes (amendment.hpp).

#include <algorithm>

#include "protocols/hierarchy/bundles/bundle_messages.hpp"
#include "protocols/hierarchy/bundles/bundle_rules.hpp"
#include "protocols/hierarchy/member/amendment.hpp"
#include "protocols/hierarchy/member/member.hpp"
#include "protocols/hierarchy/member/timer_names.hpp"
#include "protocols/hierarchy/root/elector.hpp"

namespace conclave {

namespace {

/// True if the charter names its sender and its receiver, and lists members with their appointed managers before them.
/// Requires a node.
bool is_well_formed(const View& view, AgentId from, const HierarchyCharter& charter) {
  const std::vector<OrgNode>& nodes = charter.nodes;
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (nodes[i].parent >= i || !nodes[nodes[i].parent].appointment || !view.peers.contains(nodes[i].holder))
      return false;
  const auto is_other_member = [&](AgentId peer) { return view.peers.contains(peer) && peer != view.self; };
  if (!std::ranges::all_of(charter.peers, is_other_member)) return false;
  const AppointmentPtr& manager = charter.manager;
  return nodes[0].holder == view.self && manager && manager->holder == from && manager->epoch == charter.epoch;
}

/// The subordinates that lead teams, in ascending order.
std::vector<AgentId> leaders_of(const std::vector<std::vector<OrgNode>>& branches) {
  std::vector<AgentId> leaders;
  for (const auto& branch : branches)
    if (leads_team(branch)) leaders.push_back(branch[0].holder);
  std::sort(leaders.begin(), leaders.end());
  return leaders;
}

/// Returns the charter that `message` is or encloses, with the cores of its workers, or nothing if it is malformed.
std::optional<HierarchyCharter> charter_in(const Record& message) {
  if (const auto* plain = message.as<HierarchyCharter>()) return *plain;
  const auto* envelope = message.as<HierarchyCores>();
  const auto* enclosed = envelope && envelope->body ? envelope->body->as<HierarchyCharter>() : nullptr;
  if (!enclosed || enclosed->nodes.size() != envelope->cores.size()) return std::nullopt;

  HierarchyCharter charter = *enclosed;
  for (std::size_t i = 0; i < charter.nodes.size(); i++)
    charter.nodes[i].cores = std::clamp(envelope->cores[i], 1u, kCoresMax);
  return charter;
}

/// The inverse of charter_in().
RecordPtr message_of_charter(HierarchyCharter charter) {
  if (std::ranges::all_of(charter.nodes, [](const OrgNode& node) { return node.cores == 1; }))
    return share(std::move(charter));
  HierarchyCores envelope;
  for (const OrgNode& node : charter.nodes) envelope.cores.push_back(node.cores);
  envelope.body = share(std::move(charter));
  return share(std::move(envelope));
}

/// Returns the earlier branch of the same subordinate. It is empty if there is none, or if `branch` is too small to be
/// amended.
std::vector<OrgNode> earlier_version(const std::vector<OrgNode>& branch, const MemberPlace::Branches& before) {
  if (branch.size() < kAmendedNodesMin) return {};
  const auto same = std::ranges::find_if(before, [&](const auto& each) { return each[0].holder == branch[0].holder; });
  return same == before.end() ? std::vector<OrgNode>() : *same;
}

}  // namespace

void HierarchyMember::on_charter(const View& view, AgentId from, const HierarchyCharter& charter, Outbox& out) {
  if (charter.nodes.empty()) return;
  const auto reject = [&] {
    if (!placed()) contact_.on_invalid_charter(view.now, from);
  };
  if (!is_well_formed(view, from, charter)) return reject();

  // An elector may know a later term than that of its place. It may still confirm the place, because nothing changes.
  const bool repeated = placed() && charter.epoch == place_.epoch() && from == place_.manager();
  if (charter.epoch < leadership_.known() && !repeated) {
    out.emit(leadership_.refusal(from, charter.epoch, HierarchyCharter::kName));
    return report_later_term(charter.epoch, out);
  }
  if (!entitled(view, charter)) return reject();

  if (leadership_.leads()) elector_->resign(out);
  if (repeated) {
    if (place_.ready()) {  // its answer was lost
      place_.revoke_ready();
      in_place(view, out);
    }
    return;
  }

  leadership_.obey(charter.epoch);
  obeyed_ = charter.manager;
  gap_ = std::clamp(charter.gap.value_or(Duration()), Duration(), kLongestDuration);
  place_.set_in_teams(charter.teams);
  take_place(view, from, charter.epoch, charter.nodes, charter.peers, out);
}

/// Tells a root whose charter was refused that a later term exists. A root can outlive a successor that it never knew
/// of, and cannot place the members that obeyed the successor. A member that the successor still serves does not
/// report, so two live roots do not depose each other in turn.
void HierarchyMember::report_later_term(Epoch refused, Outbox& out) const {
  const bool has_root = leadership_.root() != kNobody && leadership_.root_epoch().term == leadership_.known().term;
  if (refused.term == leadership_.known().term || placed() || has_root) return;
  HierarchySuperseded superseded;
  superseded.epoch = leadership_.known();
  superseded.proof = obeyed_;
  out.send(leadership_.owner_of(refused), share(std::move(superseded)));
}

void HierarchyMember::on_cores(const View& view, AgentId from, const HierarchyCores& envelope, Outbox& out) {
  if (const auto charter = charter_in(envelope)) on_charter(view, from, *charter, out);
}

/// A charter that amends another version counts as lost, so the manager sends it whole after a heartbeat.
void HierarchyMember::on_amendment(const View& view, AgentId from, const HierarchyAmendment& amendment, Outbox& out) {
  if (!amendment.body) return;
  if (const auto* copy = amendment.body->as<HierarchyConstitution>(); copy && elector_)
    return elector_->on_amended_copy(view, from, *copy, amendment, out);

  std::optional<HierarchyCharter> charter = charter_in(*amendment.body);
  if (!charter) return;
  // A repeated charter changes nothing, so any version will do.
  const bool repeated = charter->epoch == place_.epoch() && from == place_.manager();
  charter->nodes = repeated ? place_.nodes() : apply_amendment(amendment, place_.nodes(), charter->nodes);
  on_charter(view, from, *charter, out);
}

/// True if the elector that owns the term has signed the sender's appointment. Requires a well-formed charter.
bool HierarchyMember::entitled(const View& view, const HierarchyCharter& charter) const {
  const AppointmentPtr& manager = charter.manager;
  return view.crypto.verify(*manager, leadership_.owner_of(charter.epoch));
}

void HierarchyMember::take_root_place(const View& view, std::vector<OrgNode> nodes, bool in_teams, Outbox& out) {
  place_.set_in_teams(in_teams);
  take_place(view, kNobody, leadership_.known(), std::move(nodes), {}, out);
}

void HierarchyMember::take_place(const View& view, AgentId manager, Epoch epoch, std::vector<OrgNode> nodes,
                                 std::vector<AgentId> peers, Outbox& out) {
  const bool new_manager = manager != place_.manager();
  if (new_manager) contact_.on_new_manager(view.now);
  restarted_.reset();
  out.cancel_timer({.name = MemberTimer::kOrphan});

  const bool new_root = epoch.term != place_.epoch().term;
  const bool is_waiting = placed() && !place_.ready() && !new_manager && !new_root;
  const MemberPlace::Branches before = place_.take(manager, epoch, std::move(nodes));
  if (bundled_handling_ > Duration()) tell_bundler(peers, out);
  const std::set<AgentId> kept = unchanged_since(before);
  tasks_.on_new_place(view,
                      {.kept = kept, .peers = std::move(peers), .new_manager = new_manager, .new_root = new_root});
  const auto has_left = [&](AgentId report) { return !team().subordinates().has(report); };
  chartered_.erase_if(has_left);
  lost_tasks_.erase_if(has_left);

  out.emit(MemberJoined{.epoch = epoch,
                        .position = place_.nodes()[0].position,
                        .manager = manager,
                        .reports = static_cast<std::uint32_t>(place_.branches().size())});
  for (const auto& branch : place_.branches())
    if (!kept.contains(branch[0].holder)) send_charter(view, branch, earlier_version(branch, before), out);
  neighbours_changed(view, out);
  tasks_.on_charters_sent(view, out);
  report_lost_readiness(view, out);

  if (awaits_nobody()) return in_place(view, out);
  if (!is_waiting) out.set_timer({.name = MemberTimer::kJoin}, options_.join_within);
}

void HierarchyMember::tell_bundler(const std::vector<AgentId>& peers, Outbox& out) const {
  BranchNeighbours neighbours{.manager = place_.manager(), .managers = peers};
  if (place_.manager() != kNobody && !place_.branches().empty()) neighbours.gap = gap_;
  for (const auto& branch : place_.branches()) {
    neighbours.subordinates.push_back(branch[0].holder);
    if (branch.size() > 1) neighbours.managers.push_back(branch[0].holder);
  }
  std::ranges::sort(neighbours.subordinates);
  std::ranges::sort(neighbours.managers);
  out.emit(std::move(neighbours));
}

bool HierarchyMember::awaits_nobody() const {
  return team().subordinates().all_joined([&](AgentId report) { return oversight_.suspects(report); });
}

/// The subordinates that need no new charter: their branch is unchanged and, for team leaders, so are their peers.
std::set<AgentId> HierarchyMember::unchanged_since(const std::vector<std::vector<OrgNode>>& before) const {
  if (place_.new_term()) return {};  // a new root has to learn which results each worker holds
  const bool same_peers = !place_.in_teams() || leaders_of(before) == leaders_of(place_.branches());

  std::map<AgentId, const std::vector<OrgNode>*> old;
  for (const auto& branch : before) old[branch[0].holder] = &branch;
  std::set<AgentId> kept;
  for (const auto& branch : place_.branches()) {
    const AgentId report = branch[0].holder;
    const auto known = old.find(report);
    if (known == old.end() || !team().subordinates().joined(report) || !same_branch(*known->second, branch)) continue;
    if (same_peers || !leads_team(branch)) kept.insert(report);
  }
  return kept;
}

/// `base` is the version of the branch that the subordinate should have, or empty.
void HierarchyMember::send_charter(const View& view, const std::vector<OrgNode>& branch,
                                   const std::vector<OrgNode>& base, Outbox& out) {
  chartered_[branch[0].holder] = view.now;
  HierarchyCharter charter;
  charter.epoch = charter_epoch();
  charter.manager = place_.nodes()[0].appointment;
  charter.nodes = branch;
  charter.teams = place_.in_teams();
  if (bundled_handling_ > Duration() && branch.size() > 1)
    charter.gap = bundle_gap(place_.branches().size(), bundled_handling_);
  if (place_.in_teams() && leads_team(branch)) {
    charter.peers = leaders_of(place_.branches());
    std::erase(charter.peers, branch[0].holder);
  }

  std::optional<HierarchyAmendment> amendment = extract_amendment(base, charter.nodes);
  out.send(branch[0].holder, with_amendment(std::move(amendment), message_of_charter(std::move(charter))));
}

void HierarchyMember::on_joined(const View& view, AgentId from, const HierarchyJoined& joined, Outbox& out) {
  if (!team().subordinates().has(from)) return;
  if (joined.epoch < charter_epoch()) return out.emit(leadership_.refusal(from, joined.epoch, HierarchyJoined::kName));
  tasks_.on_joined(view, from, joined, out);
  if (!place_.ready() && awaits_nobody()) in_place(view, out);
  tasks_.assign_tasks(view, out);
}

/// Called when all subordinates have joined or `join_within` has expired. The root starts its jobs, and any other
/// member sends `joined` to its manager.
void HierarchyMember::in_place(const View& view, Outbox& out) {
  if (place_.ready() || !placed()) return;
  place_.become_ready();
  out.cancel_timer({.name = MemberTimer::kJoin});
  if (rooted()) return elector_->on_tree_ready(view, out);

  HierarchyJoined joined;
  joined.epoch = place_.epoch();
  joined.members = team().subordinates().members();
  joined.held = tasks_.held();
  out.send(place_.manager(), share(std::move(joined)));
  tasks_.assign_tasks(view, out);
}

/// Gives up the place, and registers with the electors for a new one.
void HierarchyMember::leave_place(const View& view, std::string reason, Outbox& out) {
  if (!placed() || leadership_.leads()) return;
  out.emit(PlaceLeft{.epoch = place_.epoch(), .position = place_.nodes()[0].position, .reason = std::move(reason)});
  place_.leave();
  tasks_.on_place_left();
  neighbours_changed(view, out);
  declare(out);
}

}  // namespace conclave
