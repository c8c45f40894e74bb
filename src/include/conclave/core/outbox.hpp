// What a step wants done: a list of effects, in order. Effects are data: the driver executes them, a layer may rewrite
// them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <variant>
#include <vector>

#include "core/ids.hpp"
#include "core/random.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

/// Receivers of one message: one agent (the sender itself if it likes), or a range or a list, of which the sender is
/// left out.
class Recipients {
 public:
  static Recipients one(AgentId to) { return Recipients({to, 1}, nullptr, true); }
  static Recipients range(AgentRange agents) { return Recipients(agents, nullptr, false); }
  /// Requires ascending order without repetition.
  static Recipients list(std::vector<AgentId> agents) {
    return Recipients({}, std::make_shared<const std::vector<AgentId>>(std::move(agents)), false);
  }

  bool is_one() const { return one_; }
  /// The single receiver. Requires is_one().
  AgentId only() const { return range_.first; }

  /// Calls visit(receiver, rank) for each receiver of a message from `sender`, in ascending order; ranks count from 0.
  template <class Visit>
  void each(AgentId sender, Visit&& visit) const {
    if (is_one()) return visit(range_.first, 0u);
    std::uint32_t rank = 0;
    if (list_) {
      for (const AgentId to : *list_)
        if (to != sender) visit(to, rank++);
    } else {
      for (const AgentId to : range_)
        if (to != sender) visit(to, rank++);
    }
  }
  /// How many receivers a message from `sender` has.
  std::uint32_t count(AgentId sender) const {
    if (is_one()) return 1;
    if (!list_) return range_.count - (range_.contains(sender) ? 1 : 0);
    std::uint32_t total = 0;
    for (const AgentId to : *list_) total += to != sender;
    return total;
  }
  /// The list, or nullptr when the receivers are a range.
  const std::shared_ptr<const std::vector<AgentId>>& as_list() const { return list_; }
  AgentRange as_range() const { return range_; }
  /// Of the receivers' names: equal for equal lists.
  std::uint64_t hash() const {
    std::uint64_t hash = mix(static_cast<std::uint64_t>(index(range_.first)) << 32 | range_.count);
    if (list_)
      for (const AgentId to : *list_) hash = mix(hash + index(to));
    return hash;
  }

 private:
  Recipients(AgentRange range, std::shared_ptr<const std::vector<AgentId>> list, bool one)
      : range_(range), list_(std::move(list)), one_(one) {}
  AgentRange range_;
  std::shared_ptr<const std::vector<AgentId>> list_;
  bool one_;
};

/// One message to one or many: one effect and one body however many receive it.
struct Send {
  Recipients to;
  RecordPtr body;
};
struct SetTimer {
  TimerKey key;
  Duration after;
  /// If set, the timer also waits this long after the agent's link has sent the messages of this and earlier steps.
  /// A layer that rebuilds a SetTimer from its key and duration loses this wait, so it must copy the whole effect.
  std::optional<Duration> after_sent{};
};
struct CancelTimer {
  TimerKey key;
};
/// Work on the agent's host, shared with the other agents there. Ends in a WorkFinished input.
struct Compute {
  WorkKey key;
  std::uint64_t flops;
};
/// Bulk data that shares links with messages. The body arrives as a Message when the last byte has; the sender gets
/// WorkFinished.
struct Transfer {
  WorkKey key;
  AgentId to;
  std::uint64_t bytes;
  RecordPtr body;
};
/// Something that checkers, metrics and the trace should know: a proposal, a decision, an accusation.
struct Emit {
  RecordPtr event;
};

using Effect = std::variant<Send, SetTimer, CancelTimer, Compute, Transfer, Emit>;

/// The record of an Emit, if it is of this kind.
template <class Kind>
const Kind* emitted_as(const Effect& effect) {
  const auto* emit = std::get_if<Emit>(&effect);
  return emit ? emit->event->as<Kind>() : nullptr;
}

/// Effects that one step may have: far above any honest protocol, so that a runaway one is stopped with a message.
inline constexpr std::size_t kEffectsPerStepMax = 1u << 22;

class Outbox {
 public:
  void send(AgentId to, RecordPtr body);
  /// To every agent of the range but the sender.
  void broadcast(AgentRange to, RecordPtr body);
  /// To every agent of the list but the sender. Requires ascending order without repetition.
  void multicast(std::vector<AgentId> to, RecordPtr body);
  /// Replaces a pending timer of the same key.
  void set_timer(TimerKey key, Duration after);
  /// For retransmission timers: `after` counts from when the messages of this step, and all earlier ones, have left the
  /// agent's link. A wait of up to `after` / 8 is ignored, so on an idle link this is the same as set_timer().
  void set_timer_after_send(TimerKey key, Duration after);
  /// Does nothing if no such timer is pending.
  void cancel_timer(TimerKey key);
  void compute(WorkKey key, std::uint64_t flops);
  void transfer(WorkKey key, AgentId to, std::uint64_t bytes, RecordPtr body);
  /// Stops the computations and transfers with this key. Each still ends in one WorkFinished, which is not `completed`
  /// unless the work had already ended.
  void cancel_work(WorkKey key);
  template <class Kind>
  void emit(Kind event) {
    emit_record(share(std::move(event)));
  }

  /// The step takes this much longer, beyond what handling and cryptography cost: its effects come later by it.
  void spend(Duration extra) { spent_ += extra; }
  Duration spent() const { return spent_; }

  void put(const Effect& effect);
  void put(Effect&& effect);
  void clear();
  bool empty() const { return effects_.empty(); }
  const std::vector<Effect>& effects() const { return effects_; }

 private:
  void emit_record(RecordPtr event);
  /// Has an effect made where it stays.
  template <class Make>
  void add(const Make& make);

  std::vector<Effect> effects_;
  Duration spent_{};
};

}  // namespace conclave
