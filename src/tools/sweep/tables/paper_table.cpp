#include "tools/sweep/tables/paper_table.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>

#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "tools/sweep/tables/markup_text.hpp"

namespace conclave {

namespace {

/// The characters and lines of `\footnotesize` type that fit a page of the class `article`, beside a caption.
constexpr std::size_t kLatexWidth = 88, kLatexLines = 44, kLatexGap = 2;
/// A longer cell is broken into lines. The first column has the paths of settings, which cannot be broken.
constexpr std::size_t kLatexNameWidth = 56, kLatexCellWidth = 30;
/// LaTeX fails if too many floats wait for their pages.
constexpr std::size_t kLatexQueuedFloatsMax = 12;

/// Joins successive tables that have the same columns. Each heading becomes a row that spans them, or the name of
/// the only row.
std::vector<TextTable> joined_tables(const std::vector<TextTable>& tables) {
  std::vector<TextTable> joined;
  TextRows header;
  for (const TextTable& table : tables) {
    const auto body = table.rows.begin() + static_cast<std::ptrdiff_t>(table.header_rows);
    if (!std::equal(table.rows.begin(), body, header.begin(), header.end())) {
      header.assign(table.rows.begin(), body);
      joined.push_back({"", header, table.header_rows});
      if (std::string& title = joined.back().rows.front().back(); title.empty()) title = "value";
    }

    TextRows& rows = joined.back().rows;
    if (table.rows.end() - body == 1 && body->front().empty() && characters_in(table.heading) <= kLatexNameWidth) {
      rows.emplace_back(*body).front() = table.heading;
    } else {
      rows.push_back({table.heading});
      rows.insert(rows.end(), body, table.rows.end());
    }
  }
  return joined;
}

std::string unindented(const std::string& text) {
  return text.substr(std::min(text.find_first_not_of(' '), text.size()));
}

/// Makes a sentence of each line. The first is the user's title, which keeps its case. An indented line explains a
/// mark.
std::string caption_sentences(const std::vector<std::string>& lines) {
  std::vector<std::string> sentences;
  for (const std::string& line : lines) {
    std::string sentence = unindented(line);
    if (sentence.empty()) continue;

    if (!sentences.empty()) {
      if (const std::size_t gap = sentence.find("  "); line.starts_with(' ') && gap != std::string::npos)
        sentence.replace(gap, 2, " = ");
      if (sentence.front() >= 'a' && sentence.front() <= 'z') sentence.front() += 'A' - 'a';
    }
    sentences.push_back(sentence.ends_with('.') || sentence.ends_with('?') ? sentence : sentence + ".");
  }
  return join_text(sentences, " ");
}

std::string markdown_row(const TextRow& row, std::size_t columns) {
  TextRow cells(columns);
  std::ranges::transform(row, cells.begin(), [](const std::string& cell) { return markdown_text(unindented(cell)); });
  if (row.front().starts_with(' ')) cells.front().insert(0, "&emsp;");
  if (row.size() == 1) cells.front() = "**" + cells.front() + "**";
  return "| " + join_text(cells, " | ") + " |\n";
}

/// Returns the position of the space at which a long title or a value with its deviation can be broken, or npos.
std::size_t cell_break(const std::string& cell, bool is_title) {
  constexpr std::size_t kUnbrokenTitleMax = 12;
  if (!is_title) return cell.ends_with("%)") ? cell.rfind(" (") : std::string::npos;
  if (characters_in(cell) <= kUnbrokenTitleMax) return std::string::npos;

  const std::size_t space = cell.find(' ', cell.size() / 3);
  return space == std::string::npos ? cell.rfind(' ') : space;
}

/// Narrows the columns by continuing their cells in a second row, which has no name.
TextTable with_broken_cells(const TextTable& table) {
  TextTable narrow{table.heading, {}, table.header_rows};
  for (std::size_t i = 0; i < table.rows.size(); i++) {
    TextRow& first = narrow.rows.emplace_back(table.rows[i]);
    TextRow second(first.size());
    for (std::size_t column = 1; column < first.size(); column++) {
      const std::size_t space = cell_break(first[column], i < table.header_rows);
      if (space == std::string::npos) continue;
      second[column] = first[column].substr(space + 1);
      first[column].resize(space);
    }

    if (first == table.rows[i]) continue;
    narrow.rows.push_back(std::move(second));
    if (i < table.header_rows) narrow.header_rows++;
  }
  return narrow;
}

/// Removes the rows that have no value, unless they head other rows.
TextRows without_empty_rows(TextRows rows, std::size_t header_rows) {
  const auto is_value = [](const std::string& cell) { return !cell.empty() && cell != "–"; };
  for (std::size_t i = rows.size(); i-- > header_rows;) {
    const std::string& name = rows[i].front();
    const bool has_next = i + 1 < rows.size() && rows[i + 1].size() > 1;
    const bool heads_indented =
        has_next && !name.empty() && name.front() != ' ' && rows[i + 1].front().starts_with(' ');
    if (heads_indented || (has_next && rows[i].size() == 1)) continue;

    if (std::none_of(rows[i].begin() + 1, rows[i].end(), is_value))
      rows.erase(rows.begin() + static_cast<std::ptrdiff_t>(i));
  }
  return rows;
}

/// Collects tabulars in floats. A float cannot break across pages, so a long table continues in another one.
class LatexFloats {
 public:
  void add(const TextRows& rows, std::size_t header_rows) {
    is_tight_ = split_columns(rows, kLatexWidth, kLatexNameWidth, 2 * kLatexGap).size() > 1;

    const std::span header = std::span(rows).first(header_rows);
    if (lines_ + rows.size() > kLatexLines && !bodies_.back().empty()) begin_float();
    begin_tabular(header);

    for (std::size_t i = header_rows; i < rows.size(); i++) {
      const bool follows_values = i > header_rows && rows[i - 1].size() > 1;
      if (follows_values && lines_ >= kLatexLines && !rows[i].front().empty()) {
        end_tabular();
        begin_float();
        begin_tabular(header);
      } else if (follows_values && rows[i].size() == 1) {
        bodies_.back() += "\\addlinespace\n";
      }
      add_row(rows[i], header.front().size());
    }
    end_tabular();
  }

