// The labels of a table's rows, and how the rows of two tables about the same things correspond.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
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

/// A first column that has the integers of another table's first column in another order.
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

  /// Notes the first column, whose integers can be labels or values.
  void set_first_column(const SheetRow& header, std::span<const SheetRow> rows);
  /// Returns nothing unless the first column has the distinct integers of the reference's in another order.
  std::optional<PermutedColumn> permuted_first_column(const RowLabels& reference) const;

  /// Matches the rows with those of the reference, which must be equally many. Letter case is ignored, and texts take
  /// precedence over numbers.
  RowMatch match(const RowLabels& reference) const;
  /// Applies RowMatch::order.
  void reorder(std::span<const std::size_t> order);

 private:
  struct LabelColumn {
    std::vector<std::string> cells;
    bool is_text = false;
    bool is_titled = false;
  };

  /// Whether the first column holds labels other than row numbers, whose permutation may well be a column of ranks.
  bool begins_with_identifiers() const;

  std::vector<LabelColumn> columns_;  ///< Columns of text come first.
  std::string first_title_;
  std::vector<std::string> first_cells_;  ///< It is empty unless all cells are integers.
};

}  // namespace conclave
