// The base of behaviours that run two instances of an agent with one identity and one key. Each instance is honest, but
// they receive different messages and reach different receivers, so together they equivocate.
//
// Both instances get the start, restarts, the workload's requests and the agent's messages to itself. A bit in the keys
// of timers and work tells which instance owns them (kSecondTwin in ids.hpp).
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "core/behaviour.hpp"
#include "core/faults/fault_events.hpp"
#include "core/hosting/work_control.hpp"

namespace conclave {

class TwoInstances : public Behaviour {
 protected:
  using Behaviour::Behaviour;

  enum class Instance { first, second };

  /// Whether the instance receives this message from another agent. Called for the first instance, then for the second.
  virtual bool hears(const View& view, Instance instance, const Message& message) = 0;
  /// Whether the instance's message is sent to `to`. Called once for each other receiver, in ascending order.
  virtual bool speaks(const View& view, Instance instance, AgentId to, const Record& message) = 0;

  void on_input(const View& view, const Input& input, Outbox& out) override {
    start_second(view, out);

    if (const auto* message = std::get_if<Message>(&input)) {
      if (message->from == view.self || hears(view, Instance::first, *message)) give_first(view, input, out);
      if (message->from == view.self || hears(view, Instance::second, *message)) give_second(view, input, out);
    } else if (const auto* fired = std::get_if<TimerFired>(&input)) {
      if (of_second(fired->key) && !has_gate()) {
        give_second(view, TimerFired{first_key(fired->key)}, out);
      } else {
        give_first(view, input, out);
      }
    } else if (const auto* work = std::get_if<WorkFinished>(&input)) {
      if (of_second(work->key)) {
        give_second(view, WorkFinished{first_key(work->key), work->completed}, out);
      } else {
        give_first(view, input, out);
      }
    } else {
      give_first(view, input, out);
      give_second(view, input, out);
    }
  }

  void on_effect(const View& view, const Effect& wanted, Outbox& out) override {
    // An agent that may yet remain honest shows nothing of its second instance.
    const bool is_timer = std::holds_alternative<SetTimer>(wanted) || std::holds_alternative<CancelTimer>(wanted);
    if (!has_reported_ && stepping_ == Instance::second && !is_timer) return;

    if (const auto* control = emitted_as<WorkControl>(wanted)) {
      WorkControl own = *control;
      own.twins = stepping_ == Instance::first ? WorkControl::kFirst : WorkControl::kSecond;
      return out.emit(std::move(own));
    }

    std::visit(Overload{[&](const Send& send) { speak(view, wanted, send, out); },
                        [&](const Transfer& transfer) {
                          if (transfer.to == view.self || speaks(view, stepping_, transfer.to, *transfer.body))
                            out.transfer(own_key(transfer.key), transfer.to, transfer.bytes, transfer.body);
                        },
                        [&](const SetTimer& timer) {
                          out.put(SetTimer{own_timer(timer.key), timer.after, timer.after_sent});
                        },
                        [&](const CancelTimer& timer) { cancel(timer.key, out); },
                        [&](const Compute& compute) { out.compute(own_key(compute.key), compute.flops); },
                        [&](const Emit&) { out.put(wanted); }},
               wanted);
  }

  void on_timer(const View& view, TimerKey key, Outbox& out) override {
    const auto numbered = numbered_timers_.find(key.id);
    if (key.name != kNumberedTimer || numbered == numbered_timers_.end()) return;

    const auto [instance, inner] = numbered->second;
    numbered_timers_.erase(numbered);
    if (instance == Instance::first) return give_first(view, TimerFired{inner}, out);
    give_second(view, TimerFired{inner}, out);
  }

  /// Creates the second instance, unless it exists. The report makes the agent Byzantine, so a fault for whoever will
  /// lead waits with it until that is known.
  void start_second(const View& view, Outbox& out) {
    if (!second_) second_ = another_inner();
    if (has_reported_ || (has_gate() && view.now < window().from)) return;

    has_reported_ = true;
    inject(out, std::string(kTwinStarted));
  }

  /// The instance whose effects on_effect() is getting.
  Instance stepping() const { return stepping_; }
  /// give_second() may be called only if this is true.
  bool has_started() const { return second_ != nullptr; }

  void give_first(const View& view, const Input& input, Outbox& out) {
    stepping_ = Instance::first;
    forward(view, input, out);
  }
  void give_second(const View& view, const Input& input, Outbox& out) {
    stepping_ = Instance::second;
    View without_disk = view;  // A disk outside this layer belongs to the first instance.
    without_disk.disk = nullptr;
    forward(*second_, without_disk, input, out);
  }

 private:
  void speak(const View& view, const Effect& wanted, const Send& send, Outbox& out) {
    std::vector<AgentId> heard;
    each_receiver(view, wanted, [&](AgentId to) {
      if (to == view.self || speaks(view, stepping_, to, *send.body)) heard.push_back(to);
    });
    if (heard.size() == send.to.count(view.self)) return out.put(wanted);
    if (!heard.empty()) out.multicast(std::move(heard), send.body);
  }

  template <class Key>
  static bool of_second(const Key& key) {
    return (key.layer & kSecondTwin) != 0;
  }
  template <class Key>
  static Key first_key(Key key) {
    key.layer &= ~kSecondTwin;
    return key;
  }
  template <class Key>
  Key own_key(Key key) const {
    if (stepping_ == Instance::second) key.layer |= kSecondTwin;
    return key;
  }

  /// True if the bit cannot mark the timer, which then becomes this layer's own. Another such behaviour inside this one
  /// may have used the bit, and a gate would hand a marked timer to the first instance.
  bool needs_number(TimerKey key) const { return has_gate() ? stepping_ == Instance::second : of_second(key); }

  TimerKey own_timer(TimerKey key) {
    if (!needs_number(key)) return own_key(key);

    auto numbered = find_numbered(key);
    if (numbered == numbered_timers_.end())
      numbered = numbered_timers_.try_emplace(numbered_count_++, stepping_, key).first;
    return timer(kNumberedTimer, numbered->first);
  }
  void cancel(TimerKey key, Outbox& out) {
    out.cancel_timer(own_timer(key));
    if (needs_number(key)) numbered_timers_.erase(find_numbered(key));
  }

  using NumberedTimers = std::map<std::uint64_t, std::pair<Instance, TimerKey>>;
  static constexpr std::uint32_t kNumberedTimer = UINT32_MAX;
  NumberedTimers::iterator find_numbered(TimerKey key) {
    return std::ranges::find(numbered_timers_, std::pair(stepping_, key), &NumberedTimers::value_type::second);
  }

  NumberedTimers numbered_timers_;  ///< The instance and its key for each pending timer of this layer, by its id.
  std::uint64_t numbered_count_ = 0;
  bool has_reported_ = false;
  std::unique_ptr<Protocol> second_;
  Instance stepping_ = Instance::first;
};

}  // namespace conclave
