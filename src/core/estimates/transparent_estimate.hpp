// The base of an estimate that changes some facts of a complete one, whose layers may relay or hold messages.
#pragma once

#include <optional>

#include "core/estimates/forwarding_estimate.hpp"
#include "core/estimates/relay_estimate.hpp"

namespace conclave {

class TransparentEstimate : public ForwardingEstimate {
 public:
  /// Borrows `whole`. The estimates without its relays and holds are not changed.
  explicit TransparentEstimate(const NetworkEstimate& whole) : ForwardingEstimate(whole), whole_(whole) {}

  const NetworkEstimate& direct() const override { return &whole_.direct() == &whole_ ? *this : whole_.direct(); }
  const NetworkEstimate& unheld() const override { return &whole_.unheld() == &whole_ ? *this : whole_.unheld(); }
  std::optional<BulkEstimate> bulk(const Group& group) const override { return whole_.bulk(group); }

 private:
  const NetworkEstimate& whole_;
};

}  // namespace conclave
