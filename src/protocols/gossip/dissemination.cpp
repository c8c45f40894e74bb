#include "protocols/gossip/dissemination.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "core/clock.hpp"
#include "words/delivery/messages.hpp"
#include "words/gossip/events.hpp"

namespace conclave {
namespace {

GossipCopy envelope_around(RecordPtr publication, std::uint32_t hops) {
  auto envelope = std::make_shared<GossipEnvelope>();
  envelope->hops = hops;
  envelope->body = std::move(publication);
  return envelope;
}

/// Most copies are duplicates, and their events are equal. A shared record is allocated and hashed only once.
RecordPtr duplicate_event(const GossipId& id) {
  thread_local std::array<std::shared_ptr<const GossipDuplicate>, 64> recent;
  auto& cached = recent[mix(id.sequence + index(id.origin)) % recent.size()];
  if (!cached || cached->id != id) {
    GossipDuplicate duplicate;
    duplicate.id = id;
    cached = share(std::move(duplicate));
  }
  return cached;
}

void reject_envelope(AgentId from, std::string_view reason, Outbox& out) {
  GossipRejected rejected;
  rejected.from = from;
  rejected.reason = reason;
  out.emit(std::move(rejected));
}

/// True for a reliable layer's notice about a message that the inner protocol did not send.
bool is_notice_about_gossip(const Record& message) {
  const auto* notice = message.as<DeliveryNotice>();
  if (!notice || !notice->body) return false;
  return notice->body->as<GossipEnvelope>() || gossip_control(*notice->body->type) != GossipControl::none;
}

}  // namespace

Dissemination::Dissemination(const DisseminationOptions& options, const Deployment& deployment)
    : seen_(options.seen_ttl),
      peers_(deployment),
      random_(Stream(deployment.seed, "dissemination")
                  .child(deployment.roster.random_key(deployment.self))
                  .child(deployment.instance)),
      sign_(options.sign) {}

void Dissemination::on_input(const View& view, const Input& input, Outbox& out) {
  if (const auto* message = std::get_if<Message>(&input)) {
    const Record& body = *message->body;
    if (const auto* envelope = body.as<GossipEnvelope>()) return on_envelope(view, message->from, *envelope, out);
    if (gossip_control(*body.type) != GossipControl::none) {
      if (message->from != view.self && peers_.is_member(message->from)) on_control(view, message->from, body, out);
      return;
    }
    if (is_notice_about_gossip(body)) return;
  } else if (std::holds_alternative<Start>(input) || std::holds_alternative<Restarted>(input)) {
    on_start(view, out);
  }
  forward(view, input, out);
}

void Dissemination::on_envelope(const View& view, AgentId from, const GossipEnvelope& envelope, Outbox& out) {
  const GossipPublication* publication = envelope.publication();
  if (!publication || !publication->body) return reject_envelope(from, "malformed", out);
  const GossipId& id = publication->id;
  if (!peers_.is_member(from) || !peers_.is_member(id.origin)) return reject_envelope(from, "not a member", out);

  if (seen_.contains(id)) {
    out.put(Emit{duplicate_event(id)});
    return on_duplicate(view, from, id, out);
  }

  if (!admit(from, id, out)) return;
  // A forgery must not be marked as seen, or it would suppress the genuine publication.
  if (sign_ && !view.crypto.verify(*publication, id.origin)) return reject_envelope(from, "invalid signature", out);

  seen_.insert(id, view.now);
  on_first_copy(view, from, envelope_around(envelope.body, envelope.hops + 1), out);
}

void Dissemination::accept(const View& view, AgentId from, const GossipCopy& copy, Outbox& out) {
  const GossipPublication& publication = *copy->publication();
  GossipReceived received;
  received.id = publication.id;
  received.from = from;
  received.hops = copy->hops - 1;
  out.emit(std::move(received));

  spread(view, from, copy, out);
  // An origin that has lost its state can receive its own publication. A broadcast never reaches its sender.
  if (publication.id.origin != view.self && publication.audience.range().contains(view.self))
    forward(view, Message{publication.id.origin, publication.body}, out);
}

void Dissemination::on_effect(const View& view, const Effect& wanted, Outbox& out) {
  const auto* send = std::get_if<Send>(&wanted);
  if (!send || !disseminates(send->to)) return out.put(wanted);
  if (send->to.count(view.self) == 0) return;
  publish(view, send->to.as_range(), send->body, out);
  send_to_non_members(send->to.as_range(), send->body, out);
}

bool Dissemination::disseminates(const Recipients& to) const {
  if (to.is_one() || to.as_list()) return false;
  const AgentRange audience = to.as_range();
  return std::ranges::any_of(peers_.groups(), [audience](AgentRange group) {
    return group.count > 0 && audience.contains(group.first) && audience.contains(group[group.count - 1]);
  });
}

void Dissemination::send_to_non_members(AgentRange audience, const RecordPtr& body, Outbox& out) const {
  std::uint32_t next = index(audience.first);
  const std::uint32_t end = next + audience.count;
  const auto send_up_to = [&](std::uint32_t limit) {
    if (next < limit) out.broadcast({agent(next), limit - next}, body);
  };

  for (const AgentRange group : peers_.groups()) {
    send_up_to(std::min(index(group.first), end));
    next = std::max(next, index(group.first) + group.count);
  }
  send_up_to(end);
}

void Dissemination::publish(const View& view, AgentRange audience, const RecordPtr& body, Outbox& out) {
  const auto now = static_cast<std::uint64_t>(std::max<std::int64_t>(0, nanoseconds(true_time(view))));
  GossipPublication publication;
  publication.id = {view.self, std::max(next_sequence_, now)};
  publication.audience = {audience.first, audience.count};
  publication.body = body;
  next_sequence_ = publication.id.sequence + 1;
  if (!seen_.contains(publication.id)) seen_.insert(publication.id, view.now);

  GossipPublished published;
  published.id = publication.id;
  published.audience = publication.audience;
  published.kind = body->type->name;
  out.emit(std::move(published));

  RecordPtr shared = sign_ ? view.crypto.sign(std::move(publication)) : share(std::move(publication));
  spread(view, view.self, envelope_around(std::move(shared), 1), out);
}

}  // namespace conclave
