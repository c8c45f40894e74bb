// With `derived_waits: worst_case`, a run waits for DelayedEffects (core/work/derived_end.hpp) only if a checker needs
// them, so that other runs of editions 1 to 3 keep their fingerprints.
#pragma once

namespace conclave {

class EffectsDemand {
 public:
  /// True if an effect that appears after the faults have ended can change this checker's verdict.
  virtual bool needs_delayed_effects() const = 0;

 protected:
  ~EffectsDemand() = default;
};

}  // namespace conclave
