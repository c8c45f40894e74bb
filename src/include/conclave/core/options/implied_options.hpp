// Defaults that follow from the other options of the same section. Unlike derived ones (core/derivation.hpp), they are
// set when the section is read, so conditions and checks see them.
#pragma once

#include <string_view>
#include <vector>

#include "core/params.hpp"

namespace conclave {

struct ImpliedOption {
  const ParamTable& (*table)();
  std::string_view name;
  /// Takes the table's options, which were read without an error. A null value keeps the declared default.
  Value (*value_of)(const void* options);
};

inline std::vector<ImpliedOption>& implied_options() {
  static std::vector<ImpliedOption> all;
  return all;
}

/// Call it before main().
template <class Options, Value (*kValueOf)(const Options&)>
bool declare_implied_option(std::string_view name) {
  implied_options().push_back(
      {&Options::params, name, [](const void* options) { return kValueOf(*static_cast<const Options*>(options)); }});
  return true;
}

/// The default of a companion that its layer requires (core/companion.hpp). A scenario may leave its section out.
inline constexpr std::string_view kImpliedSection = "{}";

}  // namespace conclave
