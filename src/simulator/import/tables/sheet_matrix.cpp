#include "simulator/import/tables/sheet_matrix.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "core/text/utf8.hpp"
#include "simulator/import/tables/column.hpp"
#include "simulator/import/tables/sheet_caption.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/sheet_units.hpp"

namespace conclave {

namespace {

bool are_distinct(const std::vector<std::string>& cells) {
  return std::set<std::string_view>(cells.begin(), cells.end()).size() == cells.size();
}

bool are_distinct_integers(const std::vector<std::string>& cells) {
  return !cells.empty() && std::all_of(cells.begin(), cells.end(), is_whole_number) && are_distinct(cells);
}

/// Whether a text that is no number was probably meant as one: `2O`, `$12`, `#N/A`.
bool resembles_number(std::string_view cell) {
  for (const std::string_view currency : {"$", "€", "£"})
    if (cell.starts_with(currency)) return true;
  return is_digit(cell[0]) || is_spreadsheet_error(cell);
}

bool is_time_with_unit(const std::string& cell) {
  const std::optional<WrittenNumber> number = scan_number(cell);
  return number && standard_unit(QuantityKind::duration, number->suffix);
}

/// `# RTT in seconds` above three columns is a caption, although it has a word for each of them.
bool is_caption_with_unit(const SheetRow& comment, const SheetRow& first_row) {
  const std::vector<std::string>& cells = comment.cells;
  const auto has_unit = [](const std::string& cell) { return !split_title(cell).unit.empty(); };
  if (std::count(cells.begin(), cells.end(), first_row.cell(0)) > 0 ||
      std::all_of(cells.begin(), cells.end(), has_unit))
    return false;

  const std::string text = caption_text(comment);
  const std::vector<CaptionUnit> units = caption_units(text);
  // Two letters may well be the code of a region.
  return std::any_of(units.begin(), units.end(), [&](const CaptionUnit& unit) {
    return unit.stated || unit.written.size() > 2 || is_about_time(text);
  });
}

class MatrixLayout {
 public:
  MatrixLayout(Sheet sheet, const MatrixShape& shape, std::vector<std::string>& warnings)
      : sheet_(std::move(sheet)), shape_(shape), warnings_(warnings) {}

  SheetMatrix find() {
    separate_remarks();
    if (out_.rows.empty()) return std::move(out_);

    std::optional<std::size_t> header = shape_.square ? header_naming_a_row() : std::nullopt;
    labels_first_ = header.has_value();
    if (!header) header = header_with_declared_title();
    if (!header) header = find_header();
    if (!header) header = header_in_comment();
    if (header) take_header(*header);
    if (out_.rows.empty()) return std::move(out_);

    if (shape_.square)
      for (const SheetRow& row : out_.rows) first_cells_.insert(folded(row.cell(0)));
    align_header();
    take_units_row();
    choose_columns();
    return std::move(out_);
  }

 private:
  struct ColumnCounts {
    std::size_t filled = 0, numbers = 0, texts = 0;
    std::size_t misspelt = 0;  ///< texts that resemble numbers
  };

  // Cells.

  /// Includes values that SheetNumbers rejects with their position, so that they are not mistaken for titles.
  bool is_numeric(const std::string& cell) const {
    if (is_currency_amount(cell) || is_timedelta(cell)) return true;
    const std::optional<WrittenNumber> number = scan_number(cell);
    if (!number || number->suffix.empty()) return number.has_value();
    return shape_.square ? standard_unit(QuantityKind::duration, number->suffix).has_value() : number->suffix == "%";
  }
  bool is_text(const std::string& cell) const { return !is_missing(cell) && !is_infinite(cell) && !is_numeric(cell); }

