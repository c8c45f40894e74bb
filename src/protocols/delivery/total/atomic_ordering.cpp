// How `atomic_broadcast` drives its Raft replica. The log holds only the names of bundles. A message that would add an
// uncommitted name to the log waits until the bundle is here, and is dropped if the bundle cannot be fetched. Raft
// treats both as network faults.

#include <algorithm>
#include <string>
#include <utility>

#include "core/component.hpp"
#include "protocols/consensus/raft/messages.hpp"
#include "protocols/delivery/total/atomic_broadcast.hpp"
#include "words/consensus/events.hpp"

namespace conclave::atomic {
namespace {

/// The author who asks for a place in the order with this message; kNobody for other messages.
AgentId requester_of(const Record& message) {
  if (const auto* request = message.as<ClientRequest>()) return request->client;
  const auto* list = message.as<OrderRequests>();
  return list && !list->requests.empty() && list->requests.front() ? list->requests.front()->client : kNobody;
}

}  // namespace

std::unique_ptr<Protocol> AtomicBroadcast::make_replica(const Options& options, const Deployment& deployment) {
  Value written = Value::map();
  written.set("election_timeout", ParamType<Duration>::write(options.election_timeout));
  written.set("election_spread", ParamType<Duration>::write(options.election_timeout));
  written.set("heartbeat", ParamType<Duration>::write(options.heartbeat));
  written.set("pre_vote", Value::scalar("true"));  // A member that returns from a partition must not depose the leader.

  Diagnostics none;
  auto raft = ProtocolCatalog::configure(ProtocolCatalog::built_in_name("raft"), written, none);
  std::vector<std::string> warned_by_derive;
  // It derives the options that the layer hides.
  Derivation(deployment, "atomic_broadcast", warned_by_derive).apply("raft", raft);
  return raft.make(deployment);
}

/// Gives the replica an input and carries out its effects. Its decisions are delivered by settle().
void AtomicBroadcast::consult(const View& view, const Input& input, Outbox& out) {
  Outbox wanted;
  View without_disk = view;  // The disk belongs to the protocol inside.
  without_disk.disk = nullptr;
  replica_->step(without_disk, input, wanted);
  out.spend(wanted.spent());

  const auto* message = std::get_if<Message>(&input);
  const bool request = message && message->body->as<ClientRequest>();
  for (const Effect& effect : wanted.effects()) {
    if (const auto* set = std::get_if<SetTimer>(&effect)) {
      SetTimer rekeyed = *set;
      rekeyed.key = timer(kReplica + set->key.name, set->key.id);
      if (std::exchange(campaigns_at_once_, false)) rekeyed.after = Duration::zero();
      out.put(rekeyed);
    } else if (const auto* cancel = std::get_if<CancelTimer>(&effect)) {
      out.cancel_timer(timer(kReplica + cancel->key.name, cancel->key.id));
    } else if (const auto* send = std::get_if<Send>(&effect)) {
      on_replica_send(view, *send, request, out);
    } else {
      if (const auto* emit = std::get_if<Emit>(&effect)) on_replica_event(view, *emit->event);
      out.put(effect);
    }
  }
}

void AtomicBroadcast::on_replica_event(const View& view, const Record& event) {
  if (const auto* decided = event.as<Decided>()) {
    log_.decide(decided->sequence);
    committed_ = std::max(committed_, decided->sequence);
  } else if (const auto* executed = event.as<Executed>()) {
    log_.assign(executed->sequence, {executed->client, executed->request}, executed->result);
    if (view.peers.contains(executed->client)) member(view, executed->client).executed = executed->request;
    if (rejoining_ && rejoining_->barrier == 0 && executed->client == view.self &&
        executed->request >= rejoining_->first_number)
      rejoining_->barrier = executed->sequence;
  } else if (const auto* entered = event.as<ViewEntered>()) {
    term_ = entered->view;
    if (entered->leader != kNobody) proposed_.clear();
    follow(entered->leader);
  }
}

void AtomicBroadcast::follow(AgentId leader) {
  leader_ = leader;
  request_due_ = true;
}

void AtomicBroadcast::on_replica_send(const View& view, const Send& send, bool answers_request, Outbox& out) {
  // An author needs a reply only if it repeats a request that was executed: otherwise its own replica tells it.
  if (const auto* reply = send.body->as<ClientReply>()) {
    if (!answers_request) return;
    if (reply->client == view.self) return on_reply(*reply, out);
    return out.put(send);
  }

  if (const auto* reply = send.body->as<RaftAppendEntriesReply>(); reply && reply->success && rejoining_)
    rejoining_->matched = std::max(rejoining_->matched, reply->match);

  const auto* append = send.body->as<RaftAppendEntries>();
  const bool periodic = append ? append->entries.empty() || append->previous_index < committed_
                               : send.body->as<RaftRequestVote>() != nullptr;
  if (!periodic) return out.put(send);

  std::vector<AgentId> receivers;
  send.to.each(view.self, [&](AgentId to, std::uint32_t) {
    if (admits_periodic(view, to)) receivers.push_back(to);
  });
  if (receivers.size() == send.to.count(view.self)) return out.put(send);
  if (!receivers.empty()) out.multicast(std::move(receivers), send.body);
}

void AtomicBroadcast::on_reply(const ClientReply& reply, Outbox& out) {
  if (!is_under_way(reply.number) || reply.number > maybe_skipped_) return;
  complete(reply.number, reply.result, out);
  receipts_.abandon(reply.number);
}

void AtomicBroadcast::on_consensus(const View& view, const Message& message, Outbox& out) {
  const auto* append = message.body->as<RaftAppendEntries>();
  if (append) note_committed(message.from, append->commit);
  if (!append && requester_of(*message.body) == kNobody) return to_replica(view, message.from, message.body, out);

  if (rejoining_ && !rejoining_->terms.complete && append) {
    if (leader_ != message.from) follow(message.from);
    return;
  }

  if (!blocked_.contains(message.from)) {
    if (missing_in(*message.body).empty()) return to_replica(view, message.from, message.body, out);
    out.set_timer(timer(kBlocked, index(message.from)), fetch_after_);
    blocked_[message.from].since = view.now;
  }
  blocked_[message.from].messages.push_back(message.body);
}

void AtomicBroadcast::to_replica(const View& view, AgentId from, const RecordPtr& body, Outbox& out) {
  if (const AgentId author = requester_of(*body); author != kNobody && leader_ != view.self) {
    if (leader_ != kNobody && author == from) out.send(leader_, body);
    return;
  }
  if (const auto* list = body->as<OrderRequests>()) return propose(view, from, *list, out);
  if (rejoining_ && !admits_while_rejoining(from, *body, out)) return;
  consult(view, Message{from, body}, out);
}

/// Gives the leading replica the requests that are new to it, and always the last: it answers one that it has executed.
void AtomicBroadcast::propose(const View& view, AgentId from, const OrderRequests& list, Outbox& out) {
  for (const ClientRequestPtr& request : list.requests) {
    if (!request || !view.peers.contains(request->client)) return;
    std::uint64_t& proposed = proposed_[request->client];
    if (request->number <= proposed && request != list.requests.back()) continue;
    proposed = std::max(proposed, request->number);
    const RecordPtr body = request;
    consult(view, Message{from, body}, out);
  }
}

/// The bundles that must arrive before the replica may see this message.
std::vector<BundleName> AtomicBroadcast::missing_in(const Record& message) const {
  std::vector<BundleName> missing;
  const auto require = [&](const ClientRequest* request) {
    if (request && !log_.has({request->client, request->number})) missing.push_back({request->client, request->number});
  };
  require(message.as<ClientRequest>());
  if (const auto* list = message.as<OrderRequests>())
    for (const ClientRequestPtr& request : list->requests) require(request.get());
  if (const auto* append = message.as<RaftAppendEntries>()) {
    std::uint64_t index = append->previous_index;
    for (const RaftEntry& entry : append->entries)
      if (++index > committed_) require(entry.request.get());
  }
  return missing;
}

void AtomicBroadcast::unblock(const View& view, Outbox& out) {
  for (auto entry = blocked_.begin(); entry != blocked_.end();) {
    auto& [sender, blocked] = *entry;
    const std::size_t before = blocked.messages.size();
    for (; !blocked.messages.empty() && missing_in(*blocked.messages.front()).empty(); blocked.messages.pop_front())
      to_replica(view, sender, blocked.messages.front(), out);
    if (blocked.messages.empty()) {
      out.cancel_timer(timer(kBlocked, index(sender)));
      entry = blocked_.erase(entry);
      continue;
    }

    if (blocked.messages.size() < before) {
      blocked.requested = false;
      blocked.since = view.now;
      out.set_timer(timer(kBlocked, index(sender)), fetch_after_);
    }
    ++entry;
  }
}

/// Asks the sender for the missing bundles. If that fails, asks another member and drops the sender's messages.
void AtomicBroadcast::on_blocked_timer(const View& view, AgentId sender, Outbox& out) {
  const auto blocked = blocked_.find(sender);
  if (blocked == blocked_.end()) return;

  BundleRequest request;
  for (const RecordPtr& message : blocked->second.messages)
    for (const BundleName& name : missing_in(*message))
      if (!is_expected(view, name, blocked->second.since)) request.names.push_back(name);
  if (request.names.empty()) return out.set_timer(timer(kBlocked, index(sender)), fetch_after_);

  std::sort(request.names.begin(), request.names.end());
  request.names.erase(std::unique(request.names.begin(), request.names.end()), request.names.end());
  if (std::exchange(blocked->second.requested, true)) {
    last_asked_ = next_member(view, last_asked_);
    out.send(last_asked_, share(std::move(request)));
    blocked_.erase(blocked);
  } else {
    out.send(sender, share(std::move(request)));
    out.set_timer_after_send(timer(kBlocked, index(sender)), options_.election_timeout);
  }
}

}  // namespace conclave::atomic
