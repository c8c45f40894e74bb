#include "simulator/import/tables/sheet.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <span>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "simulator/import/datasets/access_log.hpp"
#include "simulator/import/gzip.hpp"
#include "simulator/import/tables/sheet_cell.hpp"
#include "simulator/import/tables/sheet_units.hpp"
#include "simulator/import/tables/timestamp.hpp"
#include "simulator/import/text_decoding.hpp"

namespace conclave {

namespace {

/// Calls `visit` for each part of `text` between separators that holds more than spaces.
template <class Visit>
void each_filled_part(std::string_view text, char separator, const Visit& visit) {
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view part = text.substr(at, text.find(separator, at) - at);
    if (const std::size_t first = part.find_first_not_of(' '); first != part.npos) visit(part.substr(first));
    at += part.size() + 1;
  }
}

bool has_outside_quotes(std::string_view line, char wanted) {
  bool quoted = false;
  for (const char c : line) {
    if (c == '"') quoted = !quoted;
    if (c == wanted && !quoted) return true;
  }
  return false;
}

std::size_t count_data(std::string_view line, char separator) {
  std::size_t count = 0;
  each_filled_part(line, separator, [&](std::string_view part) { count += is_datum(std::string(part)); });
  return count;
}

/// Evidence about the separator, collected line by line.
class SeparatorCounts {
 public:
  void add(std::string_view line) {
    semicolons_ += has_outside_quotes(line, ';');
    tabs_ += has_outside_quotes(line, '\t');
    commas_ += line.find(',') != line.npos;
    lines_++;
    if (commas_ == 0) add_fields(line);
    if (spaced_labels_) add_labels(line);

    if (!has_outside_quotes(line, '|')) return;
    bars_++;
    if (line.find(',') != line.npos && count_data(line, '|') > 2 && count_data(line, ',') == 0) barred_lists_++;
    spaced_bars_ = spaced_bars_ || line.find(" | ") != line.npos;
    if (!barred_numbers_)
      each_filled_part(line, '|', [&](std::string_view part) { barred_numbers_ |= is_digit(part[0]); });
  }

  bool empty() const { return lines_ == 0; }

  char separator() const {
    // Commas count last, because tables with semicolons or tabs may hold decimal commas.
    if (2 * semicolons_ > lines_) return ';';
    if (2 * tabs_ > lines_) return '\t';
    if (semicolons_ > std::max<std::size_t>(commas_, 1)) return ';';  // below several title lines
    if (tabs_ > std::max<std::size_t>(commas_, 1)) return '\t';

    const bool spaces = commas_ == 0 && (only_values_ || (aligned_ && lines_ > 1));
    const bool bars = bars_ == lines_ || (2 * bars_ >= lines_ && bars_ > 1 && barred_numbers_);
    if (bars && (commas_ < bars_ || 2 * barred_lists_ > lines_) && (!spaces || spaced_bars_)) return '|';
    return spaces || (spaced_labels_ && has_comma_labels_) ? ' ' : ',';
  }

 private:
  void add_fields(std::string_view line) {
    std::size_t fields = 0;
    bool ends_with_value = false;
    each_filled_part(line, ' ', [&](std::string_view field) {
      fields++;
      ends_with_value = is_number(field) || is_missing(field) || is_infinite(field);
      only_values_ = only_values_ && ends_with_value;
    });

    // `Reserve (EUR)` is the title of a single column.
    const bool fits = lines_ == 1 ? line.find_first_of("([") == line.npos : ends_with_value;
    aligned_ = aligned_ && fields > 1 && fits;
  }

  /// Looks for rows such as `Bern,+CH Gent,+BE 6`, whose commas are parts of labels.
  void add_labels(std::string_view line) {
    std::size_t fields = 0, with_comma = 0;
    each_filled_part(line, ' ', [&](std::string_view field) {
      with_comma += ++fields <= 2 && field.find(',') != field.npos;
      spaced_labels_ = spaced_labels_ && !field.starts_with(',') && !field.ends_with(',');
    });
    each_filled_part(line, ',', [&](std::string_view cell) { spaced_labels_ = spaced_labels_ && !scan_number(cell); });
    spaced_labels_ = spaced_labels_ && line.find('"') == line.npos && (lines_ == 1 || fields == label_fields_);
    label_fields_ = fields;
    has_comma_labels_ = has_comma_labels_ || with_comma == 2;
  }