  bool has_number(const SheetRow& row, std::size_t from) const {
    for (std::size_t i = from; i < row.cells.size(); i++)
      if (is_numeric(row.cells[i])) return true;
    return false;
  }
  std::size_t texts_in(const SheetRow& row, std::size_t from) const {
    std::size_t texts = 0;
    for (std::size_t i = from; i < row.cells.size(); i++) texts += is_text(row.cells[i]);
    return texts;
  }
  static std::vector<std::string> cells_of(const SheetRow& row, std::size_t from) {
    const auto end = row.cells.begin() + static_cast<std::ptrdiff_t>(row.width());
    return {std::min(row.cells.begin() + static_cast<std::ptrdiff_t>(from), end), end};
  }
  std::vector<std::string> column_of(std::size_t column) const {
    std::vector<std::string> cells;
    cells.reserve(out_.rows.size());
    for (const SheetRow& row : out_.rows) cells.push_back(row.cell(column));
    return cells;
  }

  // Rows.

  /// Sets aside comments and lines with a single text.
  void separate_remarks() {
    std::size_t widest = 0;
    bool numbers = false;
    for (const SheetRow& row : sheet_.rows) {
      if (row.is_comment()) continue;
      widest = std::max(widest, row.filled());
      numbers = numbers || has_number(row, 0);
    }

    for (SheetRow& row : sheet_.rows) {
      // If no other row has a number, `#1` and `#2` are labels.
      const bool label = !numbers && row.cells[0].size() > 1 && row.cells[0][1] != ' ' && has_number(row, 1);
      const bool remark = row.is_comment() ? !label : widest > 1 && row.filled() == 1 && is_text(row.cells[0]);
      if (!remark)
        out_.rows.push_back(std::move(row));
      else if (out_.rows.empty())
        out_.preamble.push_back(std::move(row));
      else
        out_.notes.push_back(std::move(row));
    }
  }

  /// In a square table, the header repeats the label of a data row below it.
  std::optional<std::size_t> header_naming_a_row() const {
    std::map<std::string, std::size_t> rows_by_name;
    for (std::size_t i = 0; i < out_.rows.size(); i++) {
      const SheetRow& row = out_.rows[i];
      const bool data = has_number(row, 1);
      if (const auto named = rows_by_name.find(folded(row.cells[0])); data && named != rows_by_name.end())
        return named->second;
      for (std::size_t column = data ? 1 : 0; column < row.cells.size(); column++) {
        const std::string& cell = row.cells[column];
        if (data ? is_text(cell) : !cell.empty() && !is_numeric(cell)) rows_by_name[folded(cell)] = i;
      }
    }
    return std::nullopt;
  }

  /// Returns the position of the cell that has the declared title of the labels, or of the declared number.
  std::optional<std::size_t> declared_column_in(const SheetRow& header) const {
    if (const std::optional<std::size_t> position = chosen_position(*shape_.labels)) return position;

    const Column declared{.name = "agent", .chosen = shape_.labels};
    std::optional<std::size_t> best;
    int best_rank = 0;
    for (std::size_t i = 0; i < header.cells.size(); i++)
      for (const ColumnMatch& match : match_title({&declared, 1}, header.cells[i], i)) {
        if (match.rank <= best_rank) continue;
        best = i;
        best_rank = match.rank;
      }
    return best;
  }

  /// The widest such row counts, because the details of an export above the table may have the title too.
  std::optional<std::size_t> header_with_declared_title() const {
    constexpr std::size_t kSearchedRows = 50;
    if (!shape_.labels || shape_.labels == kNoColumn || chosen_position(*shape_.labels)) return std::nullopt;

    std::optional<std::size_t> header;
    for (std::size_t i = 0; i < std::min(out_.rows.size(), kSearchedRows); i++)
      if (declared_column_in(out_.rows[i]) && (!header || out_.rows[i].width() > out_.rows[*header].width()))
        header = i;
    return header;
  }

