#include "protocols/delivery/total/order_intake.hpp"

#include <utility>

#include "protocols/delivery/label.hpp"
#include "protocols/delivery/reports.hpp"

namespace conclave {
namespace {

/// Receivers are in ascending order, so the first and the last decide.
bool are_all_within(const Recipients& to, AgentRange group) {
  if (const auto& list = to.as_list())
    return list->empty() || (group.contains(list->front()) && group.contains(list->back()));

  const AgentRange range = to.as_range();
  return range.count == 0 || (group.contains(range.first) && group.contains(range[range.count - 1]));
}

}  // namespace

std::optional<OrderIntake::Submission> OrderIntake::admit(const Effect& wanted, Outbox& out) {
  if (announced_.take(self_, wanted)) return std::nullopt;

  if (const auto* transfer = std::get_if<Transfer>(&wanted); transfer && group_.contains(transfer->to)) {
    transfer_in_bulk(*transfer, out);
    return std::nullopt;
  }
  const auto* send = std::get_if<Send>(&wanted);
  if (!send || to_itself(*send, self_)) {
    out.put(wanted);
    return std::nullopt;
  }

  RecordPtr own_copy = announced_.pair_with_message();
  const std::optional<Recipients> members = send_to_other_groups(*send, out);
  if (is_best_effort(*send->body)) {
    if (own_copy) out.send(self_, std::move(own_copy));
    if (members) send_in_bulk({*members, send->body}, out);
    return std::nullopt;
  }

  if (own_copy) {
    const Recipients others = members.value_or(Recipients::range({}));
    return Submission{Addressees::with_author(others, self_), send->body, std::move(own_copy)};
  }
  if (!members) return std::nullopt;
  return Submission{Addressees::of(*members), send->body, nullptr};
}

std::vector<OrderIntake::Submission> OrderIntake::take_unpaired() {
  std::vector<Submission> submissions;
  for (const RecordPtr& copy : announced_.take_unpaired())
    submissions.push_back({Addressees::with_author(Recipients::range({}), self_), copy, copy});
  return submissions;
}

std::optional<Recipients> OrderIntake::send_to_other_groups(const Send& send, Outbox& out) const {
  if (are_all_within(send.to, group_)) return send.to;

  std::vector<AgentId> members, others;
  send.to.each(self_, [&](AgentId to, std::uint32_t) {
    std::vector<AgentId>& receivers = group_.contains(to) ? members : others;
    receivers.push_back(to);
  });
  if (members.empty()) {
    out.put(send);
    return std::nullopt;
  }

  out.multicast(std::move(others), send.body);
  return Recipients::list(std::move(members));
}

}  // namespace conclave
