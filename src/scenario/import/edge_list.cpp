#include "scenario/import/edge_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <utility>

#include "core/diagnostics.hpp"
#include "scenario/import/sheet_cell.hpp"

namespace conclave {

namespace {

constexpr std::string_view kEdgeSourceTitles[] = {"from", "source", "src", "fromnodeid", "fromnode", "sourceid"};
constexpr std::string_view kEdgeTargetTitles[] = {"to",          "target",   "dst",    "dest",
                                                  "destination", "tonodeid", "tonode", "targetid"};

/// The first column whose title is one of these, ignoring letter case, spaces and underscores.
std::optional<std::size_t> edge_column(const SheetRow& header, std::span<const std::string_view> titles) {
  for (std::size_t column = 0; column < header.cells.size(); column++) {
    std::string title = folded(header.cells[column]);
    std::erase_if(title, [](char c) { return c == ' ' || c == '_'; });
    if (std::find(titles.begin(), titles.end(), title) != titles.end()) return column;
  }
  return std::nullopt;
}

bool looks_like_agent(std::string_view cell) {
  const std::size_t bracket = cell.find('[');
  if (bracket == std::string_view::npos) return is_whole_number(cell) || is_number(cell);
  return cell.ends_with(']') && is_whole_number(cell.substr(bracket + 1, cell.size() - bracket - 2));
}

std::size_t agent_cells(const SheetRow& row) {
  return static_cast<std::size_t>(std::count_if(row.cells.begin(), row.cells.end(), looks_like_agent));
}

/// `3`, or a whole number as pandas and NumPy write it: `3.0`, `3.000000e+00`. `3.000` is ambiguous.
std::optional<std::uint64_t> member_number(const std::string& cell) {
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
    if (digits.find_first_not_of('0', whole) != std::string::npos) return std::nullopt;
    digits.resize(whole, '0');
  }
  std::uint64_t value = 0;
  const auto [end, failed] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  return failed == std::errc() && end == digits.data() + digits.size() ? std::optional(value) : std::nullopt;
}

/// read_sheet() does not recognise spaces as the separator between names, or before NetworkX's `{'weight': 2}`.
void split_edge_at_spaces(SheetRow& row) {
  const std::string& first = row.cells.front();
  if (row.is_comment() || first.find_first_of(" \t") == std::string::npos) return;
  const std::size_t attributes = first.find('{');
  if (row.filled() > 1 && attributes == std::string::npos) return;
  const std::string_view text = std::string_view(first).substr(0, attributes);
  std::vector<std::string> cells;
  for (std::size_t at = 0; (at = text.find_first_not_of(" \t", at)) != std::string_view::npos;
       at += cells.back().size())
    cells.emplace_back(text.substr(at, text.find_first_of(" \t", at) - at));
  if (cells.size() < 2) return;
  SheetRow split{row.line, std::move(cells)};
  if (looks_like_agent(split.cells[0]) || edge_column(split, kEdgeSourceTitles)) row = std::move(split);
}

class EdgeListReader {
 public:
  EdgeListReader(Sheet sheet, const Roster& roster, std::span<const AgentRange> members)
      : rows_(std::move(sheet.rows)), roster_(roster), members_("", {members.begin(), members.end()}, {}) {
    if (sheet.separator == ',')
      for (SheetRow& row : rows_) split_edge_at_spaces(row);
    // Matrix Market and KONECT files have `%` comments.
    std::erase_if(rows_, [](const SheetRow& row) { return row.is_comment() || row.cell(0).starts_with('%'); });
  }

  EdgeList read() {
    const std::size_t first = find_columns();
    std::size_t end = rows_.size();
    while (end > first && rows_[end - 1].filled() == 1 && agent_cells(rows_[end - 1]) == 0) end--;
    if (first == end) throw TableError(fmt::format("there is no edge; expected rows such as {}", example()));
    for (std::size_t i = first; i < end; i++)
      if (!header_ || rows_[i].cells != header_->cells) read_edge(rows_[i]);
    if (end < rows_.size())
      out_.warnings.push_back(fmt::format("line {}: the text below the edges is ignored", rows_[end].line));
    return std::move(out_);
  }

 private:
  std::string example() const {
    return fmt::format("`0,1` or `{0}[0],{0}[1]`", roster_.group_of(members_.member(0)).name);
  }