  std::size_t lines_ = 0, semicolons_ = 0, tabs_ = 0, commas_ = 0, bars_ = 0, label_fields_ = 0;
  std::size_t barred_lists_ = 0;  ///< lines whose commas are within fields, such as `7|12|cpu=12,node=1|60`
  bool spaced_bars_ = false, barred_numbers_ = false;
  bool spaced_labels_ = true;  ///< spaces give equal rows, and commas give no number
  bool has_comma_labels_ = false;
  bool only_values_ = true;
  bool aligned_ = true;  ///< every line has several fields, and all lines below the first end with a value
};

char most_frequent_separator(std::string_view text) {
  SeparatorCounts counts;
  each_filled_part(text, '\n', [&](std::string_view line) {
    if (!line.starts_with('#') && !line.starts_with("```")) counts.add(line);
  });
  if (counts.empty()) each_filled_part(text, '\n', [&](std::string_view line) { counts.add(line); });
  return counts.separator();
}

/// Splits by RFC 4180: a quoted cell may hold separators and line ends, and two quotes stand for one.
class RowSplitter {
 public:
  /// A `sample` may end anywhere, even within quotes.
  RowSplitter(std::string_view text, char separator, bool sample = false)
      : text_(text), separator_(separator), sample_(sample) {}

  Sheet split() {
    constexpr std::size_t kSampleRows = 250;
    for (; at_ < text_.size() && !(sample_ && rows_.size() == kSampleRows); line_++) {
      if (read_fields()) continue;
      SheetRow row = read_row();
      const bool fence = row.width() == 1 && row.cells[0].starts_with("```");  // copied from Markdown
      if (row.filled() > 0 && !fence && !is_markdown_rule(row)) rows_.push_back(under_header(std::move(row)));
    }
    return {separator_, std::move(rows_), !fields_.empty()};
  }

 private:
  /// W3C's `#Fields:` and Zeek's `#fields` have a separator of their own. A later one can add or move columns.
  bool read_fields() {
    const std::string keyword = folded(text_.substr(at_, 8));
    if (keyword != "#fields:" && keyword != "#fields\t") return false;

    const std::string_view line = text_.substr(at_ + 8, text_.find('\n', at_) - at_ - 8);
    at_ += keyword.size() + line.size() + 1;
    if (fields_.empty()) {
      header_ = rows_.size();
      rows_.push_back({line_, {}});
    }

    order_.clear();
    const std::size_t mark = line.find_first_of("\t,");
    each_filled_part(line, mark == line.npos ? ' ' : line[mark], [&](std::string_view title) {
      const auto [field, added] = fields_.try_emplace(trimmed(title), fields_.size());
      if (added) rows_[header_].cells.push_back(field->first);
      order_.push_back(field->second);
    });
    if (fields_.empty()) rows_.pop_back();
    return true;
  }

  SheetRow under_header(SheetRow row) {
    if (row.is_comment() || row.cells.size() > order_.size()) return row;
    SheetRow moved{row.line, {}};
    for (std::size_t i = 0; i < row.cells.size(); i++) {
      moved.cells.resize(std::max(moved.cells.size(), order_[i] + 1));
      moved.cells[order_[i]] = std::move(row.cells[i]);
    }
    cells_ += moved.cells.size() - row.cells.size();
    return moved;
  }

  bool is_markdown_rule(const SheetRow& row) const {
    return separator_ == '|' && std::ranges::all_of(row.cells, [](const std::string& cell) {
             return cell.empty() || (cell.size() > 1 && cell.find_first_not_of("-:+") == std::string::npos);
           });
  }

  SheetRow read_row() {
    SheetRow row{line_, {}};
    skip_spaces();
    // A stray quote in a comment must not swallow the following lines.
    const bool comment = text_.substr(at_).starts_with('#');
    const std::size_t end = comment ? std::min(text_.find('\n', at_), text_.size()) : text_.size();

    do {
      std::string cell = read_cell(end, comment);
      if (separator_ != ' ' || !cell.empty() || (at_ > 0 && text_[at_ - 1] == '"'))
        row.cells.push_back(std::move(cell));
      if (++cells_ > kSheetCellsMax) throw TableError(fmt::format("the table has more than {} cells", kSheetCellsMax));
    } while (at_ < text_.size() && text_[at_++] != '\n');
    return row;
  }

