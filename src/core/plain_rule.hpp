// An optional interface for simple link rules, which describes the effect of judge() as data. The engine can then apply
// the rule to many copies of all-to-all traffic at a time. Other rules are evaluated with judge().
//
// Rules are stateless so that they work on 10^8 links, and a broadcast remains one object. The windowed executor judges
// each copy once, in the window in which it would arrive without them, and passes a whole CopyBatch to one virtual
// call. Duplicates are determined at send time, and stored as unicasts. A copy's departure time follows from the
// broadcast and the receiver's rank. It is computed only while a rule begins or ends, or if a rule reads it.
//
// Each copy that is delayed beyond its window needs an entry, and a broadcast stays in memory until its last copy has
// arrived. Storing nothing, and judging a copy in every window in which it could arrive, costs about 12% of a decision
// among 10,000 replicas and needs a bound on each rule's delay.
//
// A bandwidth limit creates a queue, so it is no rule but a property of the access link.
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
