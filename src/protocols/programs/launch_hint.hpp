// Common reasons why a program cannot start or exits before it has read its first message.
#pragma once

#include <string>
#include <vector>

namespace conclave {

/// A clause to append to the description of the failure, starting with "; ". Empty if no reason is found.
/// `command` is the executable and its arguments.
std::string launch_hint(const std::vector<std::string>& command);

}  // namespace conclave
