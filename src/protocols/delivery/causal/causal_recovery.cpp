// How `causal` stops waiting for messages that will never come.
//
// A sender declares each message that it gives up, with CausalGone. An agent that restarts without state announces that
// to all others, and recovers in one round trip:
//
//   - The others stop waiting for the messages of its previous incarnation (`life`).
//   - Each sender tells it where the streams to it continue, and when the sender's own incarnation began.

#include <algorithm>
#include <set>
#include <utility>

#include "core/backoff.hpp"
#include "core/clock.hpp"
#include "protocols/delivery/causal/causal_layer.hpp"

namespace conclave {
namespace {

/// How many messages at the front of each queue ask() examines for missing dependencies.
constexpr std::size_t kAskedPerQueue = 16;

}  // namespace

void CausalLayer::begin(const View& view, Outbox& out) {
  epoch_ = static_cast<std::uint64_t>(nanoseconds(true_time(view)));
  knowledge_.meet(view.self, epoch_);
  unicasts_.begin(epoch_);
  if (epoch_ == 0) return;
  for (const AgentRange group : audience_) out.broadcast(group, share(CausalRestarted{.began = epoch_}));
}

void CausalLayer::on_gone(const View& view, const CausalStream& stream, const CausalGone& gone, Outbox& out) {
  if (!CausalCount{gone.to, gone.receivers, sender(stream)}.reaches(view.self))
    return out.emit(refusal(sender(stream), gone, "it is about messages to others"));

  GoneNumbers& ranges = gone_[stream];
  const std::uint64_t expected = knowledge_.had(stream) + 1;
  // A declaration of the next expected number is accepted even if the buffer is full.
  if (gone.first > expected && gone_.size() + ranges.size() > options_.buffer)
    return out.emit(violation("beyond_window", sender(stream), expected, gone.first));

  ranges.add(gone.first, gone.below);
  drain(view, stream, out);
}

/// Skips the stream's next numbers if they were declared lost. It stops at a message that has arrived nevertheless, so
/// that this one is delivered.
void CausalLayer::pass_over(const CausalStream& stream, Outbox& out) {
  const auto gone = gone_.find(stream);
  if (gone == gone_.end()) return;

  const std::uint64_t next = knowledge_.had(stream) + 1;
  std::uint64_t below = gone->second.past(next);
  if (const auto queue = waiting_.find(stream); queue != waiting_.end() && !queue->second.messages.empty())
    below = std::min(below, queue->second.messages.begin()->first);
  if (gone->second.empty()) gone_.erase(gone);

  if (below <= next) return;
  knowledge_.pass(stream, below - 1, counts_unicasts_ || !is_unicast(stream));

  GapSkipped gap;
  gap.from = sender(stream);
  gap.first = next;
  gap.last = below - 1;
  gap.reason = "its sender has given it up";
  out.emit(std::move(gap));
}

void CausalLayer::declare_gone(AgentId to, const CausalStream& stream, std::uint64_t first, std::uint64_t below,
                               Outbox& out) {
  CausalGone gone;
  gone.to = std::get<0>(stream);
  gone.receivers = std::get<1>(stream);
  gone.first = first;
  gone.below = below;
  out.send(to, share(std::move(gone)));
}

/// Starts the timer for postponed declarations. Call it before adding one.
void CausalLayer::declare_later(Outbox& out) {
  if (!has_undeclared()) out.set_timer_after_send(timer(kDeclare), options_.again);
}

void CausalLayer::declare_again(const View& view, Outbox& out) {
  for (const auto& [name, ranges] : std::exchange(undeclared_, {}))
    ranges.each([&, &lane = name](std::uint64_t first, std::uint64_t below) {
      declare_gone(lane.first, lane.second, first, below, out);
    });
  for (const AgentId to : std::exchange(unannounced_, {})) out.send(to, share(CausalRestarted{.began = epoch_}));
  for (const AgentId to : std::exchange(unpermitted_, {})) out.send(to, permit(view));
}

// Notices from the outer layers.

void CausalLayer::on_own(const View& view, const Message& message, Outbox& out) {
  if (const auto* refused = refusal_in(*message.body)) return on_refused(*refused, out);
  if (turns_.hear(*message.body)) return;
  if (const auto* notice = message.body->as<DeliveryNotice>()) return on_notice(view, *notice, out);
  if (const auto* forgotten = message.body->as<DeliveryForgotten>()) return on_forgotten(view, *forgotten, out);
  forward(view, message, out);
}

/// Declares a message lost if the reliable layer has given it up. This is done immediately, because receivers wait for
/// it, unless that layer had no room or the lost message was itself a declaration.
void CausalLayer::on_notice(const View& view, const DeliveryNotice& notice, Outbox& out) {
  const bool lost = notice.state != "delivered";
  const CausalHeader header(*notice.body);
  if (!header) {
    if (!on_control_notice(view, notice, lost, out)) forward(view, Message{view.self, share(notice)}, out);
    return;
  }

  const CausalStream stream = header.stream(view.self, notice.to);
  const std::uint64_t number = header.number(stream);
  if (!counts_unicasts_ && is_unicast(stream)) {
    if (lost) {
      unicasts_.expire(notice.to, overdue_);
    } else {
      unicasts_.confirm(notice.to, number, overdue_);
    }
  }

  if (lost && notice.attempts > 0) declare_gone(notice.to, stream, number, number + 1, out);
  if (lost && notice.attempts == 0) {
    declare_later(out);
    undeclared_[{notice.to, stream}].add(number, number + 1);
  }

  // The reliable layer confirms compact envelopes even if the inner protocol did not ask for it.
  if (lost || turns_.confirmed() || !turns_.carried())
    forward(view, Message{view.self, unwrapped(notice, header.body())}, out);
}

/// Returns false if the notice is not about one of this layer's own messages.
bool CausalLayer::on_control_notice(const View& view, const DeliveryNotice& notice, bool lost, Outbox& out) {
  const Record& body = *notice.body;
  const auto* gone = body.as<CausalGone>();
  if (!gone && !body.as<CausalRestarted>() && !body.as<CausalPermit>())
    return body.as<CausalQuestion>() || body.as<CausalLife>() || body.as<CausalReceipt>() || body.as<CausalRetired>();

  if (!lost) return true;
  declare_later(out);
  if (gone) {
    undeclared_[{notice.to, {gone->to, gone->receivers, view.self}}].add(gone->first, gone->below);
  } else if (body.as<CausalPermit>()) {
    unpermitted_.insert(notice.to);
  } else {
    unannounced_.insert(notice.to);
  }
  return true;
}

/// Tells a receiver that has restarted without state where each stream continues. It would otherwise wait for the
/// stream's first message.
void CausalLayer::on_forgotten(const View& view, const DeliveryForgotten& forgotten, Outbox& out) {
  std::map<CausalStream, std::vector<std::uint64_t>> awaited;
  for (const RecordPtr& body : forgotten.awaited)
    if (const CausalHeader header(*body); header) {
      const CausalStream stream = header.stream(view.self, forgotten.to);
      awaited[stream].push_back(header.number(stream));
    }

  const auto continue_stream = [&](const CausalStream& stream, std::uint64_t last) {
    each_gap(awaited[stream], epoch_ + 1, last,
             [&](std::uint64_t first, std::uint64_t below) { declare_gone(forgotten.to, stream, first, below, out); });
  };
  for (const CausalCount& count : knowledge_.sent())
    if (count.from == view.self && count.reaches(forgotten.to) && (counts_unicasts_ || !is_unicast(count.stream())))
      continue_stream(count.stream(), count.count);

  if (!counts_unicasts_) {
    continue_stream({forgotten.to, 1, view.self}, unicasts_.last(forgotten.to));
    // A retransmitted message may need a permit that the previous incarnation received.
    out.send(forgotten.to, permit(view));
  }

  reminded_.erase(forgotten.to);
  if (const RecordPtr notice = inner_order_.notice(forgotten)) forward(view, Message{view.self, notice}, out);
}

/// A receiver that refuses a declaration may not know where this incarnation's numbers begin. Every other message that
/// would tell it waits behind the refused one.
void CausalLayer::on_refused(const DeclarationRefused& refused, Outbox& out) {
  if (epoch_ == 0 || !refused.innermost().as<CausalGone>() || !reminded_.insert(refused.to).second) return;
  out.send(refused.to, share(CausalRestarted{.began = epoch_}));
}

// Questions about missing messages, which are usually just in flight. The answer replaces a lost announcement of a
// restart, and its acknowledgement ends the backoff of the sender's reliable layer.

void CausalLayer::ask_later(Outbox& out) {
  if (asking_ || waiting_.empty() || !turns_.carried()) return;
  asking_ = true;
  out.set_timer_after_send(timer(kAsk), backed_off(options_.again, asked_++, kPatienceDoubled));
}

void CausalLayer::ask(const View& view, Outbox& out) {
  std::map<AgentId, std::uint64_t> missing;  // one number for each sender
  const auto note = [&](const CausalNeed& need) {
    if (need.number > knowledge_.had(need.stream)) missing.emplace(sender(need.stream), need.number);
  };

  for (const auto& [stream, queue] : waiting_) {
    auto next = queue.messages.begin();
    for (std::size_t i = 0; i < kAskedPerQueue && next != queue.messages.end(); i++, ++next) {
      if (next->second.since + options_.again > view.now) break;
      if (i == 0) note({stream, next->first - 1});
      CausalHeader(*next->second.envelope).each_dependency(stream, view.self, note);
    }
  }

  for (const auto& [from, number] : missing)
    if (index(from) < view.roster.size()) out.send(from, share(CausalQuestion{.number = number}));

  asking_ = false;
  ask_later(out);
}

void CausalLayer::tell_life(AgentId to, Outbox& out) const {
  out.send(to, share(CausalLife{.began = epoch_}));
}

}  // namespace conclave