  const std::vector<std::string>& bodies() const { return bodies_; }

 private:
  void begin_float() {
    bodies_.emplace_back();
    lines_ = 0;
  }

  void begin_tabular(std::span<const TextRow> header) {
    const std::size_t columns = header.front().size();
    bodies_.back() += fmt::format("\\setlength{{\\tabcolsep}}{{{}pt}}\n", is_tight_ ? 3 : 6);
    bodies_.back() +=
        fmt::format("\\par\\medskip\n\\begin{{tabular}}{{@{{}}l{}@{{}}}}\n\\toprule\n", std::string(columns - 1, 'r'));
    for (const TextRow& row : header) add_row(row, columns);
    bodies_.back() += "\\midrule\n";
  }

  void end_tabular() {
    bodies_.back() += "\\bottomrule\n\\end{tabular}\n";
    lines_ += 2;
  }

  void add_row(const TextRow& row, std::size_t columns) {
    TextRow cells;
    std::size_t lines = 1;
    for (const std::string& text : row) {
      const bool is_name = cells.empty();
      const std::size_t width = is_name ? kLatexNameWidth : kLatexCellWidth;
      std::string cell = (text.starts_with(' ') ? "\\quad " : "") + latex_text(unindented(text));
      if (characters_in(text) > width) {
        cell = fmt::format("\\parbox[t]{{{}ex}}{{\\ragged{} {}\\strut}}", width, is_name ? "right" : "left", cell);
        lines = std::max(lines, characters_in(text) / width + 1);
      }
      cells.push_back(std::move(cell));
    }

    if (row.size() == 1)
      cells.front() = fmt::format("\\multicolumn{{{}}}{{@{{}}l}}{{\\itshape {}}}", columns, cells.front());
    bodies_.back() += join_text(cells, " & ") + " \\\\\n";
    lines_ += lines;
  }

  std::vector<std::string> bodies_{""};
  std::size_t lines_ = 0;  ///< The last float has this many lines.
  bool is_tight_ = false;  ///< The current tabular fits only with narrow gaps.
};

}  // namespace

std::string markdown_tables(const CaptionedTables& tables) {
  std::string out;
  for (const TextTable& table : joined_tables(tables.tables)) {
    const std::size_t columns = table.rows.front().size();
    out += markdown_row(table.rows.front(), columns) + "|---|" + join_text(TextRow(columns - 1, "--:|"), "") + "\n";
    for (const TextRow& row : std::span(table.rows).subspan(1)) out += markdown_row(row, columns);
    out += '\n';
  }
  return out + "Table: " + markdown_text(caption_sentences(tables.caption)) + "\n";
}

/// Columns that are too wide for the page continue in a further tabular below, without the rows that are empty there.
std::string latex_tables(const CaptionedTables& tables, const std::string& name) {
  const auto parts_of = [](const TextTable& table) {
    return split_columns(table.rows, kLatexWidth, kLatexNameWidth, kLatexGap);
  };

  LatexFloats floats;
  for (TextTable& table : joined_tables(tables.tables)) {
    if (parts_of(table).size() > 1) table = with_broken_cells(table);

    const std::vector<TextRows> parts = parts_of(table);
    for (const TextRows& part : parts)
      floats.add(parts.size() > 1 ? without_empty_rows(part, table.header_rows) : part, table.header_rows);
  }

  std::string label = name;
  std::ranges::replace_if(
      label, [](char sign) { return !is_letter(sign) && !is_digit(sign) && sign != '_'; }, '-');

  std::string out = "% Needs \\usepackage{booktabs}.\n";
  std::string caption =
      fmt::format("\\caption{{{}}}\n\\label{{tab:{}}}", latex_text(caption_sentences(tables.caption)), label);
  for (std::size_t i = 0; i < floats.bodies().size(); i++) {
    if (i > 0 && i % kLatexQueuedFloatsMax == 0) out += "\\clearpage\n";
    out += fmt::format("\\begin{{table*}}[htbp]\n{}\n\\centering\\footnotesize\n{}\\end{{table*}}\n", caption,
                       floats.bodies()[i]);
    caption = fmt::format("\\caption{{Table~\\ref{{tab:{}}}, continued.}}", label);
  }
  return out;
}

}  // namespace conclave
