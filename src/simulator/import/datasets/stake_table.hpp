// Amounts of stake from a list, a column of a table or JSON records, and their conversion to integer weights.
//
// Real lists of validators have amounts with many digits, so these are read exactly, with any decimals or exponents. If
// the weights cannot keep all digits, each is rounded half up.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/options/row_filter.hpp"
#include "simulator/import/tables/table_options.hpp"

namespace conclave {

/// The largest total weight that a scenario gives a group. JSON readers keep integers up to this size exactly.
inline constexpr std::uint64_t kWrittenStakeMax = std::uint64_t{1} << 53;

/// An exact amount that is not negative.
struct StakeAmount {
  std::string whole;     ///< digits without leading zeros
  std::string fraction;  ///< digits without trailing zeros

  bool operator<(const StakeAmount& other) const;
};

/// Reports items that are no amounts, and leaves them out.
std::vector<StakeAmount> read_stake_list(const Value& list, Diagnostics& diagnostics);

struct StakeRow {
  StakeAmount amount;
  std::string place;  ///< a host or a region; empty without `place_column`
  Location place_at;  ///< the location of that cell in the file
};

/// A column is a title or a number from 1. Without `column`, the table must have one column with a title such as
/// `stake`, or only one column of numbers. Reports cells that are no amounts or places. Throws TableError.
std::vector<StakeRow> read_stake_table(std::string_view text, const std::optional<std::string>& column,
                                       const std::optional<std::string>& place_column, const TableMessages& messages,
                                       const RowFilter& where = {});

struct ScaledStake {
  std::vector<std::uint64_t> weights;
  long exponent = 0;         ///< a weight is its amount times ten to this power
  bool rounded = false;      ///< some weight was rounded to the nearest integer, half up
  std::size_t vanished = 0;  ///< the number of amounts above 0 whose weight is 0
};

/// Uses the smallest power of ten that makes all amounts integers. If their total then exceeds kWrittenStakeMax, uses
/// the largest power with which it does not.
ScaledStake scaled_stake(const std::vector<StakeAmount>& amounts);

/// The weight of a further amount, with the exponent of a ScaledStake. Reports an amount that does not fit that scale.
std::uint64_t read_weight(const Value& written, long exponent, Diagnostics& diagnostics);

}  // namespace conclave
