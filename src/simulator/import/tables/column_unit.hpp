// Decides in which unit the plain numbers of a column are read. A column of times, sizes, rates or shares has its unit
// from resolve_unit(), whichever reader reads it.
//
// Every word of a title must be understood, because no list has all the units and statistics that users write. Only a
// title that the user has chosen may have other words, as its name, unless they look like a factor or the default unit
// would apply. Brackets hold a unit, its factor, or remarks such as `median`. A power of ten before a currency
// multiplies, whereas `(kEUR)`, `(thousands)`, `($000)` and `(2024 USD)` are refused.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "simulator/import/file_report.hpp"
#include "simulator/import/tables/column.hpp"
#include "simulator/import/tables/sheet_units.hpp"

namespace conclave {

/// A standard unit with a factor, which is `digits` times ten to the power of `exponent`.
struct ScaledUnit {
  std::string name;
  std::uint64_t digits = 1;
  long exponent = 0;

  /// The unit without a factor of 1: `ms`, `0.1ms`. parse_scaled_unit() reads it.
  std::string text() const;
};

/// Whether quantities of this kind have known units.
bool has_known_units(QuantityKind kind);

/// Reads `ms`, `10ms`, `0,1 ms` and `days`. Returns nothing for an unknown unit. The kind `other` takes any name.
std::optional<ScaledUnit> parse_scaled_unit(QuantityKind kind, std::string_view written);

/// The part of a text in brackets that states a unit: `ms` for `median, in ms`, and the empty string for a mere remark
/// such as `median`. Any other text is returned whole, as an unknown unit.
std::string unit_in_brackets(QuantityKind kind, const std::string& text);

/// Whether a word of a title says which values its column has, and nothing about their scale: `median`, `link`.
bool is_remark_word(const std::string& word);

/// Whether the text names what plain numbers count or measure, without any multiple: `EUR`, `kg` or `EUR/km`.
bool is_plain_measure(const std::string& text);

/// Returns the unit of costs, counts or facts under a title with this text in brackets: a currency or a common measure
/// such as `kg`, perhaps with a power of ten. Throws TableError, without a position, for any other unit.
ScaledUnit unit_of_plain_numbers(const std::string& written);

/// Throws TableError, without a position, if this word of a title above plain numbers may be a factor.
void require_plain_title(const std::string& title, const UnknownWord& word);

/// What a file and the options say about the unit of one column.
struct UnitStatements {
  QuantityKind kind = QuantityKind::duration;
  std::string title{};  ///< the title, and its place, for messages
  Location at{};
  std::string written{};         ///< the unit in the title, the row of units or `columns`; empty if there is none
  UnknownWord unknown_word{};    ///< a word of the title that is not understood
  bool may_be_remark = false;    ///< the title is a label too, so an unknown unit yields to that of a caption
  bool counts_steps = false;     ///< `25 fps` is a unit
  std::string option_unit{};     ///< the value of an option such as `time_unit`, if it is set
  bool option_is_first = false;  ///< the option also replaces a known unit of the title
  std::span<const SheetRow> captions{};
  std::size_t first_data_line = 0;
  std::string default_unit{};
};

struct ResolvedUnit {
  enum class Origin : std::uint8_t { stated, caption, assumed, none };
  Origin origin = Origin::none;
  std::string text{};     ///< as ScaledUnit::text(); empty if the origin is `none`
  std::string warning{};  ///< set if the default applies although a caption mentions another unit
};

/// The default applies only if nothing states a unit. Throws CellError for a stated unit that is unknown.
ResolvedUnit resolve_unit(const UnitStatements& statements);

}  // namespace conclave
