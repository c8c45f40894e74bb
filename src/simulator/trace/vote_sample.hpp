// A sample of the votes that are only counted (core/absorber.hpp). They are nearly all events of a large group, and
// none of them has an effect, so no other event has one of them as its cause. A message is in the sample with all its
// copies or with none. The sample depends on nothing but the message, and it contains every sample of a larger share.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>

#include "core/assert.hpp"
#include "core/hash.hpp"
#include "core/ids.hpp"

namespace conclave {

/// A reader of a sample derives from it if it needs only the number of the further votes that a fault has affected.
class OmittedVoteCounter {
 public:
  /// It is called after the run, possibly several times for one position in `faults`.
  virtual void add_omitted_votes(std::size_t fault, std::uint64_t deliveries) = 0;

 protected:
  ~OmittedVoteCounter() = default;
};

class VoteSample {
 public:
  /// The sample has one in `share` messages.
  explicit VoteSample(std::uint64_t share = 1) : share_(share) {
    CONCLAVE_ASSERT(share > 0);
    hash_most_ /= share;
  }

  std::uint64_t share() const { return share_; }
  bool is_complete() const { return share_ == 1; }
  /// `message` is the sender's number for it.
  bool contains(AgentId sender, std::uint64_t message) const {
    return chain({}, index(sender), message, 0, 0).low <= hash_most_;
  }

 private:
  std::uint64_t share_;
  std::uint64_t hash_most_ = std::numeric_limits<std::uint64_t>::max();
};

}  // namespace conclave
