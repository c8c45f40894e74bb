// An optional interface for simple link rules, which describes the effect of judge() as data. The engine can then apply
// the rule to many copies of all-to-all traffic at a time. Other rules are evaluated with judge().
#pragma once

#include <optional>

#include "core/event.hpp"
#include "core/time.hpp"

namespace conclave {

/// The effect on each copy that the rule applies to.
struct PlainFate {
  std::optional<DropReason> lost{};
  Duration delay_most{};  ///< the delay is draw_below(word 1 of the copy's random stream, delay_most)
};

class PlainRule {
 public:
  /// Returns an effect that is equivalent to judge(), or nothing if judge() must be called.
  virtual std::optional<PlainFate> plainly() const = 0;

 protected:
  PlainRule() = default;
  ~PlainRule() = default;
  PlainRule(const PlainRule&) = default;
  PlainRule& operator=(const PlainRule&) = default;
};

}  // namespace conclave
