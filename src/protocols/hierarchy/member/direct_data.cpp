// Large results that go from worker to worker (data_messages.hpp). A worker asks for the inputs of a task as soon as it
// has the order, and again with the other periodic retransmissions. Meanwhile it computes its other tasks.

#include "core/dispatch_to.hpp"
#include "protocols/hierarchy/member/detail/task_flow.hpp"

namespace conclave {

void TaskFlow::request_inputs(const HierarchyDelegate& order, Outbox& out) const {
  HierarchyLocate locate;
  locate.name = order.name;
  locate.inputs = labour_.missing_inputs(order);
  if (place_.placed() && !locate.inputs.empty())
    out.send(leadership_.owner_of(place_.epoch()), share(std::move(locate)));
}

void TaskFlow::request_missing_inputs(Outbox& out) const {
  if (options_.data != DataPath::direct) return;
  for (const OrderPtr& order : labour_.queued()) request_inputs(*order, out);
}

/// Returns false if the message is of another kind.
bool TaskFlow::on_data_message(const View& view, const Message& message, Outbox& out) {
  const AgentId from = message.from;
  if (options_.data != DataPath::direct || !view.peers.contains(from)) return false;
  return dispatch_to(
      *message.body, [&](const HierarchyFetch& fetch) { on_fetch(view, from, fetch, out); },
      [&](const HierarchyData& data) { labour_.receive(view, data.name, out); });
}

void TaskFlow::on_fetch(const View& view, AgentId from, const HierarchyFetch& fetch, Outbox& out) {
  if (!leadership_.is_elector(from) || !view.peers.contains(fetch.to) || fetch.bytes > kResultBytesMax) return;
  if (!labour_.done(fetch.name)) {
    HierarchyDataLost lost;
    lost.name = fetch.name;
    return out.send(from, share(std::move(lost)));
  }

  if (outgoing_.has_input(fetch.to, fetch.name)) return;
  HierarchyData data;
  data.name = fetch.name;
  data.content = payload(fetch.bytes);
  if (send_data(fetch.to, share(std::move(data)), fetch.bytes, {.name = kDataSent, .id = outgoing_.next_id()}, out))
    outgoing_.add_input(fetch.to, fetch.name);
}

}  // namespace conclave
