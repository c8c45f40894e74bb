// How `causal` sends. With `algorithm: matrix` a message leaves at once, with all counts.
//
// With `algorithm: acknowledged` nobody passes on a dependency on a unicast. An agent waits with its own messages until
// the unicasts that precede them are delivered:
//
//   A                               B                                   C
//   |-- m1 ------------------------------------------------------------>|
//   |-- m2, "m1 is unconfirmed" --->|  delivers m2, answers with m3     |
//   |<------------------------------------------------ acknowledges m1 -|
//   |-- permit -------------------->|-- m3 ---------------------------->|
//
// A's own messages do not wait for each other, and permits depend only on acknowledgements. So throughput does not
// depend on the round trip. Multicasts to a range keep their vector clock, and need no acknowledgement from anybody.
//
// A receiver that is down must not stop everybody else. A unicast that is not acknowledged within `patience` therefore
// becomes overdue: it is passed on in all headers like a count of the matrix. B does the same with m1 if the permit is
// late. An agent that knows that an overdue message has been delivered tells each sender that still names it.
//
// With `algorithm: hybrid` a new unicast is overdue at once, as long as the header has room for it. It then needs no
// permit, so no message waits for it. Only the unicasts that find the header full are treated as above.
//
// Large groups use acknowledgements, because smaller matrix headers do not scale to random unicasts. A differential
// header (Singhal and Kshemkalyani) has the counts that changed since the last message to the same receiver, but a pair
// in a large group talks rarely, so most counts have changed. A pruned header leaves out the counts that the sender
// knows to be delivered, which needs a second matrix. The entries for a receiver that is down cannot be dropped,
// because it must still deliver in causal order when it returns.
//
// An agent that crashes with more than `dependencies` unacknowledged receivers silences the receivers of its last
// messages until it is back.

#include <algorithm>
#include <utility>

#include "protocols/delivery/causal/causal_layer.hpp"
#include "protocols/delivery/label.hpp"

namespace conclave {
namespace {

bool addresses_range(const Recipients& to) {
  return !to.as_list() && to.as_range().count > 1;
}

}  // namespace

void CausalLayer::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  if (const auto* transfer = std::get_if<Transfer>(&wanted)) return transfer_in_bulk(*transfer, out);
  const auto* send = std::get_if<Send>(&wanted);
  if (!send) return out.put(wanted);

  if (to_itself(*send, view.self)) {
    // A query for the token of the last message must follow that message.
    const auto* query = send->body->as<DeliveryQuery>();
    if (query && query->token == 0 && !unsent_.empty() && !was_last_unordered_) return unsent_.push_back({*send});
    return out.put(wanted);
  }

  was_last_unordered_ = skips_order(*send->body);
  if (was_last_unordered_) return send_in_bulk(*send, out);

  inner_order_.note_sent(*send->body);
  expire_awaited(view);
  Unsent unsent{*send, permits_ended_ + awaited_.size()};
  if (unsent_.empty() && may_leave(unsent)) return transmit(view, *send, out);

  if (unsent_.size() < options_.buffer) {
    unsent_.push_back(std::move(unsent));
  } else {
    give_up(view, *send, out);
  }
}

bool CausalLayer::may_leave(const Unsent& unsent) const {
  // Each receiver of a multicast must find the unicasts to itself in the header.
  return unsent.permits <= permits_ended_ &&
         (!addresses_range(unsent.send.to) || unicasts_.open().size() <= options_.dependencies);
}

/// The notices wait for release(), because the inner protocol may answer them with further messages.
void CausalLayer::give_up(const View& view, const Send& send, Outbox& out) {
  send.to.each(view.self, [&](AgentId to, std::uint32_t) {
    out.emit(DeadLettered{.to = to,
                          .message = std::string(send.body->type->name),
                          .state = "dead_lettered",
                          .reason = "the buffer is full"});
    notices_.push_back(share(DeliveryNotice{.to = to, .state = "dead_lettered", .body = send.body}));
  });
}

