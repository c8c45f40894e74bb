// When assigned orders leave, and which data go with them.

#include <algorithm>

#include "protocols/hierarchy/team/branch_silence.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

namespace {

/// Above this latency, members are at different sites.
constexpr Duration kLocalLatencyMax = std::chrono::milliseconds(5);

/// The bits per second that a transfer takes from the link until its end is known. Between sites, a short transfer is
/// in flight for most of that time, and the link must not stay idle meanwhile.
std::uint64_t mean_rate(std::uint64_t bytes, std::uint64_t rate, Duration latency) {
  if (latency <= kLocalLatencyMax) return rate;
  const double sending = seconds(transfer_time(bytes, Bandwidth{rate}));
  return static_cast<std::uint64_t>(static_cast<double>(rate) * sending / (sending + seconds(latency))) + 1;
}

}  // namespace

/// `with_order` leaves out the inputs that the worker fetches itself.
std::uint64_t Team::missing_bytes(const HierarchyDelegate& order, AgentId agent, bool with_order) const {
  std::uint64_t bytes = 0;
  for (std::size_t i = 0; i < order.task.after.size() && i < order.task.takes.size(); i++) {
    if (with_order && travels_directly(order.task.takes[i], rules_.direct_data)) continue;
    const auto result = agent == kNobody ? results_.end() : results_.find({order.name.job, order.task.after[i]});
    if (result == results_.end() || !result->second.there.contains(agent)) bytes += order.task.takes[i];
  }
  return bytes;
}

/// Whether something that the task needs is on its way to that report with another one.
bool Team::any_coming(const HierarchyDelegate& order, AgentId agent) const {
  return std::any_of(order.task.after.begin(), order.task.after.end(), [&](std::uint32_t before) {
    const auto result = results_.find({order.name.job, before});
    return result != results_.end() && result->second.coming.contains(agent);
  });
}

void Team::send_waiting(const View& view, Epoch epoch, Outbox& out) {
  using Status = PendingOrders::Status;
  const auto link_free = [&] { return link_taken_ < rules_.bandwidth.bits_per_second; };
  leaving_.drain(link_free, [&](AgentId to, TaskName name) {
    const auto report = reports_.find(to);
    if (report == reports_.end()) return Status::gone;
    const auto given = report->second.given.find(name);
    if (given == report->second.given.end() || !given->second.unsent) return Status::gone;
    const HierarchyDelegate& order = *given->second.order;
    if (any_coming(order, to)) return Status::waits_for_input;
    const auto before = report->second.given.find(order.follows());
    if (before != report->second.given.end() && !before->second.is_delivered()) return Status::waits_for_input;
    if (!link_free() && missing_bytes(order, to, true) > kBulkBytes) return Status::waits_for_link;
    given->second.since = view.now;
    hand_over(to, given->second, epoch, out);
    return Status::gone;
  });
}

/// Sends the order with the data that the report has not got.
void Team::hand_over(AgentId agent, TaskAssignment& given, Epoch epoch, Outbox& out) {
  const std::uint64_t bytes = missing_bytes(*given.order, agent, true);
  std::vector<Filler> input = payload(bytes);
  if (given.order->epoch != epoch || given.order->input != input) {
    HierarchyDelegate copy = *given.order;
    copy.epoch = epoch;
    copy.input = std::move(input);
    given.order = share(std::move(copy));
  }
  given.unsent = given.finished = false;
  leaving_.invalidate(agent, given.order->name);
  const bool bulk = send_data(agent, given.order, bytes, {.name = transfer_, .id = transfers_ + 1}, out);
  for (const std::uint32_t before : given.order->task.after) {
    Whereabouts& result = results_[{given.order->name.job, before}];
    if (result.there.contains(agent)) continue;
    (bulk ? result.coming : result.there).insert(agent);
    leaving_.invalidate(agent, {given.order->name.job, before});
  }
  if (!bulk) return;
  given.transfer = ++transfers_;
  const std::uint64_t whole = rules_.bandwidth.bits_per_second, link = reports_.at(agent).link;
  const std::uint64_t rate = link == 0 ? whole : std::min(link, whole);
  const Shipment& shipment = under_way_[given.transfer] = {agent, given.order, mean_rate(bytes, rate, rules_.latency)};
  link_taken_ += shipment.share;
}

void Team::arrived(const View& view, const WorkFinished& transfer, Epoch epoch, Outbox& out) {
  const auto known = under_way_.extract(transfer.key.id);
  if (!known) return;
  const Shipment& shipment = known.mapped();
  const TaskName name = shipment.order->name;
  link_taken_ -= shipment.share;
  leaving_.invalidate(shipment.to, name);
  for (const std::uint32_t before : shipment.order->task.after) {
    const auto result = results_.find({name.job, before});
    if (result == results_.end() || result->second.coming.erase(shipment.to) == 0) continue;
    if (transfer.completed) result->second.there.insert(shipment.to);
    leaving_.invalidate(shipment.to, result->first);
  }
  if (const auto report = reports_.find(shipment.to); report != reports_.end()) {
    const auto given = report->second.given.find(name);
    if (given != report->second.given.end() && given->second.transfer == transfer.key.id)
      given->second.transfer = 0, given->second.since = view.now;
  }
  send_waiting(view, epoch, out);
}

void Team::restart(const View& view) {
  queue_.end_all_pauses();
  under_way_.clear();
  link_taken_ = 0;
  leaving_.invalidate_all();
  for (auto& [name, result] : results_) result.coming.clear();
  for (auto& [agent, report] : reports_) {
    report.other_work_seen = view.now;
    for (auto& [name, given] : report.given) given.transfer = 0, given.since = view.now;  // time for all begins anew
  }
}

void Team::replace_lost(const View& view, AgentId agent, const std::vector<TaskName>& held, Time before, Epoch epoch,
                        Outbox& out) {
  const auto known = reports_.find(agent);
  if (known == reports_.end()) return;
  auto listed = held.begin();
  for (auto& [name, given] : known->second.given) {
    while (listed != held.end() && *listed < name) ++listed;
    if ((listed != held.end() && *listed == name) || !given.is_delivered() || given.since >= before) continue;
    given.resent_for += view.now - given.since;  // the deadline runs on, because the subordinate may drop its results
    if (checks_silence_) silence_of(known->second)->note_retransmission(view.now);
    given.since = view.now;
    hand_over(agent, given, epoch, out);
  }
}

}  // namespace conclave
