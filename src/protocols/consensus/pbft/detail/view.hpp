// The view of a PBFT replica: its number, its primary, and whether the replica takes part in it yet.
#pragma once

#include <cstdint>

#include "core/assert.hpp"
#include "core/ids.hpp"
#include "protocols/consensus/pbft/certificates.hpp"

namespace conclave {

/// Guarantees that the primary is that of the view, and that the replica is never again active in a view that it has
/// left. Its VIEW-CHANGE therefore stays a complete account of its votes.
class PbftView {
 public:
  /// The replica is active in view 0.
  explicit PbftView(const PbftGroup& group) : primary_(group.primary(0)), group_(group) {}

  std::uint64_t number() const { return number_; }
  AgentId primary() const { return primary_; }
  /// False from the VIEW-CHANGE for this view until its NEW-VIEW.
  bool active() const { return active_; }
  bool is_active_in(std::uint64_t number) const { return active_ && number == number_; }
  /// True if the replica may still enter that view. Its messages are held until then.
  bool is_ahead(std::uint64_t number) const { return number > number_ || (number == number_ && !active_); }

  /// Gives up on all views before `next`, and waits for its NEW-VIEW.
  void await(std::uint64_t next) {
    // More than f Byzantine replicas can lead the others to the highest number, whose successor is 0.
    CONCLAVE_ASSERT(next > number_ || next == number_ + 1);
    set(next, false);
  }
  /// Becomes active in the view of a valid NEW-VIEW.
  void enter(std::uint64_t number) {
    CONCLAVE_ASSERT(is_ahead(number));
    set(number, true);
  }
  /// Takes a record from the disk. It asserts nothing, because Byzantine twins share a disk and mix their records.
  void restore(std::uint64_t number, bool active) { set(number, active); }

 private:
  void set(std::uint64_t number, bool active) {
    number_ = number;
    primary_ = group_.primary(number);
    active_ = active;
  }

  std::uint64_t number_ = 0;
  AgentId primary_;
  bool active_ = true;
  PbftGroup group_;
};

}  // namespace conclave
