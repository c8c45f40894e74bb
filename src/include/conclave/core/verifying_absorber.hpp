// Vote batching in scenarios where verifying a signature takes simulated time. A plain Absorber receives batches only
// if `crypto.verify` is zero, because the engine cannot know how long its steps would have taken.
#pragma once

#include <cstdint>

#include "core/absorber.hpp"

namespace conclave {

/// absorb() may also count ballots for which step() would have verified signatures. The engine charges each ballot the
/// agent's `handling` time and these verifications, so all times equal those of single steps.
class VerifyingAbsorber : public Absorber {
 public:
  /// How many signatures step() would verify for a ballot of this tally that absorb() counts. The engine asks before it
  /// offers a batch, so counting ballots must not change the answer.
  virtual std::uint32_t verifications(std::uint32_t tally) const = 0;

 protected:
  VerifyingAbsorber() = default;
  ~VerifyingAbsorber() = default;
  VerifyingAbsorber(const VerifyingAbsorber&) = default;
  VerifyingAbsorber& operator=(const VerifyingAbsorber&) = default;
};

}  // namespace conclave
