// Edge lists as CSV, TSV or whitespace-separated text: finds the header, the two columns of nodes and the rows of
// edges.

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <span>

#include "core/diagnostics.hpp"
#include "simulator/import/graphs/edge_table.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

using EdgeEnds = std::array<std::size_t, 2>;

constexpr std::string_view kEdgeSourceTitles[] = {"from", "source", "src", "fromnodeid", "fromnode", "sourceid"};
constexpr std::string_view kEdgeTargetTitles[] = {"to",          "target",   "dst",    "dest",
                                                  "destination", "tonodeid", "tonode", "targetid"};
/// Two titles also name the ends if they differ only by such a pair: `node1_pub` and `node2_pub`.
constexpr std::pair<std::string_view, std::string_view> kEdgeTitlePairs[] = {
    {"from", "to"},  {"source", "target"}, {"source", "destination"}, {"source", "dest"},     {"src", "dst"},
    {"src", "dest"}, {"start", "end"},     {"origin", "destination"}, {"sender", "receiver"}, {"provider", "customer"},
    {"1", "2"},      {"nodea", "nodeb"}};
/// A header of named nodes is sought among this many rows, and this many of its columns.
constexpr std::size_t kEdgeHeaderRowsMax = 30;
constexpr std::size_t kEdgeTitlesMax = 200;

/// The column with this title or number.
std::optional<std::size_t> find_chosen_column(const SheetRow& header, const std::string& chosen) {
  if (const std::optional<std::size_t> position = chosen_position(chosen)) return position;
  const Column wanted{.chosen = chosen};
  for (std::size_t column = 0; column < header.cells.size(); column++)
    if (!match_title({&wanted, 1}, header.cells[column]).empty()) return column;
  return std::nullopt;
}

/// `Source:` begins a footnote.
std::string edge_title_key(const std::string& cell) {
  return cell.ends_with(':') ? "" : title_key(cell);
}

std::optional<std::size_t> edge_column(const SheetRow& header, std::span<const std::string_view> titles) {
  for (std::size_t column = 0; column < header.cells.size(); column++)
    if (std::find(titles.begin(), titles.end(), edge_title_key(header.cells[column])) != titles.end()) return column;
  return std::nullopt;
}

std::optional<EdgeEnds> usual_ends(const SheetRow& header) {
  const auto source = edge_column(header, kEdgeSourceTitles), target = edge_column(header, kEdgeTargetTitles);
  return source && target ? std::optional(EdgeEnds{*source, *target}) : std::nullopt;
}

bool looks_like_agent(std::string_view cell) {
  return is_agent_name(cell) || is_whole_number(cell) || is_number(cell);
}

std::size_t agent_cells(const SheetRow& row) {
  return static_cast<std::size_t>(std::count_if(row.cells.begin(), row.cells.end(), looks_like_agent));
}

std::optional<EdgeEnds> paired_ends(const SheetRow& header) {
  std::vector<std::string> titles;
  for (const std::string& cell : header.cells) {
    if (titles.size() == kEdgeTitlesMax) break;
    titles.push_back(scan_number(cell) || is_agent_name(cell) ? "" : edge_title_key(cell));
  }

  for (const auto& [source, target] : kEdgeTitlePairs) {
    for (std::size_t column = 0; column < titles.size(); column++) {
      std::string title = titles[column];
      const std::size_t at = title.find(source);
      if (at == std::string::npos) continue;
      const auto other = std::find(titles.begin(), titles.end(), title.replace(at, source.size(), target));
      if (other != titles.end()) return EdgeEnds{column, static_cast<std::size_t>(other - titles.begin())};
    }
  }
  return std::nullopt;
}

/// Columns of a matrix are often numbered alike, `us-east-1` and `us-east-2`, and so are nodes.
std::optional<EdgeEnds> named_ends(const SheetRow& row) {
  const std::optional<EdgeEnds> ends = usual_ends(row) ? usual_ends(row) : paired_ends(row);
  return ends && row.cell((*ends)[0]).find('1') == std::string::npos ? ends : std::nullopt;
}