void CausalLayer::transmit(const View& view, const Send& send, Outbox& out) {
  if (to_itself(send, view.self)) return out.put(send);

  const bool counts_suffice = overdue_.empty() && unicasts_.open().empty();
  if (counts_suffice && (counts_unicasts_ || addresses_range(send.to))) return transmit_plain(view, send, out);
  if (!addresses_range(send.to)) return transmit_unicasts(view, send, out);

  const CausalStream stream{send.to.as_range().first, send.to.as_range().count, view.self};
  knowledge_.send(stream, epoch_);
  transmit_compact(send.to, count_of(knowledge_.sent(), stream), unicasts_.serial(), send.body, out);
}

void CausalLayer::transmit_plain(const View& view, const Send& send, Outbox& out) {
  auto envelope = std::make_shared<CausalEnvelope>();
  if (send.to.as_list()) {
    send.to.each(view.self, [&](AgentId to, std::uint32_t) { knowledge_.send({to, 1, view.self}, epoch_); });
  } else {
    envelope->to = send.to.as_range().first;
    envelope->receivers = send.to.as_range().count;
    knowledge_.send({envelope->to, envelope->receivers, view.self}, epoch_);
  }

  envelope->sent = knowledge_.sent();
  envelope->body = send.body;
  out.put(Send{send.to, std::move(envelope)});
}

/// The copies of a message to a list precede each other's consequences, so all are counted before the first leaves.
void CausalLayer::transmit_unicasts(const View& view, const Send& send, Outbox& out) {
  const std::uint64_t serial = unicasts_.serial() + (send.to.count(view.self) > 1);
  unicasts_.next_serial();
  send.to.each(view.self, [&](AgentId to, std::uint32_t) {
    if (counts_unicasts_) {
      knowledge_.send({to, 1, view.self}, epoch_);
    } else {
      unicasts_.add(to, view.now, overdue_);
    }
    if (carries_unicasts_ && overdue_.size() < options_.dependencies) unicasts_.expire(to, overdue_);
  });

  send.to.each(view.self, [&](AgentId to, std::uint32_t) {
    const std::uint64_t number =
        counts_unicasts_ ? count_of(knowledge_.sent(), {to, 1, view.self}) : unicasts_.last(to);
    transmit_compact(Recipients::one(to), number, serial, send.body, out);
  });
}

/// `serial` is the last send that the permit must cover.
void CausalLayer::transmit_compact(const Recipients& to, std::uint64_t number, std::uint64_t serial,
                                   const RecordPtr& body, Outbox& out) {
  auto envelope = std::make_shared<CausalCompactEnvelope>();
  envelope->to = to.as_range().first;
  envelope->receivers = to.as_range().count;
  envelope->number = number;
  envelope->sent = knowledge_.sent();
  envelope->overdue = overdue_.all();
  envelope->body = body;

  const std::map<AgentId, std::uint64_t>& open = unicasts_.open();
  const std::size_t others = open.size() - (to.is_one() && open.contains(to.only()));
  if (others > 0) {
    envelope->permit = serial;
    owed_.push_back({serial, to});
  }
  if (others <= options_.dependencies)
    for (const auto& [receiver, last] : open)
      if (!to.is_one() || receiver != to.only()) envelope->unconfirmed.push_back({receiver, 1, unicasts_.self(), last});
  out.put(Send{to, std::move(envelope)});
}

/// Takes over the dependencies of a compact envelope that is being delivered.
void CausalLayer::learn_unicasts(const View& view, const CausalStream& stream, const RecordPtr& envelope, Outbox& out) {
  const CausalCompactEnvelope& compact = *envelope->as<CausalCompactEnvelope>();
  const AgentId from = sender(stream);
  if (is_unicast(stream) && !turns_.carried()) out.send(from, share(CausalReceipt{.number = compact.number}));
  if (compact.permit > 0) awaited_.push_back({from, envelope, view.now});
  learn_overdue(view, compact.overdue);

  CausalRetired retired;
  for (const CausalCount& count : compact.overdue)
    if (count.stream() != stream && (count.to == view.self || overdue_.retired(count))) retired.counts.push_back(count);
  if (!retired.counts.empty()) out.send(from, share(std::move(retired)));
}