  /// The first row, or a row of titles below a narrower block such as the details of an export.
  std::optional<std::size_t> find_header() {
    constexpr std::size_t kSearchedRows = 50;
    std::optional<std::size_t> header;
    std::size_t widest = 0;
    for (std::size_t i = 0; i < std::min(out_.rows.size(), kSearchedRows); i++) {
      const SheetRow& row = out_.rows[i];
      const bool wider = row.width() > widest;
      const bool below_groups = i > 0 && header == i - 1 && row.filled() > out_.rows[i - 1].filled();
      const bool times = header && std::any_of(row.cells.begin(), row.cells.end(), is_time_with_unit);
      const bool titles = i > 0 && (wider || below_groups) && has_mostly_titles(row) && !has_number(row, 0) && !times;
      const bool default_titles = i > 0 && wider && row.cells[0].empty() && counts_up(cells_of(row, 1));
      if (i == 0 ? is_header(0) : titles || default_titles) header = i;
      widest = std::max(widest, row.width());
    }
    return header;
  }

  std::optional<std::size_t> header_in_comment() {
    if (out_.preamble.empty() || !out_.preamble.back().is_comment()) return std::nullopt;
    SheetRow row = uncommented(out_.preamble.back(), sheet_.separator);
    const auto is_unit = [](const std::string& cell) { return cell.starts_with('(') || cell.starts_with('['); };
    if (row.filled() == 0 || row.cells.size() != out_.rows[0].cells.size() ||
        std::any_of(row.cells.begin(), row.cells.end(), is_unit))
      return std::nullopt;
    if (shape_.square && is_caption_with_unit(row, out_.rows[0])) return std::nullopt;

    out_.rows.insert(out_.rows.begin(), std::move(row));
    if (is_header(0)) {
      out_.preamble.pop_back();
      return 0;
    }
    out_.rows.erase(out_.rows.begin());
    return std::nullopt;
  }

  /// A single text among numbers is a typing error, not a title.
  bool has_mostly_titles(const SheetRow& row) const {
    const std::size_t from = row.cells.size() > 1 ? 1 : 0;
    return (row.cells[0].empty() || is_text(row.cells[0])) && 2 * texts_in(row, from) > row.cells.size() - from;
  }

  bool is_header(std::size_t index) {
    const SheetRow& row = out_.rows[index];
    if (has_mostly_titles(row)) return true;
    const std::size_t below = out_.rows.size() - index - 1;
    if (!has_number(row, 0)) {
      // The words `x` and `NA` can be titles or missing values, so the number of rows decides.
      const auto is_word = [](const std::string& cell) { return is_letter(cell[0]); };
      if (texts_in(row, 1) > 0) return below + 1 != shape_.rows;
      return below == shape_.rows && std::ranges::any_of(cells_of(row, 1), is_word);
    }
    if (below == 0) return false;
    return shape_.square ? is_numeric_header_of_square(index) : is_numeric_header(row, below);
  }

  bool is_numeric_header(const SheetRow& row, std::size_t below) {
    const std::string& corner = row.cells[0];
    const std::vector<std::string> titles = cells_of(row, 1);

    if (is_numeric(corner)) return below == shape_.rows && corner == "0" && counts_up(cells_of(row, 0));
    if (is_label_title(corner)) return counts_up(titles) || (below == shape_.rows && are_distinct_integers(titles));
    if (!is_text(corner) || !counts_up(titles)) return false;
    if (below + 1 != shape_.rows) return true;
    warnings_.push_back(
        fmt::format("line {}: the row `{}` is read as data, because {} rows are needed, but its values "
                    "count up like column titles",
                    row.line, corner, shape_.rows));
    return false;
  }

  bool is_numeric_header_of_square(std::size_t index) {
    const SheetRow& row = out_.rows[index];
    const std::size_t below = out_.rows.size() - index - 1;
    if (below == row.width() && out_.rows.back().width() <= row.width() && are_distinct_integers(cells_of(row, 0)))
      return true;
    if (below + 1 == row.width() && !is_numeric(row.cells[0]) && counts_up(cells_of(row, 1))) return true;
    // A symmetric matrix without any names also has the same numbers in its first row and its first column.
    if (is_numeric(row.cells[0]) && out_.rows[index + 1].width() != row.width() + 1) return false;

    const std::set<std::string_view> titles(row.cells.begin(), row.cells.end());
    for (std::size_t i = index + 1; i < out_.rows.size(); i++)
      if (out_.rows[i].cells[0].empty() || !titles.contains(out_.rows[i].cells[0])) return false;
    if (is_missing(row.cells[0]) && !counts_up(cells_of(row, 1)))
      warnings_.push_back(
          fmt::format("line {}: the numbers in this row and in the first column are read as names; if "
                      "they are values, add a row of names above them",
                      row.line));
    labels_first_ = true;
    return true;
  }

