#include "simulator/import/tables/row_labels.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "core/assert.hpp"
#include "core/text/utf8.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/sheet_matrix.hpp"

namespace conclave {

namespace {

/// All pairs of columns are compared, so only this many columns of a table can label its rows.
constexpr std::size_t kLabelColumnsMax = 16;

std::vector<std::string> cells_in_column(std::span<const SheetRow> rows, std::size_t column) {
  std::vector<std::string> cells;
  cells.reserve(rows.size());
  for (const SheetRow& row : rows) cells.push_back(row.cell(column));
  return cells;
}

RowMatch match_label_cells(const std::vector<std::string>& own, const std::vector<std::string>& reference) {
  CONCLAVE_ASSERT(own.size() == reference.size());
  std::map<std::string, std::size_t> positions;
  for (std::size_t row = 0; row < reference.size(); row++) positions.try_emplace(label_key(reference[row]), row);

  const std::size_t none = own.size();
  std::vector<std::size_t> order(own.size(), none);
  std::optional<std::size_t> unmatched;
  bool is_moved = false, is_equal = true;
  for (std::size_t row = 0; row < own.size(); row++) {
    const std::string label = label_key(own[row]);
    const auto known = label.empty() ? positions.end() : positions.find(label);
    const bool stays = label == label_key(reference[row]);
    is_equal = is_equal && stays;
    is_moved = is_moved || (known != positions.end() && !stays);
    if (known != positions.end() && order[known->second] == none)
      order[known->second] = row;
    else if (!unmatched)
      unmatched = row;
  }

  if (!unmatched) return {.kind = RowMatch::Kind::matched, .order = std::move(order)};
  if (is_equal) return {};  // Repeated labels, such as a category, do not identify rows.

  RowMatch match{.kind = is_moved ? RowMatch::Kind::conflict : RowMatch::Kind::unrelated,
                 .row = *unmatched,
                 .label = own[*unmatched]};
  for (const auto& [label, row] : positions)
    if (order[row] == none && !label.empty()) match.unused.push_back(reference[row]);
  return match;
}

}  // namespace

std::string label_key(const std::string& cell) {
  const std::string digits = cell.ends_with(".0") ? cell.substr(0, cell.size() - 2) : cell;
  if (!is_whole_number(digits)) return folded(cell);
  return digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1));
}

/// Returns false if the table has too many columns that join rows, or too many others.
bool RowLabels::insert(LabelColumn column) {
  CONCLAVE_ASSERT(columns_.empty() || column.cells.size() == columns_.front().cells.size());
  const auto is_alike = [&](const LabelColumn& other) { return (other.use == Use::none) == (column.use == Use::none); };
  if (static_cast<std::size_t>(std::ranges::count_if(columns_, is_alike)) == kLabelColumnsMax) return false;

  const auto place = std::ranges::upper_bound(columns_, column.use, {}, &LabelColumn::use);
  columns_.insert(place, std::move(column));
  return true;
}

bool RowLabels::add_column(const std::string& title, std::vector<std::string> cells) {
  const auto is_name = [](const std::string& cell) { return !cell.empty() && !is_number(cell); };
  const bool is_text = 2 * static_cast<std::size_t>(std::ranges::count_if(cells, is_name)) > cells.size();
  const bool is_identifier =
      is_id_title(title) || (is_label_title(title) && std::ranges::all_of(cells, is_whole_number));
  return (is_text || is_identifier) && insert({title, std::move(cells), is_text ? Use::text : Use::identifier});
}

void RowLabels::add_column(const SheetRow& header, std::span<const SheetRow> rows, std::size_t column) {
  if (!add_column(header.cell(column), cells_in_column(rows, column))) add_numbers(header, rows, column);
}

void RowLabels::add_numbers(const SheetRow& header, std::span<const SheetRow> rows, std::size_t column) {
  const std::string& title = header.cell(column);
  if (title.empty() || (column > 0 && !is_label_title(title))) return;

  std::vector<std::string> cells = cells_in_column(rows, column);
  if (std::ranges::all_of(cells, is_whole_number)) insert({title, std::move(cells), Use::none});
}

void RowLabels::declare_column(const std::string& title, std::vector<std::string> cells) {
  columns_ = {{title, std::move(cells), Use::declared}};
}

std::optional<std::string> RowLabels::unused_shared_column(const RowLabels& reference) const {
  // Identifiers are recognised under any title, unless they are row numbers, whose permutation may be a ranking.
  const auto identifies = [](const LabelColumn& column) { return column.use != Use::none && !counts_up(column.cells); };
  for (const LabelColumn& own : columns_)
    for (const LabelColumn& other : reference.columns_) {
      if (own.use != Use::none && other.use != Use::none) continue;
      const bool is_shared = folded(own.title) == folded(other.title) || identifies(own) || identifies(other);
      if (is_shared && !std::ranges::is_sorted(match_label_cells(own.cells, other.cells).order))
        return own.use == Use::none ? own.title : other.title;
    }
  return std::nullopt;
}

std::optional<std::pair<std::string, std::string>> RowLabels::disagreeing_columns(const RowLabels& reference) const {
  std::string first_title;
  std::vector<std::size_t> first_order;
  for (const LabelColumn& own : columns_) {
    if (own.use == Use::none) continue;
    const auto other = std::ranges::find_if(reference.columns_, [&](const LabelColumn& column) {
      return column.use != Use::none && folded(column.title) == folded(own.title);
    });
    // Row numbers may have been assigned after sorting, so they contradict nothing.
    if (own.title.empty() || other == reference.columns_.end() || counts_up(own.cells) || counts_up(other->cells))
      continue;

    RowMatch found = match_label_cells(own.cells, other->cells);
    if (found.kind != RowMatch::Kind::matched) continue;
    if (first_order.empty()) {
      first_title = own.title;
      first_order = std::move(found.order);
    } else if (found.order != first_order) {
      return std::pair(first_title, own.title);
    }
  }
  return std::nullopt;
}

RowMatch RowLabels::match(const RowLabels& reference) const {
  RowMatch best;
  for (const LabelColumn& own : columns_)
    for (const LabelColumn& other : reference.columns_) {
      const bool has_declared = own.use == Use::declared || other.use == Use::declared;
      if (own.use == Use::none || other.use == Use::none || (own.use != other.use && !has_declared)) continue;

      // Programs number the rows of any table, from 0 or from 1, so such numbers say nothing about the order.
      const bool are_same_ids = !own.title.empty() && !other.title.empty() && own.cells == other.cells;
      const bool are_declared = own.use == Use::declared && other.use == Use::declared;
      if (counts_up(own.cells) && counts_up(other.cells) && !are_same_ids && !are_declared) continue;
      RowMatch found = match_label_cells(own.cells, other.cells);
      if (found.kind > best.kind) best = std::move(found);
    }
  return best;
}

void RowLabels::reorder(std::span<const std::size_t> order) {
  for (LabelColumn& column : columns_) {
    CONCLAVE_ASSERT(order.size() == column.cells.size());
    std::vector<std::string> cells;
    cells.reserve(order.size());
    for (const std::size_t row : order) cells.push_back(std::move(column.cells[row]));
    column.cells = std::move(cells);
  }
}

}  // namespace conclave