  std::string read_cell(std::size_t end, bool comment) {
    std::string cell;
    skip_spaces();
    if (at_ < end && text_[at_] == '"') cell = read_quoted(end, comment);
    for (; at_ < end && text_[at_] != separator_ && text_[at_] != '\n'; at_++) cell += text_[at_];
    return trimmed(cell);
  }

  std::string read_quoted(std::size_t end, bool comment) {
    const std::size_t first_line = line_;
    std::string cell;
    for (at_++; at_ < end; at_++) {
      if (text_[at_] == '"' && (++at_ == end || text_[at_] != '"')) return cell;
      line_ += text_[at_] == '\n';
      cell += text_[at_];
    }
    if (!comment && !sample_)
      throw TableError(fmt::format("line {}: a cell begins with `\"` but has no closing quote", first_line));
    return cell;
  }

  void skip_spaces() {
    while (at_ < text_.size() && (text_[at_] == ' ' || (text_[at_] == '\t' && separator_ != '\t'))) at_++;
  }

  const std::string_view text_;
  const char separator_;
  const bool sample_;
  std::size_t at_ = 0, line_ = 1, cells_ = 0, header_ = 0;
  std::vector<SheetRow> rows_;
  std::map<std::string, std::size_t> fields_;  ///< the columns of a log, by title
  std::vector<std::size_t> order_;             ///< the columns that the log's latest header names
};

/// The score of the best header whose width at least half of the rows below it have. Any text splits into one cell,
/// and into words, so a separator that is not the most `frequent` one must not split a value or keep another one.
std::size_t header_fit(const Sheet& sample, const HeaderScore& score, bool frequent) {
  const bool words = sample.separator == ' ' && !frequent && !sample.log;
  const auto is_joined = [](const std::string& cell) { return cell.find_first_of(",;\t|") != cell.npos; };
  std::size_t best = 0;
  for (std::size_t i = 0; i + 1 < sample.rows.size(); i++) {
    if (sample.log && sample.rows[i].is_comment()) continue;
    const SheetRow header = uncommented(sample.rows[i], sample.separator), &next = sample.rows[i + 1];
    if ((header.filled() < 2 && !frequent) || holds_data(header)) continue;
    if (words && (std::ranges::any_of(header.cells, is_joined) || is_joined(next.cell(0)) ||
                  is_datum(join_text(next.cells, " "))))
      continue;

    std::size_t rows = 0, fitting = 0;
    for (const SheetRow& row : std::span(sample.rows).subspan(i + 1)) {
      const bool wide = row.cells.size() >= header.width() && row.width() <= header.cells.size();
      if (row.is_comment()) continue;
      rows++;
      fitting += wide;
      if (sample.log) fitting += std::min(row.cells.size(), header.cells.size()) + holds_data(row);
    }

    if (sample.log) return fitting;  // its header is known, and its rows can differ in width
    if (fitting > 0 && 2 * fitting >= rows) best = std::max(best, score(header));
    if (best > 0 && !sample.rows[i].is_comment() && holds_data(next)) break;
  }
  return best;
}

/// The header decides the separator, because the text in cells can hold any character. Counting decides only between
/// equal headers, or without one.
char find_separator(std::string_view text, const HeaderScore& score) {
  constexpr std::size_t kSampleBytes = 1 << 18;
  const char frequent = most_frequent_separator(text);
  const std::string_view sample = text.substr(0, kSampleBytes);
  const auto fit_of = [&](char each) {
    return header_fit(RowSplitter(sample, each, true).split(), score, each == frequent);
  };

  std::pair<std::size_t, char> best{0, frequent};
  for (const char each : std::string_view(";\t,| ")) {
    const std::size_t fit = score && each != frequent && sample.find(each) != sample.npos ? fit_of(each) : 0;
    if (fit > best.first) best = {fit, each};
  }
  return best.first > 0 && best.first > fit_of(frequent) ? best.second : frequent;
}

/// Lines at the top that begin with `;` are comments, if the rows below them have no semicolon.
std::string with_plain_comments(std::string text) {
  std::string_view rows = text;
  while (rows.starts_with(';') || rows.starts_with('\n')) take_line(rows);
  if (rows.empty() || rows.size() == text.size() || rows.find(';') != rows.npos) return text;
  for (std::size_t at = 0; at < text.size() - rows.size(); at = text.find('\n', at) + 1)
    if (text[at] == ';') text[at] = '#';
  return text;
}

/// Removes the empty cells that Markdown's bars at both ends of each row have made.
void remove_frame(std::vector<SheetRow>& rows) {
  const auto is_framed = [](const SheetRow& row) {
    return row.cells.size() > 2 && row.cells.front().empty() && row.cells.back().empty();
  };
  if (!std::ranges::all_of(rows, [&](const SheetRow& row) { return row.cells.size() == 1 || is_framed(row); })) return;
  for (SheetRow& row : rows)
    if (is_framed(row)) row.cells = {row.cells.begin() + 1, row.cells.end() - 1};
}

/// Removes Markdown's marks from cells such as `**Dallas**` and `**RTT** (ms)`.
void remove_bold(std::vector<SheetRow>& rows) {
  for (SheetRow& row : rows) {
    for (std::string& cell : row.cells) {
      const std::size_t end = cell.starts_with("**") ? cell.find('*', 2) : std::string::npos;
      if (end != std::string::npos && end > 2 && cell[2] != ' ' && cell.compare(end, 2, "**") == 0)
        cell = trimmed(cell.substr(2, end - 2) + cell.substr(end + 2));
    }
  }
}

}  // namespace

