// A check that a whole class of protocols must pass, so that forgetting to declare promises does not switch it off.
// It applies to a protocol whose Promises::checks were never given. An empty text, `.checks = ""`, declines it.
#pragma once

#include <string_view>
#include <vector>

#include "core/component.hpp"

namespace conclave {

struct DefaultPromise {
  std::string_view check;
  bool (*applies_to)(const ComponentInfo& protocol);
};

inline std::vector<DefaultPromise>& default_promises() {
  static std::vector<DefaultPromise> all;
  return all;
}

/// Call it before main(). Returns true.
inline bool declare_default_promise(const DefaultPromise& promise) {
  default_promises().push_back(promise);
  return true;
}

}  // namespace conclave
