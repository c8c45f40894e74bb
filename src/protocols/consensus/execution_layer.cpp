// The executor of a replica with `execution`. It reads only events and roles, so it serves every protocol.
//
// A protocol executes a decided request and answers it in one step. This layer makes a block of the Executed events of
// each slot, and holds each reply back until all earlier blocks have taken their time. The events keep their place, so
// the safety checkers see no difference. A slot counts as executed only with its BlockExecuted.
//
// After a restart from disk, the protocol executes its log again. The requests up to the store's applied position cost
// nothing then, and those of one step make a single block.
//
// A step that leaves more than `lag` blocks unfinished lasts until only `lag` are. Results leave only when the layer's
// timer fires, which overtakes the inbox. So a crash during that wait finds the blocks still unfinished.
//
// The messages, events and writes of a step that `lag` prolongs appear at its end, and other inputs wait for it.

#include <algorithm>
#include <memory>
#include <optional>

#include "core/disk.hpp"
#include "core/groups/executor_layer.hpp"
#include "core/hosting/applied_position.hpp"
#include "core/hosting/disk_request.hpp"
#include "core/hosting/executor_events.hpp"
#include "core/meaning.hpp"
#include "core/work_events.hpp"
#include "protocols/consensus/block_queue.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

/// The marker of Disk::send_unheld() counts too, because it must stay directly before its message.
bool is_reply_to_client(const Effect& effect) {
  if (const auto* send = std::get_if<Send>(&effect)) return send->body->meaning().role == MessageRole::reply;
  const auto* marker = emitted_as<DiskRequest>(effect);
  return marker && marker->operation == DiskRequest::Operation::send_unheld &&
         marker->record->meaning().role == MessageRole::reply;
}

/// Returns the event that an effect emits, at once or after a sync; null for any other effect.
const Record* event_of_effect(const Effect& effect) {
  const auto* emit = std::get_if<Emit>(&effect);
  const auto* request = emit ? emit->event->as<DiskRequest>() : nullptr;
  if (request) return request->operation == DiskRequest::Operation::emit_held ? request->record.get() : nullptr;
  return emit ? emit->event.get() : nullptr;
}

/// A replica with a workload of its own sends itself no reply.
bool completes_own_work(const Record& event) {
  const auto* unit = event.as<WorkUnitEnded>();
  return event.as<RequestCompleted>() || (unit && !unit->failed);
}

/// Returns null if the replica has no disk.
const AppliedPositionStore* store_in(const View& view) {
  return dynamic_cast<const AppliedPositionStore*>(view.disk);
}

class ExecutionLayer final : public Layer {
 public:
  explicit ExecutionLayer(const ExecutionSection& section) : section_(section) {}

 protected:
  void on_input(const View& view, const Input& input, Outbox& out) override {
    // An outer layer can pass on several inputs in one step, whose end is not known before the last.
    if (queued_ && (queued_->decided || view.now > queued_at_)) schedule_queued();

    if (const AppliedPositionStore* store = std::holds_alternative<Start>(input) ? store_in(view) : nullptr)
      recovered_ = store->applied_position();

    const bool restarts = std::holds_alternative<Restarted>(input);
    if (restarts) blocks_.begin_again();
    const bool has_timer = !restarts && !blocks_.empty();

    has_new_block_ = false;
    forward(view, input, out);
    if (has_new_block_ || (restarts && !blocks_.empty())) queue_new_blocks(view, has_timer, out);
  }

  void on_effect(const View&, const Effect& wanted, Outbox& out) override {
    const Record* event = event_of_effect(wanted);
    if (const auto* executed = event ? event->as<Executed>() : nullptr)
      add_request(executed->sequence, executed->transactions.value_or(1));

    if (!blocks_.empty() && is_reply_to_client(wanted)) {
      blocks_.hold_reply(wanted);
    } else if (!blocks_.empty() && event && completes_own_work(*event)) {
      blocks_.hold_completion(wanted);
    } else {
      out.put(wanted);
    }
  }