  void take_header(std::size_t index) {
    const auto header = out_.rows.begin() + static_cast<std::ptrdiff_t>(index);
    std::move(out_.rows.begin(), header, std::back_inserter(out_.preamble));
    out_.header = std::move(*header);
    out_.rows.erase(out_.rows.begin(), header + 1);
    if (shape_.square)
      std::erase_if(out_.rows, [&](const SheetRow& row) { return row.filled() == 1 && texts_in(row, 0) == 1; });
  }

  /// A row of units may stand between the header and the labelled rows. Units of time move into the titles.
  void take_units_row() {
    if (!out_.has_header() || out_.rows.size() < 2 || out_.rows.size() == shape_.rows) return;
    const SheetRow& row = out_.rows[0];
    if (!is_units_label(row.cells[0]) || has_number(row, 0) || !is_text(out_.rows[1].cells[0])) return;

    std::vector<std::string> titles = out_.header.cells;
    if (shape_.square && !row.cells[0].empty() && std::count(titles.begin(), titles.end(), row.cells[0]) > 0) return;
    for (std::size_t i = 1; shape_.square && i < titles.size(); i++) {
      const std::string unit = unit_in_cell(row.cell(i));
      if (unit.empty()) continue;
      if (!standard_unit(QuantityKind::duration, unit)) return;
      titles[i] += fmt::format(" ({})", unit);
    }

    out_.header.cells = std::move(titles);
    out_.rows.erase(out_.rows.begin());
  }

  // Columns.

  /// R, and pandas with `index_label=False`, omit the cell above the row labels.
  void align_header() {
    if (!out_.has_header() || out_.header.cells[0].empty()) return;

    const std::vector<std::string>& titles = out_.header.cells;
    const auto longer = [&](const SheetRow& row) { return row.cells.size() == titles.size() + 1; };
    const auto wider = [&](const SheetRow& row) { return row.width() == titles.size() + 1; };
    const auto labelled = [&](const SheetRow& row) { return is_text(row.cells[0]); };
    const bool names_a_row = labels_first_ && first_cells_.contains(folded(titles[0])) &&
                             std::count(titles.begin(), titles.end(), titles[0]) == 1;
    const bool one_short = !is_label_title(titles[0]) && std::all_of(out_.rows.begin(), out_.rows.end(), longer) &&
                           std::any_of(out_.rows.begin(), out_.rows.end(), wider);
    const bool has_labels = labels_first_ || std::any_of(out_.rows.begin(), out_.rows.end(), labelled) ||
                            are_distinct_integers(column_of(0));

    if (names_a_row || (one_short && has_labels)) out_.header.cells.insert(out_.header.cells.begin(), "");
  }

  std::vector<ColumnCounts> count_columns() const {
    std::vector<ColumnCounts> counts(out_.header.cells.size());
    for (const SheetRow& row : out_.rows) {
      counts.resize(std::max(counts.size(), row.cells.size()));
      for (std::size_t i = 0; i < row.cells.size(); i++) {
        const std::string& cell = row.cells[i];
        counts[i].filled += !cell.empty();
        if (is_numeric(cell)) {
          counts[i].numbers++;
        } else if (is_text(cell)) {
          counts[i].texts++;
          counts[i].misspelt += resembles_number(cell);
        }
      }
    }
    return counts;
  }

