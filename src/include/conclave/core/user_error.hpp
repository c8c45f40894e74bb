// An error that the user can fix, such as an unreadable file or an invalid option. The command line catches it in one
// place, prints it and exits with 2. Any other exception is a bug in the program.
#pragma once

#include <stdexcept>

namespace conclave {

struct UserError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

}  // namespace conclave
