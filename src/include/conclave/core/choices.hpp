// The names of an enumeration's values. Options accept them, and the description of a record's fields lists them.
//
//   enum class Phase : std::uint8_t { prepare, commit };
//   template <>
//   struct Choices<Phase> {
//     static constexpr std::pair<Phase, std::string_view> kNames[] = {{Phase::prepare, "prepare"},
//                                                                     {Phase::commit, "commit"}};
//   };
#pragma once

#include <string_view>
#include <utility>

namespace conclave {

/// Specialise it beside the enumeration, so that all code that sees the one sees the other. If a value has several
/// names, the first is its own. A second array `kNamesWithoutOption` can name values that no option accepts.
template <class E>
struct Choices;

/// Calls `visit(value, name)` for each entry of `kNames`, and then for each of `kNamesWithoutOption`.
template <class E, class Visit>
constexpr void each_enumerator(Visit visit) {
  for (const auto& [value, name] : Choices<E>::kNames) visit(value, name);
  if constexpr (requires { Choices<E>::kNamesWithoutOption; })
    for (const auto& [value, name] : Choices<E>::kNamesWithoutOption) visit(value, name);
}

/// Returns `otherwise` for a value without a name, which a Byzantine agent can send.
template <class E>
constexpr std::string_view enumerator_name(E wanted, std::string_view otherwise = {}) {
  std::string_view found;
  each_enumerator<E>([&](E value, std::string_view name) {
    if (value == wanted && found.empty()) found = name;
  });
  return found.empty() ? otherwise : found;
}

}  // namespace conclave