  void choose_columns() {
    const std::vector<ColumnCounts> counts = count_columns();
    if (shape_.labels && shape_.labels != kNoColumn) out_.label_column = declared_label_column(counts.size());

    bool first = true;
    for (std::size_t i = 0; i < counts.size(); i++) {
      const bool untitled = out_.has_header() ? out_.header.cell(i).empty() : i + 1 == counts.size();
      if (untitled && counts[i].filled == 0) continue;  // made by a separator at the end of each line

      const bool is_first = std::exchange(first, false);
      if (is_first && counts[i].filled == 0 && out_.has_header() && is_label_title(out_.header.cell(i))) continue;
      if (i == out_.label_column) continue;

      // Beside a declaration, only a first column without a title is taken for row numbers.
      const bool is_index = is_first && untitled && out_.has_header();
      const bool is_label = shape_.labels ? is_index : is_first && (labels_first_ || holds_labels(i, counts[i]));
      if (!is_label && !holds_identifiers(i) && !holds_remarks(i, counts[i])) {
        out_.columns.push_back(i);
      } else if (!out_.label_column && !shape_.labels) {
        out_.label_column = i;
      }
    }
  }

  std::size_t declared_label_column(std::size_t columns) const {
    const std::optional<std::size_t> column = declared_column_in(out_.header);
    if (column && *column < columns) return *column;

    const std::string expected = column || !out_.has_header() ? fmt::format("expected a position from 1 to {}", columns)
                                                              : suggestion(*shape_.labels, out_.header.cells);
    throw TableError(fmt::format("the table has no column `{}` for `agent`; {}", *shape_.labels, expected));
  }

  bool holds_labels(std::size_t column, const ColumnCounts& counts) {
    constexpr std::size_t kCountedRowsMin = 3;  // fewer could well be values
    const std::string& title = out_.header.cell(column);
    const bool announced = out_.has_header() && is_label_title(title);
    const std::size_t line = out_.rows[0].line;

    if (2 * counts.texts > out_.rows.size()) {
      if (!announced && counts.numbers + counts.misspelt > 0)
        warnings_.push_back(
            fmt::format("line {}: the first column is read as row labels, although some of its cells "
                        "look like numbers; if they are labels, give it the title `name`",
                        line));
      return true;
    }

    if (out_.has_header() && title.empty()) return true;
    if (shape_.square && out_.rows.size() == out_.rows.back().width()) return false;
    const std::vector<std::string> cells = column_of(column);
    if (announced) return are_distinct_integers(cells) || counts.texts > 0;
    if (cells.size() < kCountedRowsMin || !counts_up(cells)) return false;
    if (shape_.square) return true;

    warnings_.push_back(
        out_.has_header()
            ? fmt::format(
                  "line {}: the column `{}` counts up and is read as row labels; if it holds values, write them "
                  "with decimals",
                  line, title)
            : fmt::format("line {}: the first column counts up but is read as values; if it holds row labels, add a "
                          "header that calls it `id`",
                          line));
    return out_.has_header();
  }

  /// In a square table, `id` can be the code of a region.
  bool holds_identifiers(std::size_t column) const {
    if (shape_.square || !is_id_title(out_.header.cell(column))) return false;
    return are_distinct(column_of(column));
  }

  bool holds_remarks(std::size_t column, const ColumnCounts& counts) {
    const std::string& title = out_.header.cell(column);
    if (!title.empty() && first_cells_.contains(folded(title))) return false;
    if (2 * counts.texts <= out_.rows.size() || counts.misspelt > 0) return false;
    if (counts.numbers > 0 || !out_.has_header())
      warnings_.push_back(fmt::format("line {}: column {} is ignored, because most of its cells are text",
                                      out_.rows[0].line, column + 1));
    return true;
  }

