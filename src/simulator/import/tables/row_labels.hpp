// The labels of a table's rows, and how the rows of two tables about the same things correspond.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "simulator/import/tables/sheet.hpp"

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

/// Returns the form in which labels are compared. It ignores letter case, the leading zeros of an integer, which a
/// spreadsheet drops, and the `.0` that pandas can append to one.
std::string label_key(const std::string& cell);

class RowLabels {
 public:
  /// Offers a column that holds no values. It is kept if it has texts, or numbers under a title such as `id`. Requires
  /// the same number of cells in each call. Returns true if it is kept.
  bool add_column(const std::string& title, std::vector<std::string> cells);
  /// Offers a column of a sheet in the same way. If it is no label, it goes to add_numbers().
  void add_column(const SheetRow& header, std::span<const SheetRow> rows, std::size_t column);
  /// Offers a column that never joins rows. It is kept if it has integers, and is the first or titled like a label.
  void add_numbers(const SheetRow& header, std::span<const SheetRow> rows, std::size_t column);
  /// Makes this column the only one that joins the rows, whatever its title and its cells. Call it last.
  void declare_column(const std::string& title, std::vector<std::string> cells);
  bool empty() const { return columns_.empty(); }

  /// The reader's account of a layout that it had to guess. It is empty if the layout is declared or evident.
  const std::string& guess() const { return guess_; }
  void set_guess(std::string text) { guess_ = std::move(text); }

  /// For tables that are joined by position: returns the title of a column that was not used for the join, although
  /// both tables have it and its cells are in another order.
  std::optional<std::string> unused_shared_column(const RowLabels& reference) const;

  /// Returns the titles of two columns that both tables have and that match the rows in different ways, if there are
  /// any.
  std::optional<std::pair<std::string, std::string>> disagreeing_columns(const RowLabels& reference) const;

  /// Matches the rows with those of the reference, which must be equally many. Letter case is ignored, and texts take
  /// precedence over numbers.
  RowMatch match(const RowLabels& reference) const;
  /// Applies RowMatch::order.
  void reorder(std::span<const std::size_t> order);

 private:
  /// Columns are kept in this order.
  enum class Use : std::uint8_t { declared, text, identifier, none };
  struct LabelColumn {
    std::string title;
    std::vector<std::string> cells;
    Use use = Use::none;
  };

  bool insert(LabelColumn column);

  std::vector<LabelColumn> columns_;
  std::string guess_;
};

}  // namespace conclave