std::string decoded_text(std::string_view text) {
  return decode_text(unpacked(text), TextForm::composed, ", export a workbook as CSV, or unpack an archive");
}

const std::string& SheetRow::cell(std::size_t column) const {
  static const std::string kEmpty;
  return column < cells.size() ? cells[column] : kEmpty;
}

std::size_t SheetRow::filled() const {
  return static_cast<std::size_t>(
      std::count_if(cells.begin(), cells.end(), [](const std::string& text) { return !text.empty(); }));
}

std::size_t SheetRow::width() const {
  std::size_t width = cells.size();
  while (width > 0 && cells[width - 1].empty()) width--;
  return width;
}

bool SheetRow::is_comment() const {
  return cell(0).starts_with('#') && !is_spreadsheet_error(cell(0));
}

SheetRow uncommented(SheetRow row, char separator) {
  if (!row.is_comment()) return row;
  row.cells[0] = trimmed(std::string_view(row.cells[0]).substr(1));
  if (separator == ' ' && row.cells[0].empty()) row.cells.erase(row.cells.begin());
  return row;
}

bool is_datum(const std::string& cell) {
  const std::optional<WrittenNumber> number = scan_number(cell);
  return (number && (number->suffix.empty() || is_any_unit(number->suffix))) || scan_timestamp(cell);
}

bool holds_data(const SheetRow& row) {
  return std::ranges::any_of(row.cells, is_datum);
}

Sheet read_sheet(std::string_view text, const HeaderScore& score, char separator) {
  const std::string plain = with_plain_comments(decoded_text(text));
  if (static_cast<std::size_t>(std::count(plain.begin(), plain.end(), '\n')) > kSheetLinesMax)
    throw TableError(fmt::format("the table has more than {} lines", kSheetLinesMax));
  if (is_access_log(plain)) return read_access_log(plain);

  std::string_view rest = plain;
  if (rest.starts_with("sep=") && rest.size() > 4 && rest[4] != '\n') {  // Excel's declaration of the separator
    separator = rest[4];
    rest.remove_prefix(std::min(rest.find('\n'), rest.size()));
  } else if (separator == 0) {
    separator = find_separator(rest, score);
  }

  Sheet sheet = RowSplitter(rest, separator).split();
  if (separator == '|') {
    remove_frame(sheet.rows);
    remove_bold(sheet.rows);
  }
  return sheet;
}

std::string_view take_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line;
}

}  // namespace conclave