/// The position of a comment that has the titles of the row below it, as NumPy and SNAP write them.
std::optional<std::size_t> header_in_comment(const Sheet& sheet) {
  const auto first = std::ranges::find_if_not(sheet.rows, &SheetRow::is_comment);
  if (first == sheet.rows.begin() || first == sheet.rows.end() || !holds_data(*first)) return std::nullopt;

  const SheetRow titles = uncommented(first[-1], sheet.separator);
  const std::optional<EdgeEnds> ends = named_ends(titles);
  if (!ends || (*ends)[1] != (*ends)[0] + 1 || titles.width() != first->width()) return std::nullopt;
  return static_cast<std::size_t>(first - sheet.rows.begin()) - 1;
}

EdgeEnds first_filled(const SheetRow& row) {
  EdgeEnds ends{0, 1};
  for (std::size_t column = 0, found = 0; found < 2 && column < row.cells.size(); column++)
    if (!row.cells[column].empty()) ends.at(found++) = column;
  if (ends[1] <= ends[0]) ends[1] = ends[0] + 1;
  return ends;
}

/// The words of a row whose separator read_sheet() has not recognised: spaces between names, or before NetworkX's
/// `{'weight': 2}`. Empty for any other row.
std::vector<std::string> spaced_cells(const SheetRow& row) {
  const std::string& first = row.cells.front();
  const std::size_t attributes = first.find('{');
  if (first.find_first_of(" \t") == std::string::npos || (row.filled() > 1 && attributes == std::string::npos))
    return {};

  const std::string_view text = std::string_view(first).substr(0, attributes);
  std::vector<std::string> cells;
  for (std::size_t at = 0; (at = text.find_first_not_of(" \t", at)) != std::string_view::npos;
       at += cells.back().size())
    cells.emplace_back(text.substr(at, text.find_first_of(" \t", at) - at));
  if (cells.size() < 2) cells.clear();
  return cells;
}

/// A row of words is split only if most rows are such and few have numbers. Otherwise it is a title or a footnote.
void split_edges_at_spaces(std::vector<SheetRow>& rows) {
  std::size_t of_words = 0;
  for (SheetRow& row : rows) {
    SheetRow split{row.line, spaced_cells(row)};
    if (split.cells.empty()) continue;
    if (looks_like_agent(split.cells[0]) || edge_column(split, kEdgeSourceTitles)) {
      row = std::move(split);
    } else {
      of_words++;
    }
  }

  const auto numbered = [](const SheetRow& row) {
    return looks_like_agent(row.cell(0)) && looks_like_agent(row.cell(1));
  };
  const auto of_numbers = static_cast<std::size_t>(std::count_if(rows.begin(), rows.end(), numbered));
  if (2 * of_words < rows.size() || 10 * of_numbers >= rows.size()) return;
  for (SheetRow& row : rows)
    if (std::vector<std::string> cells = spaced_cells(row); !cells.empty()) row.cells = std::move(cells);
}

class EdgeRowsReader {
 public:
  EdgeRowsReader(Sheet sheet, const GraphColumns& chosen) : chosen_(chosen) {
    if (const std::optional<std::size_t> header = header_in_comment(sheet))
      sheet.rows[*header] = uncommented(sheet.rows[*header], sheet.separator);
    rows_ = std::move(sheet.rows);
    out_.separator = sheet.separator;

    // KONECT files have `%` comments.
    const auto is_comment = [](const SheetRow& row) { return row.is_comment() || row.cell(0).starts_with('%'); };
    std::ranges::copy_if(rows_, std::back_inserter(out_.captions), is_comment);
    std::erase_if(rows_, is_comment);
    if (sheet.separator == ',') split_edges_at_spaces(rows_);
  }

  EdgeTable read() {
    const bool numbered = has_numbered_nodes();
    const std::optional<std::size_t> below_titles = find_titles(numbered);
    out_.ends_guessed = !below_titles && !chosen_.from && !chosen_.to;
    std::size_t first = below_titles ? *below_titles : numbered ? find_numbered_rows() : find_named_rows();
    if (!below_titles) out_.ends = {chosen_end(chosen_.from, "from", 0), chosen_end(chosen_.to, "to", 1)};
    if (below_titles && first < rows_.size() && take_units(rows_[first])) first++;

    std::size_t end = rows_.size();
    while (end > first && rows_[end - 1].filled() == 1 && agent_cells(rows_[end - 1]) == 0) end--;
    if (end > first && end < rows_.size())
      out_.report.warnings.push_back(fmt::format("line {}: the text below the edges is ignored", rows_[end].line));

    for (std::size_t i = 0; i < rows_.size(); i++)
      if ((i < first && rows_[i].line < out_.header.line) || i >= end) out_.captions.push_back(rows_[i]);
    for (std::size_t i = first; i < end; i++)
      if (rows_[i].cells != out_.header.cells) out_.rows.push_back(std::move(rows_[i]));
    out_.report.skip(end - first - out_.rows.size(), "repeated header");
    if (out_.header.cells.empty()) out_.report.skip(first, "above the edges");
    return std::move(out_);
  }

