// The engine's notes on computations (core/hosting/work_control.hpp) do not name their agent, so they cannot be divided
// among the instances of a family. If every instance recorded them all, the cost would grow with the square of their
// number.
#pragma once

namespace conclave {

class Outcome;

/// An outcome that also derives from this class stops following such notes when it is made for one instance. It looks
/// its computations up in the outcome that makes the totals.
class ComputationBorrower {
 public:
  /// Borrows `totals`, which must be of the same class.
  virtual void borrow_computations(const Outcome& totals) = 0;

 protected:
  ~ComputationBorrower() = default;
};

}  // namespace conclave
