// Warnings and notes. Each has a text for people, and a kind and values for programs:
//
//   advisories.warn("open_orders", fmt::format("{} orders are open", open), {{"open", open}});
//
// docs/reference/advisories.md lists the built-in kinds.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/time.hpp"

namespace conclave {

/// A fact behind a text. Times and durations become nanoseconds, and their names end in `_ns`. Agents are given by
/// name.
struct NamedValue {
  using Content = std::variant<std::int64_t, std::uint64_t, double, std::string, std::vector<std::string>>;

  template <std::signed_integral Integer>
  NamedValue(std::string_view key, Integer number) : name(key), content(std::int64_t{number}) {}
  template <std::unsigned_integral Integer>
  NamedValue(std::string_view key, Integer number) : name(key), content(std::uint64_t{number}) {}
  NamedValue(std::string_view key, double number);
  NamedValue(std::string_view key, Duration duration);
  NamedValue(std::string_view key, Time time);
  NamedValue(std::string_view key, std::string_view text);
  NamedValue(std::string_view key, std::vector<std::string> texts);

  std::string name;
  Content content;
};
using NamedValues = std::vector<NamedValue>;

/// The text with this name; empty if there is none.
std::string_view text_named(const NamedValues& values, std::string_view name);

/// The kind of a warning or note that was given as a bare text.
inline constexpr std::string_view kOtherAdvisory = "other";

/// The kind for a setting that cannot have an effect. Its value `option` is the setting's path.
inline constexpr std::string_view kNoEffect = "no_effect";

/// Values that are texts say what it is about. Those that vary from run to run must be numbers or lists, because sweeps
/// count advisories of the same kind and with the same texts together.
struct Advisory {
  Advisory(std::string_view its_kind, std::string its_text, NamedValues its_values = {});
  /// Has the kind kOtherAdvisory.
  Advisory(std::string bare_text);

  std::string kind;  ///< a name in snake case, shared by all texts that differ only in their values
  std::string text;
  NamedValues values;
};

std::vector<std::string> texts_of(const std::vector<Advisory>& advisories);

/// A text that is already there is not added again.
struct Advisories {
  /// A reason why the result may mislead. It fails `--strict`.
  void warn(std::string_view kind, std::string text, NamedValues values = {});
  /// Advice that does not fail `--strict`.
  void note(std::string_view kind, std::string text, NamedValues values = {});

  std::vector<Advisory> warnings{};
  std::vector<Advisory> notes{};
};

}  // namespace conclave
