// The labels of a table's rows, and how the rows of two tables about the same things correspond.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "import/tables/sheet.hpp"

namespace conclave {

struct RowMatch {
  enum class Kind : std::uint8_t {
    unlabelled,  ///< A table has no labels, or only row numbers.
    unrelated,   ///< The labels differ, but none contradicts the order of the rows.
    conflict,    ///< The labels differ, and a shared one is in different rows.
    matched      ///< The tables have the same labels.
  };
  Kind kind = Kind::unlabelled;
  /// If the labels match, it has the position of the own row for each row of the reference.
  std::vector<std::size_t> order{};
  /// If the labels differ, this is the position of a row whose label is repeated, or missing from the reference.
  std::size_t row = 0;
  std::string label{};                ///< The label of that row.
  std::vector<std::string> unused{};  ///< The labels of the reference that no row has.
};

/// A column that has the integers of another table's column in another order.
struct PermutedColumn {
  std::string title;
  /// Whether the titles suggest that the integers are labels. Otherwise the two columns may agree by chance.
  bool is_likely_label = false;
};

class RowLabels {
 public:
  /// Offers a column that holds no values. It is kept if it has texts, or numbers under a title such as `id`. Requires
  /// the same number of cells in each call.
  void add_column(const std::string& title, std::vector<std::string> cells);
  /// Offers a column of a sheet in the same way.
  void add_column(const SheetRow& header, std::span<const SheetRow> rows, std::size_t column);

  /// Notes the columns whose integers can be labels or values: the first, and those with titles such as `Supplier ID`.
  /// Requires at least one row.
  void set_possible_labels(const SheetRow& header, std::span<const SheetRow> rows);
  /// Returns nothing unless such a column has the distinct integers of one of the reference in another order.
  std::optional<PermutedColumn> permuted_column(const RowLabels& reference) const;

  /// Returns the titles of two columns that both tables have and that match the rows in different ways, if there are
  /// any.
  std::optional<std::pair<std::string, std::string>> disagreeing_columns(const RowLabels& reference) const;

  /// Matches the rows with those of the reference, which must be equally many. Letter case is ignored, and texts take
  /// precedence over numbers.
  RowMatch match(const RowLabels& reference) const;
  /// Applies RowMatch::order.
  void reorder(std::span<const std::size_t> order);

 private:
  struct LabelColumn {
    std::string title;
    std::vector<std::string> cells;
    bool is_text = false;
  };

  /// Whether the column is known to hold labels other than row numbers, whose permutation may well be a column of
  /// ranks.
  bool holds_identifiers(const LabelColumn& column) const;

  std::vector<LabelColumn> columns_;          ///< Columns of text come first.
  std::vector<LabelColumn> possible_labels_;  ///< All their cells are integers.
};

}  // namespace conclave
