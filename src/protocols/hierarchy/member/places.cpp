// Places: everybody takes its own and hands on those of the others.
//
//   manager                          report
//      |--- charter ------------------->|   its place, and the whole branch below it
//      |                                |--- charters to those below it -->
//      |<-- joined ---------------------|   when all of them have, or have had the time
//
// With its answer a report says which tasks it has, so a manager that is new there need not have them done again. A
// branch that is as it was is not told again.

#include <algorithm>

#include "protocols/hierarchy/member/member.hpp"

namespace conclave {

namespace {

/// More tasks for each worker than any job has.
constexpr std::uint32_t kNoWindow = kTasksMax;

bool parents_first(const std::vector<OrgNode>& nodes) {
  for (std::size_t i = 1; i < nodes.size(); i++)
    if (nodes[i].parent >= i) return false;
  return true;
}

/// The leaders of teams among the reports, ascending.
std::vector<AgentId> leaders_of(const std::vector<std::vector<OrgNode>>& branches) {
  std::vector<AgentId> leaders;
  for (const auto& branch : branches)
    if (leads_team(branch)) leaders.push_back(branch[0].holder);
  std::sort(leaders.begin(), leaders.end());
  return leaders;
}

}  // namespace

void HierarchyMember::refuse(AgentId from, Epoch sent, std::string_view message, Outbox& out) const {
  out.emit(StaleRefused{.sender = from, .sent = sent, .known = known_, .message = std::string(message)});
}

void HierarchyMember::on_charter(const View& view, AgentId from, const HierarchyCharter& charter, Outbox& out) {
  if (charter.nodes.empty() || charter.nodes[0].holder != view.self || !parents_first(charter.nodes)) return;
  // An elector may know of a later term than that of its place. Confirming that place obeys nothing new.
  const bool repeated = placed() && charter.epoch == place_.epoch() && from == place_.manager();
  if (charter.epoch < known_ && !repeated) {
    refuse(from, charter.epoch, HierarchyCharter::kName, out);
    return report_later_term(charter.epoch, out);
  }
  if (!entitled(view, from, charter)) return;
  if (leads_) resign(out);
  if (repeated) {
    if (place_.ready()) place_.revoke_ready(), in_place(view, out);  // its answer was lost
    return;
  }
  obeyed_ = charter.manager;
  teams_ = charter.teams;
  take_place(view, from, charter.epoch, charter.nodes, charter.peers, out);
}

void HierarchyMember::on_cores(const View& view, AgentId from, const HierarchyCores& envelope, Outbox& out) {
  const auto* enclosed = envelope.body ? envelope.body->as<HierarchyCharter>() : nullptr;
  if (!enclosed || enclosed->nodes.size() != envelope.cores.size()) return;
  HierarchyCharter charter = *enclosed;
  for (std::size_t i = 0; i < charter.nodes.size(); i++)
    charter.nodes[i].cores = std::clamp(envelope.cores[i], 1u, kCoresMax);
  on_charter(view, from, charter, out);
}

/// Whether the elector whose term it is has appointed the sender for it.
bool HierarchyMember::entitled(const View& view, AgentId from, const HierarchyCharter& charter) const {
  const AppointmentPtr& manager = charter.manager;
  if (!manager || manager->holder != from || manager->epoch != charter.epoch) return false;
  return view.crypto.verify(*manager, succession_.owner(charter.epoch));
}

void HierarchyMember::take_place(const View& view, AgentId manager, Epoch epoch, std::vector<OrgNode> nodes,
                                 std::vector<AgentId> peers, Outbox& out) {
  known_ = epoch;
  const bool new_manager = manager != place_.manager();
  if (new_manager) contact_.on_new_manager(view.now);
  out.cancel_timer({.name = kOrphan});
  const bool new_root = epoch.term != place_.epoch().term;
  const MemberPlace::Branches before = place_.take(manager, epoch, std::move(nodes));
  const std::set<AgentId> kept = unchanged_since(before);
  team_.reset(view, place_.nodes(), kept);
  // Above teams everything is shared out at once: what waits, waits with the leaders, who exchange it.
  team_.set_window(teams_ && !leads_team(place_.nodes()) ? kNoWindow : options_.window);
  // A new root gives out all that nobody has, and learns who has the rest. A former subordinate may be at these tasks.
  if (new_root) team_.give_away_all(), exchange_.forget_loans();
  if (!peers.empty()) exchange_.set_team(place_.nodes());
  std::sort(peers.begin(), peers.end());
  for (const OrderPtr& order : exchange_.reset(std::move(peers))) team_.enqueue(order);
  if (team_.empty() && manager != kNobody) keep_one_window();
  if (!team_.empty())  // a root that began a job alone has taken all of it
    for (const OrderPtr& order : labour_.shed(std::size_t{options_.window} * labour_.cores())) team_.enqueue(order);
  if (new_manager && manager != kNobody) drop_waiting_tasks();
  labour_.renew(manager, epoch);
  out.emit(MemberJoined{.epoch = epoch,
                        .position = place_.nodes()[0].position,
                        .manager = manager,
                        .reports = static_cast<std::uint32_t>(place_.branches().size())});
  for (const auto& branch : place_.branches())
    if (!kept.contains(branch[0].holder)) send_charter(view, branch, out);
  neighbours_changed(view, out);
  // A new root knows nothing of what is done: it is told again.
  if (place_.new_term() && manager != kNobody)
    for (const auto& [name, done] : labour_.all_done()) send_result(manager, done, out);
  if (!team_.empty()) give_back(view, team_.take_hopeless(), out);
  if (team_.all_joined()) return in_place(view, out);
  out.set_timer({.name = kJoin}, options_.join_within);
}

/// A manager that becomes a worker cannot do the tasks of its whole team. It drops the excess, which its own manager
/// notices from its answer and gives to others.
void HierarchyMember::keep_one_window() {
  std::vector<OrderPtr> orders = team_.give_away_all();
  orders.resize(std::min<std::size_t>(orders.size(), std::size_t{options_.window} * labour_.cores()));
  for (const OrderPtr& order : orders) team_.enqueue(order);
}

/// The former manager gives this member's tasks to others, and the new one has no orders for them. If the member kept a
/// long queue, two branches would work through it, or nobody could move it to idle workers.
void HierarchyMember::drop_waiting_tasks() {
  team_.give_away_all();
  labour_.shed(std::size_t{options_.window} * labour_.cores());
  brought_ = held();
}

/// A manager finishes what it had begun as a worker, and so do its subordinates, so nobody else gets that. The root
/// also executes the tasks for which no other member is qualified.
void HierarchyMember::take_own_tasks(const View& view, Outbox& out) {
  team_.adopt_inherited(view);
  const std::vector<TaskName> own = labour_.held();
  for (const TaskName name : own) team_.withdraw(name);
  const std::size_t window = std::size_t{options_.window} * labour_.cores();
  if (!rooted() || office_.own_kinds() == 0 || own.size() >= window) return;
  for (const OrderPtr& order : team_.take_kinds(office_.own_kinds(), window - own.size())) do_myself(view, order, out);
}

/// The reports that need not be told: all is as it was below them, and team leaders have the same peers.
std::set<AgentId> HierarchyMember::unchanged_since(const std::vector<std::vector<OrgNode>>& before) const {
  if (place_.new_term()) return {};  // a new root has to learn which results each worker holds
  const bool same_peers = !teams_ || leaders_of(before) == leaders_of(place_.branches());
  std::map<AgentId, const std::vector<OrgNode>*> old;
  for (const auto& branch : before) old[branch[0].holder] = &branch;
  std::set<AgentId> kept;
  for (const auto& branch : place_.branches()) {
    const AgentId report = branch[0].holder;
    const auto known = old.find(report);
    if (known == old.end() || !team_.joined(report) || !same_branch(*known->second, branch)) continue;
    if (same_peers || !leads_team(branch)) kept.insert(report);
  }
  return kept;
}

void HierarchyMember::send_charter(const View& view, const std::vector<OrgNode>& branch, Outbox& out) {
  chartered_[branch[0].holder] = view.now;
  HierarchyCharter charter;
  charter.epoch = charter_epoch();
  charter.manager = place_.nodes()[0].appointment;
  charter.nodes = branch;
  charter.teams = teams_;
  if (teams_ && leads_team(branch)) {
    charter.peers = leaders_of(place_.branches());
    std::erase(charter.peers, branch[0].holder);
  }
  if (std::all_of(branch.begin(), branch.end(), [](const OrgNode& node) { return node.cores == 1; }))
    return out.send(branch[0].holder, share(std::move(charter)));
  HierarchyCores envelope;
  for (const OrgNode& node : branch) envelope.cores.push_back(node.cores);
  envelope.body = share(std::move(charter));
  out.send(branch[0].holder, share(std::move(envelope)));
}

void HierarchyMember::on_joined(const View& view, AgentId from, const HierarchyJoined& joined, Outbox& out) {
  if (!team_.has(from)) return;
  if (joined.epoch < charter_epoch()) return refuse(from, joined.epoch, HierarchyJoined::kName, out);
  // It may have given them back because nobody holds their role any more, and its answer has overtaken that.
  if (team_.note_joined(view, from, joined.members, joined.held)) {
    if (place_.new_term() && !leads_) team_.give_away_all();  // as in take_place()
    give_back(view, team_.take_hopeless(), out);
  }
  if (!place_.ready() && team_.all_joined()) in_place(view, out);
  give_out(view, out);
}

/// All below are in their places, or have had the time.
void HierarchyMember::in_place(const View& view, Outbox& out) {
  if (place_.ready() || !placed()) return;
  place_.become_ready();
  out.cancel_timer({.name = kJoin});
  if (rooted()) {
    if (team_.members() == place_.nodes().size())
      for (const OrgNode& node : place_.nodes()) staffing_.note_placed(node.holder);
    out.emit(StructureReady{.epoch = known_, .members = team_.members()});
    refill_roles(view, out);
    if (!place_.ready()) return;
    office_.begin_jobs(view, known_, place_.nodes(), team_, out);
    close_jobs(view, out);
    return give_out(view, out);
  }
  HierarchyJoined joined;
  joined.epoch = place_.epoch();
  joined.members = team_.members();
  joined.held = held();
  out.send(place_.manager(), share(std::move(joined)));
  give_out(view, out);
}

/// It has no manager any more, and asks for another place.
void HierarchyMember::leave_place(const View& view, std::string reason, Outbox& out) {
  if (!placed() || leads_) return;
  out.emit(PlaceLeft{.epoch = place_.epoch(), .position = place_.nodes()[0].position, .reason = std::move(reason)});
  place_.leave();
  team_.disband();
  exchange_.reset({});
  neighbours_changed(view, out);
  declare(out);
}

}  // namespace conclave
