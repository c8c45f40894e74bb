// Finds the order of day, month and year in dates such as `03/04/24`, from all such dates of one table.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "simulator/import/tables/timestamp.hpp"

namespace conclave {

class DateOrder {
 public:
  /// Excludes the orders in which the date does not exist. Call it for all dates before the first call of days().
  void learn(const WrittenDate& date);

  /// Returns the days since 1970. Throws TableError, without a position, if the date does not exist. It also throws if
  /// several orders fit and an earlier call had another date, because the time between them depends on the order.
  std::int64_t days(const WrittenDate& date, const std::string& cell);

 private:
  std::array<bool, 3> fits_{true, true, true};  ///< whether the month, the day or the year can be first
  std::optional<WrittenDate> first_;            ///< the first date that was read in an assumed order
};

}  // namespace conclave
