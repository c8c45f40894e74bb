// How a replica reacts if its own transport becomes slower than the estimate of the deployment says:
//
//   - After a timeout, it sizes its batches and paces its retransmissions by the present rate and loss.
//   - If retries reach it over a reduced link, it tells the clients that link's rate.
//
// It reads only the present state of its transport, which neither a crash nor a partition changes.
//
// The measurements are idealised. A replica reads the rate that a `bandwidth` fault leaves exactly and at once, and the
// share of its recent segments that were lost. Permanent faults and link profiles never count as a slower transport.
// The replica returns to `batch_bytes` when the transport is healthy again.
#pragma once

#include <optional>

#include "core/component.hpp"
#include "core/protocol.hpp"
#include "protocols/consensus/detail/batch_sizer.hpp"
#include "protocols/consensus/detail/hint_schedule.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

inline constexpr const char* kAdaptBatchesMeaning =
    "after a timeout, keep batches below `batch_bytes` while the replica's own link is slower or loses more TCP "
    "segments than usual. By default true, unless `batch_bytes` is set";

class TransportAdaptation {
 public:
  /// The first two arguments are the replica's options. Without `batch_bytes`, batches have no limit at any time.
  TransportAdaptation(std::optional<ByteCount> batch_bytes, std::optional<bool> adapt_batches, Duration leader_timeout,
                      const Deployment& deployment);

  /// Call it at the end of every step. A vote without effects leaves no trace, so votes can still be batched.
  void record(const View& view, const Input& input, RetransmitPacing& pacing, Outbox& out);
  /// The budget of the next batch.
  ByteBudget batch_budget() const { return ByteBudget(adapts_ ? sizer_.bytes() : sizer_.usual_bytes()); }

 private:
  void follow_transport(const View& view, RetransmitPacing& pacing, Outbox& out);
  void on_request(const View& view, AgentId client, std::uint64_t number, Outbox& out);

  bool adapts_;
  BatchSizer sizer_;
  HintSchedule hints_;
};

}  // namespace conclave
