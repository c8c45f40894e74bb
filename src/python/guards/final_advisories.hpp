// The base of warning sources that observe no event, and ask the interpreter when the run has ended.
#pragma once

#include "core/reporting.hpp"
#include "python/guards/failures.hpp"
#include "python/library.hpp"

namespace conclave::python {

class FinalAdvisories : public WarningSource {
 public:
  EventKinds interests() const final { return {}; }
  void observe(const Event&) final {}
  Advisories advisories(const RunFacts& facts) const final {
    return is_python_execution() ? collect(facts) : Advisories();
  }

 protected:
  /// Called only if the run has used Python.
  virtual Advisories collect(const RunFacts& facts) const = 0;
};

}  // namespace conclave::python
