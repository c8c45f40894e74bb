#include "protocols/consensus/detail/batch_sizer.hpp"

#include <algorithm>
#include <optional>

#include "core/assert.hpp"
#include "protocols/consensus/client_load.hpp"

namespace conclave {

BatchSizer::BatchSizer(const Rules& rules)
    : rules_(std::make_shared<const Rules>(rules)), bytes_(rules.usual_bytes), reported_bytes_(bytes_) {}

bool BatchSizer::observe(TransportReading reading, bool has_timed_out) {
  follows_transport_ = (follows_transport_ || has_timed_out) && !reading.is_healthy();
  bytes_ = follows_transport_ ? suitable_bytes(reading) : usual_bytes();
  CONCLAVE_ASSERT(bytes_ > 0 && bytes_ <= usual_bytes());

  const std::uint64_t smaller = std::min(bytes_, reported_bytes_), larger = std::max(bytes_, reported_bytes_);
  if (smaller == larger || (larger < usual_bytes() && smaller > larger / 2)) return false;
  reported_bytes_ = bytes_;
  return true;
}

/// The formulas are those that derive `batch_bytes` for permanent faults.
std::uint64_t BatchSizer::suitable_bytes(TransportReading reading) const {
  PathEstimate peers = rules_->peers;
  const double loss = std::min(peers.segment_loss.lasting + reading.excess_loss, 1.0);
  const std::uint64_t carried = std::min(usual_bytes(), bytes_despite_loss(peers, loss, rules_->time));

  std::optional<BulkEstimate> bulk;
  if (rules_->bulk) bulk = *rules_->bulk;
  peers.bandwidth = reading.reduced_rate;
  if (bulk) bulk->direct.bandwidth = reading.reduced_rate;
  std::optional<ByteCount> limited;
  derive_batch_bytes(limited, peers, rules_->time, bulk);
  return std::max<std::uint64_t>(limited ? std::min(carried, limited->bytes) : carried, 1);
}

}  // namespace conclave