  void on_timer(const View& view, TimerKey, Outbox& out) override {
    if (queued_) schedule_queued();
    if (blocks_.empty()) return;

    // The first block ends even if a behaviour has shortened the timer, which it would otherwise do again and again.
    release_first(view, out);
    while (!blocks_.empty() && blocks_.first().end <= view.now) release_first(view, out);
    if (!blocks_.empty()) out.set_timer(timer(kExecutorTimer), blocks_.first().end - view.now);
  }

 private:
  /// A slot whose requests come in several steps makes several blocks, and only the first costs `per_block`.
  void add_request(std::uint64_t slot, std::uint64_t transactions) {
    const bool is_same_slot = last_.requests > 0 && last_.slot == slot;
    last_ = {.slot = slot, .requests = is_same_slot ? last_.requests + 1 : 1};
    const bool is_replayed = last_ <= recovered_;
    const Duration cost = is_replayed ? Duration::zero() : section_.cost(is_same_slot ? 0 : 1, transactions);

    if (has_new_block_ && (is_same_slot || is_replayed)) {
      blocks_.enlarge_last(last_, cost);
    } else if (is_replayed || cost > Duration::zero()) {
      blocks_.add(last_, cost);
      has_new_block_ = true;
    }
  }

  void queue_new_blocks(const View& view, bool has_timer, Outbox& out) {
    BlocksQueued queued{.sequence = blocks_.last().through.slot, .unfinished = blocks_.size()};
    const BlockQueue::Wait for_all = blocks_.wait_for_lag(0).value_or(BlockQueue::Wait());
    queued.free_at = for_all.ready_at;
    queued.cost = for_all.then;

    if (const auto wait = section_.lag ? blocks_.wait_for_lag(*section_.lag) : std::nullopt) {
      queued.unfinished = section_.lag.value_or(0);
      queued.ready_at = wait->ready_at;
      queued.then = wait->then;

      // The timer of an earlier step expires during the wait. It is kept, so that `waits` follows the executor's queue.
      if (!has_timer || queued_) out.set_timer(timer(kExecutorTimer), Duration::zero());
    } else if (!has_timer) {
      out.set_timer(timer(kExecutorTimer), blocks_.first().cost);
    }

    queued_ = share(std::move(queued));
    queued_at_ = view.now;
    out.put(Emit{queued_});
  }

  /// The engine has not seen the event if a behaviour has dropped it.
  void schedule_queued() {
    blocks_.schedule(queued_->decided.value_or(queued_at_));
    queued_.reset();
  }

  void release_first(const View& view, Outbox& out) {
    const BlockQueue::Block block = blocks_.take_first();
    if (const AppliedPositionStore* store = store_in(view)) store->record_applied(block.through);

    const auto is_message = [](const Effect& effect) { return std::holds_alternative<Send>(effect); };
    const auto messages = static_cast<std::uint64_t>(std::ranges::count_if(block.replies, is_message));
    out.emit(BlockExecuted{.sequence = block.through.slot,
                           .waited = block.end - block.cost - block.decided,
                           .took = block.cost,
                           .ended = std::min(block.end, view.now),
                           .released = messages + block.completions.size(),
                           .unfinished = blocks_.size()});

    for (const Effect& reply : block.replies) out.put(reply);
    for (const Effect& completion : block.completions) out.put(completion);
  }

  const ExecutionSection section_;
  BlockQueue blocks_;
  AppliedPosition last_;                        ///< The position of the protocol's latest request.
  AppliedPosition recovered_;                   ///< The store's position when this incarnation started.
  bool has_new_block_ = false;                  ///< The present input has added the last block.
  std::shared_ptr<const BlocksQueued> queued_;  ///< It is null unless there are blocks to schedule.
  Time queued_at_{};
};

const bool registered = declare_executor_layer([](const ExecutionSection& section) -> std::unique_ptr<Layer> {
  return std::make_unique<ExecutionLayer>(section);
});

}  // namespace
}  // namespace conclave
