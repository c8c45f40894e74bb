#include "core/faults/change_watch.hpp"

#include <algorithm>
#include <iterator>

#include "core/assert.hpp"
#include "core/faults/fault_events.hpp"
#include "core/faults/same_messages.hpp"

namespace conclave {

namespace {

thread_local std::uint64_t unseen_changes = 0;

bool comes_from_outside(const Input& input) {
  return std::holds_alternative<Message>(input) || std::holds_alternative<Request>(input);
}

bool is_timer_effect(const Effect& effect) {
  return std::holds_alternative<SetTimer>(effect) || std::holds_alternative<CancelTimer>(effect);
}

bool is_same_input(const Input& one, const Input& other) {
  if (one.index() != other.index()) return false;

  return std::visit(Overload{[&](const Message& message) {
                               const auto& second = std::get<Message>(other);
                               return message.from == second.from && same_content(*message.body, *second.body);
                             },
                             [&](const Request& request) {
                               const auto& second = std::get<Request>(other);
                               return request.number == second.number && request.subject == second.subject &&
                                      request.payload_bytes == second.payload_bytes;
                             },
                             [&](const TimerFired& fired) { return fired.key == std::get<TimerFired>(other).key; },
                             [&](const WorkFinished& work) {
                               const auto& second = std::get<WorkFinished>(other);
                               return work.key == second.key && work.completed == second.completed;
                             },
                             [](const auto&) { return true; }},
                    one);
}

/// Requires effects of the same type, which are neither messages nor a SetTimer.
bool is_same_plain_effect(const Effect& one, const Effect& other) {
  if (const auto* emit = std::get_if<Emit>(&one)) return same_content(*emit->event, *std::get<Emit>(other).event);
  if (const auto* cancel = std::get_if<CancelTimer>(&one)) return cancel->key == std::get<CancelTimer>(other).key;

  const auto& compute = std::get<Compute>(one);
  return compute.key == std::get<Compute>(other).key && compute.flops == std::get<Compute>(other).flops;
}

}  // namespace

void note_unseen_change() {
  unseen_changes++;
}

void ChangeWatch::begin_step(const View& view, const Input& input, const Protocol& first, std::uint32_t depth) {
  if (view.now != instant_) close_instant();
  instant_ = view.now;

  view_ = &view;
  input_ = &input;
  depth_ = depth;
  unseen_changes_before_ = unseen_changes;
  has_other_input_ = false;
  other_effects_.clear();
  wanted_spent_ = {};

  const auto* fired = std::get_if<TimerFired>(&input);
  is_early_step_ = fired && early_timers_.erase(fired->key) > 0;

  find_or_add(first);
  for (Instance& instance : instances_) instance.inputs_given = 0;
}

/// An instance that joins after the first step has missed inputs.
ChangeWatch::Instance& ChangeWatch::find_or_add(const Protocol& protocol) {
  const auto known = std::ranges::find(instances_, &protocol, &Instance::protocol);
  return known != instances_.end() ? *known : instances_.emplace_back(Instance{&protocol, is_first_step_});
}

/// Messages that are still missing or in excess when the time advances have changed for good.
void ChangeWatch::close_instant() {
  if (instances_.empty()) return;

  for (Instance& instance : instances_) {
    if (!instance.wanted.empty() || !instance.left.empty()) instance.is_undisturbed = false;
    instance.wanted.clear();
    instance.left.clear();
  }
  if (std::ranges::none_of(instances_, &Instance::is_undisturbed)) result_.confirm(instant_);
}

void ChangeWatch::note_inner_step(const Protocol& instance, const View& view, const Input& input,
                                  const Outbox& wanted) {
  CONCLAVE_ASSERT(input_ != nullptr);
  Instance& stepped = find_or_add(instance);

  // Through another view, a behaviour can change what no input or effect shows.
  if (&stepped == &instances_.front() && &view != view_) stepped.is_undisturbed = false;

  if (is_same_input(input, *input_)) {
    stepped.inputs_given++;
  } else if (comes_from_outside(input)) {
    stepped.is_undisturbed = false;
  } else {
    has_other_input_ = true;
  }

  wanted_spent_ += wanted.spent();
  for (const Effect& effect : wanted.effects()) {
    if (is_message_effect(effect)) {
      if (stepped.is_undisturbed) stepped.wanted.push_back(effect);
    } else if (!emitted_as<FaultInjected>(effect)) {
      other_effects_.push_back(effect);
    }
  }
}

void ChangeWatch::end_step(std::span<const Effect> done, Duration spent) {
  CONCLAVE_ASSERT(input_ != nullptr);

  if (unseen_changes != unseen_changes_before_) result_.confirm(instant_);
  if (instances_.size() == 1 && (has_other_input_ || !keeps_other_effects(done, spent))) result_.confirm(instant_);

  bool is_balanced = false;
  for (Instance& instance : instances_) {
    if (is_owed_input(*input_) && instance.inputs_given != 1) instance.is_undisturbed = false;
    if (!instance.is_undisturbed) continue;

    std::ranges::copy_if(done, std::back_inserter(instance.left), is_message_effect);
    if (!same_messages(view_->self, instance.wanted, instance.left)) continue;
    instance.wanted.clear();
    instance.left.clear();
    is_balanced = true;
  }

  if (std::ranges::none_of(instances_, &Instance::is_undisturbed)) result_.confirm(instant_);
  if (is_balanced) {
    result_.acquit();
  } else {
    result_.suspect(instant_);
  }

  view_ = nullptr;
  input_ = nullptr;
  is_first_step_ = false;
}

/// True if an undisturbed instance gets this input.
bool ChangeWatch::is_owed_input(const Input& input) const {
  if (instances_.size() > 1) return comes_from_outside(input);
  if (const auto* fired = std::get_if<TimerFired>(&input)) return fired->key.layer != depth_;
  const auto* work = std::get_if<WorkFinished>(&input);
  return !work || work->key.layer != depth_;
}

/// A report, or a timer of the behaviour, changes nothing by itself.
bool ChangeWatch::is_own_effect(const Effect& effect) const {
  if (const auto* timer = std::get_if<SetTimer>(&effect)) return timer->key.layer == depth_;
  if (const auto* cancel = std::get_if<CancelTimer>(&effect)) return cancel->key.layer == depth_;
  return emitted_as<FaultInjected>(effect) != nullptr;
}

/// Compares the timers, computations and events of the only instance, and the time of its step.
bool ChangeWatch::keeps_other_effects(std::span<const Effect> done, Duration spent) {
  if (spent != wanted_spent_) return false;
  if (is_early_step_ && !(instances_.front().wanted.empty() && std::ranges::all_of(other_effects_, is_timer_effect)))
    return false;

  auto wanted = other_effects_.begin();
  for (const Effect& effect : done) {
    if (is_message_effect(effect) || is_own_effect(effect)) continue;
    if (wanted == other_effects_.end() || wanted->index() != effect.index()) return false;

    if (const auto* cancel = std::get_if<CancelTimer>(&effect)) early_timers_.erase(cancel->key);
    const auto* timer = std::get_if<SetTimer>(&effect);
    const bool is_kept =
        timer ? keeps_timer(std::get<SetTimer>(*wanted), *timer) : is_same_plain_effect(*wanted, effect);
    if (!is_kept) return false;
    ++wanted;
  }
  return wanted == other_effects_.end();
}

/// Nothing shows what the protocol would have done at the expiry that a longer timer misses, so that is a change.
bool ChangeWatch::keeps_timer(const SetTimer& wanted, const SetTimer& done) {
  if (wanted.key != done.key || done.after > wanted.after || done.after_sent > wanted.after_sent) return false;

  if (is_early_step_ || done.after < wanted.after || done.after_sent < wanted.after_sent) {
    early_timers_.insert(done.key);
  } else {
    early_timers_.erase(done.key);
  }
  return true;
}

}  // namespace conclave
