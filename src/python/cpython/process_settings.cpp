#include "python/cpython/process_settings.hpp"

#include <unistd.h>

#include <cstdlib>
#include <ctime>

#include "simulator/process/stack_signal.hpp"

namespace conclave::python {

ProcessSettings::ProcessSettings() {
  for (char** entry = environ; entry && *entry; entry++) environment_.emplace_back(*entry);
  ::sigaction(interpreter_stack_signal(), nullptr, &stack_signal_);
}

void ProcessSettings::apply() const {
  ::clearenv();
  for (const std::string& entry : environment_)
    if (const std::size_t equals = entry.find('='); equals != std::string::npos)
      ::setenv(entry.substr(0, equals).c_str(), entry.substr(equals + 1).c_str(), 0);
  ::tzset();
  ::sigaction(interpreter_stack_signal(), &stack_signal_, nullptr);
}

}  // namespace conclave::python
