#include "protocols/hierarchy/team/exchange.hpp"

#include <algorithm>
#include <utility>

#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

/// Requires at least one peer.
AgentId next_in_turn(const std::set<AgentId>& peers, AgentId last) {
  const auto next = peers.upper_bound(last);
  return next == peers.end() ? *peers.begin() : *next;
}

}  // namespace

std::vector<OrderPtr> Exchange::reset(std::vector<AgentId> peers) {
  peers_ = std::move(peers);
  std::vector<OrderPtr> back;
  for (const auto& [name, loan] : lent_)
    if (!has(loan.peer)) back.push_back(loan.order);
  std::erase_if(lent_, [&](const auto& each) { return !has(each.second.peer); });
  for (auto& [name, creditors] : borrowed_) std::erase_if(creditors, [&](AgentId peer) { return !has(peer); });
  std::erase_if(borrowed_, [](const auto& each) { return each.second.empty(); });
  promising_ = refused_ = std::set<AgentId>(peers_.begin(), peers_.end());  // a peer may have asked its predecessor
  mismatched_.clear(), unsuited_.clear();
  waiting_ = false, promised_ = 0;
  return back;
}

void Exchange::set_team(const std::vector<OrgNode>& nodes) {
  constexpr std::uint32_t kRoles = 31;  // the last bit of `skills` names none
  speeds_.assign(1, 0);
  std::uint64_t cores = 0;
  for (const OrgNode& node : nodes) {
    if (node.skills == 0) continue;
    speeds_[0] += node.speed * node.cores;
    core_speed_ = speeds_[0] / (cores += node.cores);
    for (std::uint32_t kind = 0; kind < kRoles; kind++) {
      if (!(node.skills >> kind & 1)) continue;
      speeds_.resize(std::max<std::size_t>(speeds_.size(), kind + 2));
      speeds_[kind + 1] += Workforce::Kind{0, node.skills, node.speed, node.paces}.speed_at(kind) * node.cores;
    }
  }
}

double Exchange::share_for(const HierarchySteal& steal, std::uint32_t kind) const {
  const auto speed_in = [](const std::vector<std::uint64_t>& speeds, std::size_t at) {
    return at < speeds.size() ? static_cast<double>(speeds[at]) : 0;
  };
  const std::size_t role = std::size_t{kind} + 1, at = speed_in(steal.speeds, role) > 0 ? role : 0;
  const double theirs = speed_in(steal.speeds, at);
  return theirs > 0 ? theirs / (theirs + speed_in(speeds_, at)) : 1;
}

bool Exchange::has(AgentId peer) const {
  return std::binary_search(peers_.begin(), peers_.end(), peer);
}

void Exchange::seek(Epoch epoch, std::uint32_t skills, std::uint32_t idle, std::uint64_t idle_speed, Outbox& out) {
  if (!may_seek() || idle <= promised_) return;
  waiting_ = true;
  silent_beats_ = 0;
  asked_ = next_in_turn(promising_, asked_);
  HierarchySteal steal;
  steal.epoch = epoch;
  steal.skills = skills;
  steal.speeds = speeds_;
  steal.idle = idle - promised_;
  steal.idle_speed = idle_speed;
  out.send(asked_, share(std::move(steal)));
}

void Exchange::seek(Epoch epoch, std::uint32_t skills, Outbox& out) {
  if (std::exchange(was_busy_, false)) promising_.insert(peers_.begin(), peers_.end()), waiting_ = false;
  seek(epoch, skills, promised_ + 1, core_speed_, out);
}

void Exchange::refused(Epoch epoch, std::uint32_t skills, Outbox& out) {
  note_answer(asked_, {});
  seek(epoch, skills, out);
}

void Exchange::note_answer(AgentId peer, const HierarchyNothing& answer) {
  if (peer == asked_) waiting_ = false;
  promised_ += std::min(answer.loans, UINT32_MAX - promised_);
  if (answer.loans > 0) return;
  promising_.erase(peer);
  if (answer.others_wait) mismatched_.insert(peer);
}

/// One more peer is asked in any case, because its announcement may have been lost.
void Exchange::busy() {
  was_busy_ = true;
  promising_.merge(mismatched_);
  mismatched_.clear();
  if (!peers_.empty()) promising_.insert(peers_[next_++ % peers_.size()]);
}

void Exchange::announce_spare(Epoch epoch, Outbox& out) {
  if (refused_.empty()) return;
  out.multicast({refused_.begin(), refused_.end()}, share(HierarchySpare{.epoch = epoch}));
  refused_.clear();
}

void Exchange::on_beat(bool tasks_wait, Epoch epoch, Outbox& out) {
  constexpr std::uint32_t kBeatsToAnswer = 3;
  if (++silent_beats_ >= kBeatsToAnswer) waiting_ = false, promised_ = 0;
  if (!tasks_wait) {
    refused_.merge(unsuited_);
    return unsuited_.clear();
  }
  if (!unsuited_.empty()) refused_.insert(unsuited_.extract(reminded_ = next_in_turn(unsuited_, reminded_)));
  announce_spare(epoch, out);
}

void Exchange::lend(const View& view, AgentId peer, const OrderPtr& order, Epoch epoch, Outbox& out) {
  const Loan loan{.peer = peer, .order = order, .at = view.now, .answers_before = borrowers_[peer].answers};
  send(view, lent_.try_emplace({order->name, peer}, loan).first->second, epoch, out);
}

bool Exchange::admit(AgentId peer, const HierarchySteal& steal, Time now) {
  Borrower& borrower = borrowers_[peer];
  if (borrower.speed == 0 || steal.idle_speed < borrower.speed) borrower.speed = steal.idle_speed;
  return now >= borrower.excluded_until;
}

