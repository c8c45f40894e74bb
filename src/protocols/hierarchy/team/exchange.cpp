#include "protocols/hierarchy/team/exchange.hpp"

#include <algorithm>

#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

std::vector<OrderPtr> Exchange::reset(std::vector<AgentId> peers) {
  peers_ = std::move(peers);
  std::vector<OrderPtr> back;
  for (const auto& [name, loan] : lent_)
    if (!has(loan.peer)) back.push_back(loan.order);
  std::erase_if(lent_, [&](const auto& each) { return !has(each.second.peer); });
  for (auto& [name, creditors] : borrowed_) std::erase_if(creditors, [&](AgentId peer) { return !has(peer); });
  std::erase_if(borrowed_, [](const auto& each) { return each.second.empty(); });
  next_ = 0;
  busy();
  return back;
}

void Exchange::set_team(const std::vector<OrgNode>& nodes) {
  constexpr std::uint32_t kRoles = 31;  // the last bit of `skills` names none
  speeds_.assign(1, 0);
  for (const OrgNode& node : nodes) {
    if (node.skills == 0) continue;
    speeds_[0] += node.speed * node.cores;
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

void Exchange::seek(Epoch epoch, std::uint32_t skills, Outbox& out) {
  if (waiting_ || asked_ >= peers_.size()) return;
  waiting_ = true;
  asked_++;
  HierarchySteal steal;
  steal.epoch = epoch;
  steal.skills = skills;
  steal.speeds = speeds_;
  out.send(peers_[next_++ % peers_.size()], share(std::move(steal)));
}

void Exchange::refused(Epoch epoch, std::uint32_t skills, Outbox& out) {
  waiting_ = false;
  seek(epoch, skills, out);
}

void Exchange::lend(const View& view, AgentId peer, const OrderPtr& order, Epoch epoch, Outbox& out) {
  send(view, lent_.try_emplace(order->name, Loan{peer, order, view.now}).first->second, epoch, out);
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
  const auto known = lent_.find(name);
  if (known == lent_.end() || known->second.peer != peer) return false;
  lent_.erase(known);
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

std::vector<TaskName> Exchange::all_lent() const {
  std::vector<TaskName> names;
  for (const auto& [name, loan] : lent_) names.push_back(name);
  return names;
}

}  // namespace conclave