  /// Chooses the two columns, and returns the position of the first row of edges.
  std::size_t find_columns() {
    std::size_t first = 0;
    for (; first < rows_.size() && agent_cells(rows_[first]) < 2; first++) {
      const auto source = edge_column(rows_[first], kEdgeSourceTitles);
      const auto target = edge_column(rows_[first], kEdgeTargetTitles);
      if (!source || !target) continue;
      header_ = &rows_[first];
      columns_ = {*source, *target};
      titled_ = true;
      return first + 1;
    }
    if (first == rows_.size()) return 0;  // reading the first row reports what it holds instead of agents
    // pandas numbers the columns if they have no names, and leaves the title of its index empty.
    if (first + 1 < rows_.size() && rows_[first].cell(0).empty() && !rows_[first + 1].cell(0).empty()) {
      header_ = &rows_[first++];
    } else if (first > 0 && rows_[first - 1].filled() >= 2 && agent_cells(rows_[first - 1]) == 0) {
      header_ = &rows_[first - 1];
    }
    const SheetRow& model = header_ ? *header_ : rows_[first];
    std::size_t found = 0;
    for (std::size_t column = 0; found < 2 && column < model.cells.size(); column++)
      if (!model.cells[column].empty()) columns_.at(found++) = column;
    while (!header_ && first > 0 && agent_cells(rows_[first - 1]) > 0) first--;  // edges with a mistake
    for (const SheetRow& row : std::span(rows_).first(first))
      if (&row != header_ && agent_cells(row) > 0)
        out_.warnings.push_back(fmt::format("line {}: the row is ignored, as it does not name two agents", row.line));
    return first;
  }

  void read_edge(const SheetRow& row) {
    const OverlayEdge edge{read_member(row, columns_[0]), read_member(row, columns_[1])};
    if (edge.from != edge.to) {
      out_.edges.push_back(edge);
    } else if (!std::exchange(warned_of_loop_, true)) {
      out_.warnings.push_back(fmt::format("line {}: {} is connected to itself; such rows are ignored", row.line,
                                          roster_.name(members_.member(edge.from))));
    }
    const bool wider = row.width() > columns_[1] + 1 && !row.cell(columns_[1] + 1).starts_with('{');
    if (wider && !titled_ && !std::exchange(warned_of_cells_, true))
      out_.warnings.push_back(
          fmt::format("line {}: only columns {} and {} are read; to choose the columns, give them "
                      "the titles `from` and `to`",
                      row.line, columns_[0] + 1, columns_[1] + 1));
  }

  std::uint32_t read_member(const SheetRow& row, std::size_t column) const {
    const std::string& cell = row.cell(column);
    if (const std::optional<std::uint64_t> number = member_number(cell); number && *number < members_.size())
      return static_cast<std::uint32_t>(*number);
    if (const std::optional<AgentId> id = roster_.agent_called(cell); id && members_.contains(*id))
      return members_.rank(*id);
    throw TableError(fmt::format("line {}, column {}: {}", row.line, column + 1, problem_with(cell)));
  }

  std::string problem_with(const std::string& cell) const {
    if (cell.empty()) return fmt::format("an agent is missing; expected rows such as {}", example());
    if (member_number(cell) || is_whole_number(cell))
      return fmt::format("unknown agent `{}`; the overlay's members are numbered from 0 to {}", cell,
                         members_.size() - 1);
    const std::size_t bracket = cell.find('[');
    if (bracket == std::string::npos)
      return fmt::format("found `{}`, expected an agent's name or a whole number, as in {}", cell, example());
    const std::string name = cell.substr(0, bracket);
    const Group* group = roster_.find(name);
    if (group && members_.contains(group->agents.first))
      return fmt::format("unknown agent `{0}`; expected `{1}[0]` to `{1}[{2}]`", cell, name, group->agents.count - 1);
    if (group)
      return fmt::format("`{}` is not a member of this overlay; its group needs `overlay: {{ join: GROUP }}`", cell);
    std::vector<std::string> names;
    for (const AgentRange& each : members_.groups()) names.push_back(roster_.group_of(each.first).name);
    const std::string hint = suggestion(name, names);
    return fmt::format("unknown agent `{}`: there is no group `{}`{}{}", cell, name, hint.empty() ? "" : "; ", hint);
  }

  std::vector<SheetRow> rows_;
  const Roster& roster_;
  const Overlay members_;  ///< without edges; it converts between agents and ranks
  const SheetRow* header_ = nullptr;
  std::array<std::size_t, 2> columns_{0, 1};
  bool titled_ = false;  ///< the header names the two columns
  bool warned_of_loop_ = false;
  bool warned_of_cells_ = false;
  EdgeList out_;
};

}  // namespace

EdgeList read_edge_list(std::string_view text, const Roster& roster, std::span<const AgentRange> members) {
  return EdgeListReader(read_sheet(text), roster, members).read();
}

}  // namespace conclave