 private:
  /// Whether the rows begin with two numbers or agents' names: the last one, or a third of all.
  bool has_numbered_nodes() const {
    const auto is_node = [](const std::string& cell) { return is_agent_name(cell) || node_number(cell); };
    std::size_t rows = 0, numbered = 0;
    bool last = false;
    for (const SheetRow& row : rows_) {
      if (row.filled() < 2) continue;
      const EdgeEnds ends = first_filled(row);
      last = is_node(row.cell(ends[0])) && is_node(row.cell(ends[1]));
      rows++;
      numbered += last;
    }
    return last || 3 * numbered >= rows;
  }

  /// Whether another row has one of this row's two cells as a node.
  bool reappears(const SheetRow& row, EdgeEnds ends) const {
    const auto is_own = [&](const std::string& cell) { return cell == row.cell(ends[0]) || cell == row.cell(ends[1]); };
    return std::any_of(rows_.begin(), rows_.end(), [&](const SheetRow& other) {
      return other.cells != row.cells && (is_own(other.cell(ends[0])) || is_own(other.cell(ends[1])));
    });
  }

  std::optional<EdgeEnds> titled_ends(const SheetRow& row, bool may_be_paired) const {
    std::optional<EdgeEnds> ends = usual_ends(row);
    if (!ends && may_be_paired) {
      ends = paired_ends(row);
      if (ends && (rows_.size() == 1 || reappears(row, *ends))) ends.reset();
    }

    std::array<std::optional<std::size_t>, 2> found;
    bool by_title = ends.has_value();
    for (const std::size_t i : {0u, 1u}) {
      const std::optional<std::string>& chosen = i == 0 ? chosen_.from : chosen_.to;
      found.at(i) = chosen ? find_chosen_column(row, *chosen) : ends ? std::optional(ends->at(i)) : std::nullopt;
      by_title = by_title || (chosen && !is_whole_number(*chosen));
    }
    return by_title && found[0] && found[1] ? std::optional(EdgeEnds{*found[0], *found[1]}) : std::nullopt;
  }

  /// Returns the position of the first row below a header that names the two columns.
  std::optional<std::size_t> find_titles(bool numbered) {
    for (std::size_t i = 0; i < rows_.size() && (numbered ? agent_cells(rows_[i]) < 2 : i < kEdgeHeaderRowsMax); i++) {
      const std::optional<EdgeEnds> ends = titled_ends(rows_[i], i < kEdgeHeaderRowsMax);
      if (!ends) continue;
      out_.header = rows_[i];
      out_.ends = *ends;
      return i + 1;
    }
    return std::nullopt;
  }

  bool take_units(const SheetRow& row) {
    const auto is_label = [&](std::size_t column) { return is_units_label(row.cell(column)); };
    if (!is_label(out_.ends[0]) || !is_label(out_.ends[1]) || agent_cells(row) > 0) return false;
    out_.units = row;
    return true;
  }

  /// pandas numbers the columns if they have no names, and leaves the title of its index empty.
  bool is_pandas_header(std::size_t row) const {
    return row + 1 < rows_.size() && rows_[row].cell(0).empty() && !rows_[row + 1].cell(0).empty();
  }

  /// Returns the position of the first row of edges.
  std::size_t find_numbered_rows() {
    std::size_t first = 0;
    while (first < rows_.size() && agent_cells(rows_[first]) < 2) first++;
    if (first == rows_.size()) return 0;

    const SheetRow* header = nullptr;
    if (is_pandas_header(first)) {
      header = &rows_[first++];
    } else if (first > 0 && rows_[first - 1].filled() >= 2 && agent_cells(rows_[first - 1]) == 0) {
      header = &rows_[first - 1];
    }
    out_.ends = first_filled(header ? *header : rows_[first]);

    while (!header && first > 0 && agent_cells(rows_[first - 1]) > 0) first--;  // edges with a mistake
    for (const SheetRow& row : std::span(rows_).first(first))
      if (&row != header && agent_cells(row) > 0)
        out_.report.warnings.push_back(
            fmt::format("line {}: the row is ignored, as it does not name two agents", row.line));
    if (header) out_.header = *header;
    return first;
  }

