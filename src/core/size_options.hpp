// The options that make a protocol's messages smaller. A run names them if such a message fills a link during a stall.
//
//   const bool sizes = declare_size_options("pbft", {{"new_view", "certificates", "combined"}});
#pragma once

#include <initializer_list>
#include <map>
#include <string_view>
#include <vector>

namespace conclave {

/// All strings must be literals.
struct SizeOption {
  std::string_view message;  ///< the name of its kind
  std::string_view option;
  std::string_view value{};  ///< that makes it small; empty for a size or a count
};

/// By protocol.
inline std::map<std::string_view, std::vector<SizeOption>>& size_options() {
  static std::map<std::string_view, std::vector<SizeOption>> declared;
  return declared;
}

/// For a protocol to call before main.
inline bool declare_size_options(std::string_view protocol, std::initializer_list<SizeOption> options) {
  return size_options().emplace(protocol, options).second;
}

}  // namespace conclave
