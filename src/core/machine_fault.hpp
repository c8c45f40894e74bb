// A fault of the real machine during a run, such as a full disk. It says nothing about the simulated system.
#pragma once

#include <string>

#include "core/user_error.hpp"

namespace conclave {

/// The run has no verdict, and the next command of a sweep repeats it.
struct MachineFault : UserError {
  explicit MachineFault(const std::string& problem)
      : UserError("a fault of this machine has ended the run without a verdict: " + problem) {}
};

}  // namespace conclave
