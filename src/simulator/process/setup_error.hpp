// An error of the installation that shows only during a run, such as a missing package.
#pragma once

#include "core/user_error.hpp"

namespace conclave {

/// The run has no verdict, and a trial is `invalid`.
struct SetupError : UserError {
  using UserError::UserError;
};

}  // namespace conclave