  /// Names cannot be told from titles, except that an edge whose nodes are in no other edge is unlikely.
  std::size_t find_named_rows() {
    std::size_t first = 0;
    while (rows_[first].filled() < 2) first++;
    out_.ends = first_filled(rows_[first]);
    if (is_pandas_header(first)) {
      out_.header = rows_[first];
      return first + 1;
    }

    for (std::size_t i = first; i < std::min(rows_.size(), first + kEdgeHeaderRowsMax); i++) {
      if (rows_[i].filled() < 2 || !reappears(rows_[i], first_filled(rows_[i]))) continue;
      if (i == first) break;
      out_.ends = first_filled(rows_[i]);
      out_.header = rows_[i - 1];
      out_.report.warnings.push_back(
          fmt::format("line {}: the edges are taken to begin here, and the rows above to be titles; to be sure, give "
                      "the columns the titles `from` and `to`",
                      rows_[i].line));
      return i;
    }
    return first;
  }

  std::size_t chosen_end(const std::optional<std::string>& chosen, std::string_view key, std::size_t end) const {
    if (!chosen) return out_.ends.at(end);
    if (const std::optional<std::size_t> column = find_chosen_column(out_.header, *chosen)) return *column;
    const std::vector<std::string>& titles =
        (out_.header.cells.empty() && !rows_.empty() ? rows_[0] : out_.header).cells;
    throw TableError(fmt::format("`columns.{}`: there is no column `{}`{}{}", key, *chosen, titles.empty() ? "" : "; ",
                                 suggestion(*chosen, titles)));
  }

  std::vector<SheetRow> rows_;
  const GraphColumns& chosen_;
  EdgeTable out_;
};

}  // namespace

Sheet read_edge_sheet(std::string_view text, const GraphColumns& chosen) {
  return read_sheet(text, [&](const SheetRow& row) -> std::size_t {
    const auto is_titled = [&](const std::optional<std::string>& end) {
      return end && !chosen_position(*end) && find_chosen_column(row, *end);
    };
    return is_titled(chosen.from) || is_titled(chosen.to) || named_ends(row) || (row.line == 1 && paired_ends(row));
  });
}

EdgeTable read_edge_rows(Sheet sheet, const GraphColumns& chosen) {
  return EdgeRowsReader(std::move(sheet), chosen).read();
}

bool has_edge_titles(const Sheet& sheet) {
  const auto top = std::span(sheet.rows).first(std::min(sheet.rows.size(), kEdgeHeaderRowsMax));
  return header_in_comment(sheet) ||
         std::ranges::any_of(top, [](const SheetRow& row) { return !row.is_comment() && named_ends(row); });
}

std::optional<std::string> node_number(const std::string& cell) {
  std::string digits = cell;
  if (!is_whole_number(cell)) {
    const std::optional<WrittenNumber> number = scan_number(cell);
    if (!number || number->negative || !number->suffix.empty() || number->mark == WrittenNumber::Mark::ambiguous)
      return std::nullopt;
    digits = number->mantissa;
    const std::size_t mark = std::min(digits.find_first_of(".,"), digits.size());
    digits.erase(mark, 1);

    constexpr int kExponentMax = 18;
    if (number->exponent < 0 || number->exponent > kExponentMax) return std::nullopt;
    const std::size_t whole = mark + static_cast<std::size_t>(number->exponent);
    if (whole == 0 || digits.find_first_not_of('0', whole) != std::string::npos) return std::nullopt;
    digits.resize(whole, '0');
    if (!is_whole_number(digits)) return std::nullopt;
  }
  return digits.substr(std::min(digits.find_first_not_of('0'), digits.size() - 1));
}

bool is_agent_name(std::string_view cell) {
  const std::size_t bracket = cell.find('[');
  return bracket != std::string_view::npos && cell.ends_with(']') &&
         is_whole_number(cell.substr(bracket + 1, cell.size() - bracket - 2));
}

}  // namespace conclave
