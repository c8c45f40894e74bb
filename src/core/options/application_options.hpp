// The options of a family's protocols that describe the application, and not the protocol. They stay with a group
// whose protocol is replaced.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// A user's option of the same name matches this declaration only if its family and its type agree too.
struct ApplicationOption {
  std::string_view family;
  std::string_view name;
  std::string (*type)();
};

inline std::vector<ApplicationOption>& application_options() {
  static std::vector<ApplicationOption> all;
  return all;
}

/// Call it before main().
inline bool declare_application_option(const ApplicationOption& option) {
  application_options().push_back(option);
  return true;
}

}  // namespace conclave