void CausalLayer::learn_overdue(const View& view, const CausalCounts& counts) {
  if (counts.empty()) return;
  CausalCounts current = counts;
  std::erase_if(current, [&](const CausalCount& count) {
    return count.to == view.self || count.count <= knowledge_.life(count.from);
  });
  overdue_.add_all(current);
}

void CausalLayer::on_permit(const View& view, AgentId from, const CausalPermit& permit, Outbox& out) {
  // The permit's serial number also exceeds those of the sender's earlier incarnations, so this agent must learn of the
  // new one.
  if (knowledge_.meet(from, permit.life)) drain_all(view, out);
  std::uint64_t& through = permitted_.get(index(from), [] { return std::uint64_t{0}; });
  through = std::max(through, permit.through);
  learn_overdue(view, permit.overdue);
}

RecordPtr CausalLayer::permit(const View& view) const {
  return share(
      CausalPermit{.life = epoch_, .through = unicasts_.closed_through(), .overdue = overdue_.sent_by(view.self)});
}

/// Stops waiting for each permit that has arrived, or belongs to an earlier incarnation. If a permit is late and its
/// envelope lists the unconfirmed unicasts, these become overdue instead.
void CausalLayer::expire_awaited(const View& view) {
  for (; !awaited_.empty(); awaited_.pop_front(), permits_ended_++) {
    const AwaitedPermit& awaited = awaited_.front();
    const CausalCompactEnvelope& envelope = *awaited.envelope->as<CausalCompactEnvelope>();
    const std::uint64_t* through = permitted_.find(index(awaited.from));
    const std::uint64_t life = knowledge_.life(awaited.from);
    if (envelope.permit <= life || (through && envelope.permit <= *through)) continue;
    if (envelope.unconfirmed.empty() || view.now < awaited.since + options_.patience) return;
    learn_overdue(view, envelope.unconfirmed);
  }
}

void CausalLayer::send_permits(const View& view, Outbox& out) {
  const std::uint64_t through = unicasts_.closed_through();
  if (owed_.empty() || owed_.front().serial > through) return;

  std::vector<AgentId> receivers;
  for (; !owed_.empty() && owed_.front().serial <= through; owed_.pop_front())
    owed_.front().to.each(view.self, [&](AgentId to, std::uint32_t) { receivers.push_back(to); });
  std::sort(receivers.begin(), receivers.end());
  receivers.erase(std::unique(receivers.begin(), receivers.end()), receivers.end());

  if (receivers.size() == 1) {
    out.send(receivers.front(), permit(view));
  } else {
    out.multicast(std::move(receivers), permit(view));
  }
}

/// Ends a step: sends the permits and messages that need not wait any longer, and sets the timer for the others.
void CausalLayer::release(const View& view, Outbox& out) {
  for (const RecordPtr& notice : std::exchange(notices_, {})) forward(view, Message{view.self, notice}, out);

  if (awaited_.empty() && unsent_.empty() && owed_.empty() && unicasts_.open().empty()) return;
  unicasts_.expire_until(view.now - options_.patience, overdue_);
  expire_awaited(view);
  for (; !unsent_.empty() && may_leave(unsent_.front()); unsent_.pop_front()) transmit(view, unsent_.front().send, out);
  send_permits(view, out);

  Time since = unicasts_.oldest();
  if (!unsent_.empty() && !awaited_.empty() && awaited_.front().since + options_.patience > view.now)
    since = std::min(since, awaited_.front().since);
  if (!notices_.empty()) since = std::min(since, view.now);

  if (since == kNever || since + options_.patience >= patience_armed_) return;
  patience_armed_ = since + options_.patience;
  out.set_timer(timer(kPatience), patience_armed_ - view.now);
}

}  // namespace conclave
