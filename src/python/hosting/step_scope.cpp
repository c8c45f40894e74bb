#include "python/hosting/step_scope.hpp"

namespace conclave::python {

void StepScope::begin_inspection() {
  try {
    runtime("before_inspected_step")();
  } catch (const Raised&) {
    api.PyErr_Clear();
  }
}

void StepScope::end() const {
  try {
    if (is_application_) {
      runtime("leave_process")();
    } else {
      steps_to_skip_ = runtime("after_inspected_step")(self_).as<std::uint64_t>();
    }
  } catch (...) {
    api.PyErr_Clear();
  }
}

}  // namespace conclave::python
