// Calls the Python package before and after a step of a protocol, whether that step succeeds or not.
#pragma once

#include <cstdint>

#include "python/cpython/object.hpp"

namespace conclave::python {

/// An application's process leaves the interpreter after its step. Around some steps of other agents, the package looks
/// for changes of the modules' variables (`conclave/_interpreter/_shared_variables.py`).
class StepScope {
 public:
  StepScope(AgentId self, bool is_application)
      : self_(self), is_application_(is_application), is_inspected_(!is_application && steps_to_skip_-- == 0) {
    if (is_inspected_) begin_inspection();
  }
  ~StepScope() {
    if (is_inspected_ || is_application_) end();
  }
  StepScope(const StepScope&) = delete;
  StepScope& operator=(const StepScope&) = delete;

  static void begin_execution() { steps_to_skip_ = 0; }

 private:
  static void begin_inspection();
  void end() const;

  inline static std::uint64_t steps_to_skip_ = 0;
  const AgentId self_;
  const bool is_application_;
  const bool is_inspected_;
};

}  // namespace conclave::python