  Sheet sheet_;
  const MatrixShape shape_;
  std::vector<std::string>& warnings_;
  SheetMatrix out_;
  bool labels_first_ = false;          ///< the header repeats the first column
  std::set<std::string> first_cells_;  ///< the first cells of the data rows of a square table, in lower case
};

/// A row such as `truck 3,,` looks like a caption. It is a row without values if the table needs it to have `expected`
/// rows. Rows within the table are taken first, and then the lines directly below and above it.
void restore_empty_rows(SheetMatrix& matrix, std::size_t expected, FileReport& report) {
  if (matrix.rows.empty() || matrix.rows.size() >= expected || matrix.label_column != 0u) return;

  const auto is_candidate = [&](const SheetRow& row) {
    return !row.is_comment() && row.cells.size() > 1 && row.line > matrix.header.line;
  };
  const auto is_missing_rows = [&](const std::set<std::size_t>& lines) {
    return matrix.rows.size() + lines.size() < expected;
  };

  std::set<std::size_t> lines;
  std::size_t first = matrix.rows.front().line, last = matrix.rows.back().line;
  for (const SheetRow& row : matrix.notes) {
    if (!is_candidate(row) || (row.line > last && (row.line > last + 1 || !is_missing_rows(lines)))) continue;
    lines.insert(row.line);
    last = std::max(last, row.line);
  }
  for (auto row = matrix.preamble.rbegin(); row != matrix.preamble.rend() && is_missing_rows(lines); ++row)
    if (is_candidate(*row) && row->line + 1 == first) lines.insert(--first);
  if (lines.empty()) return;

  if (matrix.rows.size() + lines.size() != expected)
    throw TableError(fmt::format(
        "line {}: the row has a label but no values; the table has {} rows with values and {} without, but {} are "
        "expected; write `-` for a missing value, and begin a comment with `#`",
        *lines.begin(), matrix.rows.size(), lines.size(), expected));

  const auto is_restored = [&](const SheetRow& row) { return lines.contains(row.line); };
  for (std::vector<SheetRow>* remarks : {&matrix.preamble, &matrix.notes}) {
    for (const SheetRow& row : *remarks) {
      if (!is_restored(row)) continue;
      report.notes.push_back(fmt::format("line {}: `{}` is read as a row without any value, because {} rows are needed",
                                         row.line, row.cells[0], expected));
      matrix.rows.push_back(row);
    }
    std::erase_if(*remarks, is_restored);
  }
  std::ranges::stable_sort(matrix.rows, {}, &SheetRow::line);
}

}  // namespace

SheetMatrix read_matrix(Sheet sheet, const MatrixShape& shape, FileReport& report) {
  const char separator = sheet.separator;
  SheetMatrix matrix = MatrixLayout(std::move(sheet), shape, report.warnings).find();
  if (!shape.square) restore_empty_rows(matrix, shape.rows, report);

  report.count_rows(matrix.rows, matrix.preamble, separator);
  report.count_rows(matrix.rows, matrix.notes, separator);
  for (std::size_t i = 0; !matrix.rows.empty() && i < std::max(matrix.header.width(), matrix.rows[0].width()); i++)
    if (i != matrix.label_column && !std::ranges::binary_search(matrix.columns, i))
      report.unused.push_back(matrix.header.title(i));
  return matrix;
}

bool is_label_title(const std::string& title) {
  static const std::set<std::string, std::less<>> kTitles{
      "",     "agent", "bidder", "drone", "from",   "id",    "index", "machine", "member", "name",    "no",    "no.",
      "node", "nr",    "number", "place", "region", "robot", "row",   "site",    "truck",  "vehicle", "worker"};
  const std::string name = folded(split_title(title).name);
  const bool plural = name.size() > 1 && name.ends_with('s') && kTitles.contains(name.substr(0, name.size() - 1));
  return kTitles.contains(name) || plural || name.ends_with("_id") || name.ends_with(" id") ||
         name.starts_with("unnamed:") || name.find('\\') != name.npos;
}

bool is_id_title(const std::string& title) {
  return folded(title) == "id";
}

bool counts_up(const std::vector<std::string>& labels) {
  const std::size_t first = !labels.empty() && labels[0] == "1" ? 1 : 0;
  for (std::size_t i = 0; i < labels.size(); i++)
    if (labels[i] != std::to_string(first + i)) return false;
  return !labels.empty();
}

}  // namespace conclave
