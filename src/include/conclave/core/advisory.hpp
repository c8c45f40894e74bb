// Warnings and notes. Each has a text for people, and a kind and values for programs:
//
//   advisories.warn("open_orders", fmt::format("{} orders are open", open), {{"open", open}});
//
// docs/reference/advisories.md lists the built-in kinds.
//
// Kinds exist because a search of the text would break silently when the text is reworded. They are strings, because an
// enumeration would exclude users' components, and generic code would have to name every family. The text is not
// formatted from the kind and the values, because its template would be far from the code that knows the facts. The
// compiler accepts a bare text, so a test looks for them in the source and in the results of the shipped scenarios.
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

/// Returns the text value with this name, or an empty text if there is none.
std::string_view text_named(const NamedValues& values, std::string_view name);

/// The kind of a warning or note that was given as a bare text.
inline constexpr std::string_view kOtherAdvisory = "other";

/// The kind for a setting that cannot have an effect. Its value `option` is the setting's path.
inline constexpr std::string_view kNoEffect = "no_effect";

/// A warning or a note. Its text values identify its subject. Values that vary from run to run must be numbers or
/// lists, because sweeps count advisories of the same kind and with the same text values together.
struct Advisory {
  Advisory(std::string_view its_kind, std::string its_text, NamedValues its_values = {});
  /// Makes an advisory of the kind kOtherAdvisory.
  Advisory(std::string bare_text);

  std::string kind;  ///< a name in snake case, shared by all texts that differ only in their values
  std::string text;
  NamedValues values;
};

std::vector<std::string> texts_of(const std::vector<Advisory>& advisories);

/// The warnings and notes of a run. warn() and note() do not add a text that is already there.
struct Advisories {
  /// Adds a reason why the result may mislead. It fails `--strict`.
  void warn(std::string_view kind, std::string text, NamedValues values = {});
  /// Adds advice that does not fail `--strict`.
  void note(std::string_view kind, std::string text, NamedValues values = {});
  /// Appends all findings of another source, each at its level and in their order.
  void add(const Advisories& other);

  std::vector<Advisory> warnings{};
  std::vector<Advisory> notes{};
};

}  // namespace conclave
