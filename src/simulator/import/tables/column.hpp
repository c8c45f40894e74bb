// How a reader declares a column, and which titles stand for it. This is the only place that interprets a title.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/import/tables/sheet_units.hpp"

namespace conclave {

/// A title stands for the column if it is, in descending order of rank:
///   1. `chosen`, which disables all the others
///   2. one of `titles` with a word such as `mean`, if the column has `words`
///   3. one of `titles`, perhaps with a unit
///   4. one of `titles` with other text in brackets
///   5. a path that ends with one of `titles`, if the column is `nested`
///   6. a title with one of `words`; one with a word such as `mean` ranks higher
///   7. one of `fallbacks`
struct Column {
  std::string name{};
  QuantityKind kind = QuantityKind::text;
  std::vector<std::string> titles{};
  /// Words that mark a measurement. A table may have several statistics of it, so `min` is no unit in such a column.
  std::vector<std::string> words{};
  /// Like `words`, but only beside a unit of the column's kind: `capacity_mbps`.
  std::vector<std::string> words_with_unit{};
  std::vector<std::string> fallbacks{};
  /// The user's title or number from 1. A unit in brackets after it replaces that of the title.
  std::optional<std::string> chosen{};
  /// How the user chooses, with `{}` for the title: "columns: { latency: {} }". Empty if there is no such option.
  std::string option{};
  /// The name of the option that gives a unit, and its value: the nanoseconds or bytes of the number 1.
  std::string unit_option{};
  std::optional<std::uint64_t> option_unit{};
  /// The unit of plain numbers, if neither the table nor an option gives one.
  std::string default_unit{};
  bool option_unit_first = false;  ///< `option_unit` replaces the unit of a title
  bool identifies_header = false;  ///< a row with its title is the header, rather than one with several others
  bool ordered = false;            ///< an earlier one of `titles` or `fallbacks` ranks above a later one
  bool nested = false;             ///< the title can end a path, as in `usage.prompt_tokens`
  bool instants = false;           ///< the column's durations are points in time
  bool count = false;              ///< a title with a unit, such as `tokens (k)`, is something else
};

/// The usual Column::option.
inline std::string choice_option(const std::string& name) {
  return "columns: { " + name + ": {} }";
}

/// A word of a title that is not understood. The text is empty if there is none.
struct UnknownWord {
  std::string text{};
  bool may_be_name = false;  ///< It may belong to a name that the user has chosen, so a stated unit overrules it.

  bool is_refused() const { return !text.empty() && !may_be_name; }
};

struct ColumnMatch {
  std::size_t column = 0;  ///< position among the declared columns
  int rank = 0;
  std::string unit{};          ///< as the title or the user's choice writes it
  UnknownWord unknown_word{};  ///< see unknown_title_word(); empty if the user's choice gives the unit
};

/// The declared columns for which the title can stand. A title that the user has chosen for one column stands for no
/// other of the same kind, and one chosen for a text stands for no other at all. `position` counts from 0.
std::vector<ColumnMatch> match_title(std::span<const Column> columns, const std::string& title,
                                     std::optional<std::size_t> position = std::nullopt);

/// The position from 0 that a choice such as `3` or `3 (ms)` names.
std::optional<std::size_t> chosen_position(const std::string& chosen);

/// Returns the title in lower case, and without spaces, `_`, `-`, `.`, `:` and `@`.
std::string title_key(std::string_view title);

struct SplitTitle {
  std::string key;
  std::string unit;  ///< empty if there is none; any text in brackets counts
};

/// Splits a title into its key and its unit. `Arrival time (ms)`, `arrival_time_ms`, `arrivalTimeMs`, `arrival time/ms`
/// and `Arrival time in ms` give the same result.
SplitTitle split_unit(std::string_view title, QuantityKind kind);

/// The unit that a title states for a kind with known units, or the empty string. It is unknown if the title has no
/// known one, but other text than a remark in brackets. In a statistic, any word can be the unit: `rtt_ms_avg`.
std::string unit_stated_by(std::string_view title, QuantityKind kind, bool is_statistic);

/// Returns a word of the title that is neither the column's name, nor a part of `unit`, nor a remark such as `median`.
/// It prefers one that cannot belong to a name.
UnknownWord unknown_title_word(const Column& column, std::string title, const std::string& unit);

/// Whether one of the title's words, which punctuation, spaces or capitals separate, is among these words in lower
/// case.
bool title_has(std::string_view title, std::initializer_list<std::string_view> wanted);

enum class TimeSpan : std::uint8_t { unstated, one_way, round_trip };

/// What a title or a caption says about the times of a network. Its first term such as `one-way`, `RTT` or `half RTT`
/// decides.
TimeSpan time_span_of(std::string_view title);

/// As the choice of an optional column, this disables it.
inline constexpr std::string_view kNoColumn = "none";

/// The usual or chosen title of the column that `title` nearly is; empty if there is none.
std::string near_title(const Column& column, const std::string& title);

}  // namespace conclave