/// A peer borrows for idle workers, so its first answer is due after about one task. Its other loans may then wait
/// behind more urgent work. That is no excuse while this team is idle, because a sound peer returns waiting tasks then.
std::map<AgentId, std::vector<OrderPtr>> Exchange::take_overdue(const LoanDeadlines& deadlines) {
  std::map<AgentId, std::vector<OrderPtr>> taken;
  for (auto& [key, loan] : lent_) {
    Borrower& borrower = borrowers_[loan.peer];
    const bool may_wait = borrower.answers > loan.answers_before && !deadlines.could_start_here(*loan.order);
    loan.unexcused = may_wait || loan.transfer > 0 ? Duration() : loan.unexcused + deadlines.beat;
    if (loan.unexcused <= deadlines.allowed(*loan.order, borrower.speed)) continue;
    borrower.excluded_until = deadlines.excluded_until;
    taken.try_emplace(loan.peer);
  }
  for (const auto& [key, loan] : lent_)
    if (taken.contains(loan.peer)) taken[loan.peer].push_back(loan.order);
  std::erase_if(lent_, [&](const auto& each) { return taken.contains(each.second.peer); });
  return taken;
}

bool Exchange::lent(TaskName name) const {
  const auto first = lent_.lower_bound({name, AgentId{}});
  return first != lent_.end() && first->first.first == name;
}

OrderPtr Exchange::loan_to(AgentId peer, TaskName name) const {
  const auto known = lent_.find({name, peer});
  return known == lent_.end() ? nullptr : known->second.order;
}

std::vector<AgentId> Exchange::forget(TaskName name) {
  std::vector<AgentId> borrowers;
  for (auto loan = lent_.lower_bound({name, AgentId{}}); loan != lent_.end() && loan->first.first == name;
       loan = lent_.erase(loan))
    borrowers.push_back(loan->second.peer);
  borrowed_.erase(name);
  return borrowers;
}

/// A task that has come back to this leader is left out, or the request would go round in a circle.
void Exchange::forward_reclaim(const HierarchyReclaim& request, std::uint32_t most, Outbox& out) const {
  std::map<AgentId, std::vector<TaskName>> names;
  for (const auto& [key, loan] : lent_)
    if (most > 0 && std::ranges::binary_search(request.names, key.first) && !borrowed_.contains(key.first))
      names[loan.peer].push_back(key.first);
  for (auto& [peer, own] : names)
    out.send(peer, share(HierarchyReclaim{.epoch = request.epoch, .names = std::move(own), .most = most}));
}

void Exchange::send(const View& view, Loan& loan, Epoch epoch, Outbox& out) {
  loan.at = view.now;
  loan.failed = false;
  HierarchyDelegate copy = *loan.order;
  copy.epoch = epoch;
  const std::uint64_t bytes =
      loan.delivered ? 0 : input_bytes(copy.task);  // also what this team has made, and was not sent for that
  copy.input = payload(bytes);
  if (send_data(loan.peer, share(std::move(copy)), bytes, {.name = kLoanSent, .id = transfers_ + 1}, out))
    loan.transfer = ++transfers_;
}

void Exchange::repeat(const View& view, Duration after, Epoch epoch, Outbox& out) {
  constexpr std::uint64_t kBeatsToCross = 5;  // more than a round trip, and less than the time between two repetitions
  beats_++;
  std::erase_if(returned_, [&](const auto& each) { return beats_ - each.second > kBeatsToCross; });
  for (auto& [name, loan] : lent_) {
    // A transfer gets there, or is known to have failed.
    if (loan.failed || (loan.transfer == 0 && view.now - loan.at >= after)) send(view, loan, epoch, out);
  }
}

std::uint64_t Exchange::input_bytes(const JobTask& task) const {
  std::uint64_t bytes = 0;
  for (const std::uint64_t input : task.takes) bytes += travels_directly(input, direct_data_) ? 0 : input;
  return bytes;
}

void Exchange::restart() {
  for (auto& [name, loan] : lent_) loan.transfer = 0, loan.failed = true;  // its result may have been lost too
}

void Exchange::arrived(std::uint64_t transfer, bool completed) {
  for (auto& [name, loan] : lent_)
    if (loan.transfer == transfer) loan.transfer = 0, loan.failed = !completed, loan.delivered = completed;
}

bool Exchange::settle(AgentId peer, TaskName name) {
  if (lent_.erase({name, peer}) == 0) return false;
  borrowers_[peer].answers++;
  return true;
}

bool Exchange::borrow(AgentId peer, TaskName name) {
  std::vector<AgentId>& creditors = borrowed_[name];
  if (std::find(creditors.begin(), creditors.end(), peer) != creditors.end()) return false;
  creditors.push_back(peer);
  return true;
}

std::optional<AgentId> Exchange::creditor(TaskName name) {
  const auto known = borrowed_.find(name);
  if (known == borrowed_.end()) return std::nullopt;
  const AgentId peer = known->second.back();
  known->second.pop_back();
  if (beats_ > 0) returned_[{peer, name}] = beats_;  // without heartbeats no loan is repeated
  if (known->second.empty()) borrowed_.erase(known);
  return peer;
}

AgentId Exchange::last_creditor(TaskName name) const {
  const auto known = borrowed_.find(name);
  return known == borrowed_.end() ? kNobody : known->second.back();
}

std::vector<TaskName> Exchange::all_lent() const {
  std::vector<TaskName> names;
  for (const auto& [key, loan] : lent_) names.push_back(key.first);
  return names;
}

}  // namespace conclave
