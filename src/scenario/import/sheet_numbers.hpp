// How a table writes its numbers: 1234.5 is also `1 234,5`, `1.234,50` and `1,234.50`. Which mark stands before the
// decimals is learned from numbers that can be read in one way only.
#pragma once

#include <string>

namespace conclave {

class SheetNumbers {
 public:
  explicit SheetNumbers(char separator) : decimals_(separator == ',' || separator == ' ' ? '.' : 0) {}

  /// Learns from a cell that holds a number, with a unit or without.
  void learn(const std::string& cell);
  /// The cell with a point before the decimals and nothing between thousands; as it is if it begins with no number.
  /// Throws TableError if it can be read in two ways, or not in the way of the others.
  std::string plain(const std::string& cell) const;

 private:
  char decimals_;  ///< the mark before them; 0 as long as nobody knows
  std::string example_;
};

}  // namespace conclave
