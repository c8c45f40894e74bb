// The primary's batching: which requests it has proposed in this view, and when the next batch is due.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <vector>

#include "protocols/consensus/batch.hpp"
#include "protocols/consensus/pbft/timers.hpp"
#include "protocols/consensus/service.hpp"

namespace conclave {

class PbftProposer {
 public:
  struct Rules {
    std::uint32_t batch;
    std::uint32_t pipeline;
    Duration batch_delay;
    ByteBudget batch_bytes;
  };
  explicit PbftProposer(const Rules& rules) : rules_(rules) {}

  /// True if the link, the pipeline and the high watermark allow another proposal.
  bool has_room(std::uint64_t executed, std::uint64_t high) const {
    return !link_busy_ && proposed_ < executed + rules_.pipeline && proposed_ < high;
  }
  /// True if a batch is full or has waited long enough. Otherwise starts its wait, if it has any request.
  bool batch_ready(const Service& service, Outbox& out) {
    const std::size_t waiting = service.waiting_since(cursor_, rules_.batch);
    if (waiting == 0) return false;
    if (waiting >= rules_.batch || rules_.batch_delay <= Duration::zero() || batch_due_) return true;
    if (!batch_timer_) out.set_timer({kPbftBatchTimer}, rules_.batch_delay);
    batch_timer_ = true;
    return false;
  }
  /// The requests of the next batch; none if all that wait are proposed already.
  std::vector<ClientRequestPtr> take_batch(const Service& service, Outbox& out) {
    end_batch_delay(out);
    return service.take(rules_.batch, under_way_, cursor_, rules_.batch_bytes);
  }
  /// Replaces the limit on the bytes of later batches.
  void set_budget(ByteBudget budget) { rules_.batch_bytes = budget; }
  std::uint64_t next_slot() { return ++proposed_; }
  void end_batch_delay(Outbox& out) {
    if (batch_timer_) out.cancel_timer({kPbftBatchTimer});
    batch_timer_ = batch_due_ = false;
  }
  /// There is no room until the messages so far have left the link.
  void wait_for_link(Outbox& out) {
    link_busy_ = true;
    out.set_timer_after_send({kPbftLinkTimer}, Duration::zero());
  }

  /// The view begins with proposals up to this slot.
  void enter_view(std::uint64_t last_slot) {
    cursor_ = 0;
    under_way_.clear();
    proposed_ = last_slot;
  }
  /// Later proposals get higher slots than this one.
  void skip_to(std::uint64_t slot) { proposed_ = std::max(proposed_, slot); }
  /// These requests have a slot in this view, and are not proposed again.
  void note_under_way(const Batch& batch) {
    for (const ClientRequestPtr& request : batch.requests) under_way_.emplace(request->client, request->number);
  }

  void on_link_timer() { link_busy_ = false; }
  void on_batch_timer() {
    batch_timer_ = false;
    batch_due_ = true;
  }
  void on_restart() { batch_timer_ = link_busy_ = false; }

 private:
  Rules rules_;
  /// The last slot that has a proposal.
  std::uint64_t proposed_ = 0;
  /// The waiting requests with a lower arrival number than this have been proposed.
  std::uint64_t cursor_ = 0;
  std::set<RequestName> under_way_;
  /// True while the batch timer runs, during which the next batch may still grow.
  bool batch_timer_ = false;
  /// True if the batch timer has expired, so that the next batch need not be full.
  bool batch_due_ = false;
  bool link_busy_ = false;
};

}  // namespace conclave
