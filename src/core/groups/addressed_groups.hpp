// The options by which clients name the group that serves them. If no group has the usual name and exactly one fits,
// the loader chooses that one.
#pragma once

#include <string_view>
#include <vector>

#include "core/component.hpp"

namespace conclave {

/// A declaration that applies to every option with this name and this default, also in a section.
struct AddressOption {
  std::string_view name;
  std::string_view usual_group;
  bool (*fits)(const ComponentInfo& protocol);
};

inline std::vector<AddressOption>& address_options() {
  static std::vector<AddressOption> all;
  return all;
}

/// Call it before main().
inline bool declare_address_option(const AddressOption& option) {
  address_options().push_back(option);
  return true;
}

}  // namespace conclave
