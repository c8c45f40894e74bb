#include "simulator/import/graphs/edge_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <numeric>
#include <optional>
#include <utility>

#include "core/diagnostics.hpp"
#include "core/text/wording.hpp"
#include "simulator/import/tables/sheet_cell.hpp"

namespace conclave {

namespace {

/// Parses a number, and returns 2^32 - 1 if it is larger.
std::uint32_t saturated_number(std::string_view digits) {
  std::uint32_t number = ~std::uint32_t{0};
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

bool names_agents(const GraphFile& graph) {
  return std::any_of(graph.nodes.begin(), graph.nodes.end(),
                     [](const GraphNode& node) { return is_agent_name(node.label); });
}

class EdgeListBuilder {
 public:
  EdgeListBuilder(const GraphFile& graph, const Roster& roster, std::span<const AgentRange> members)
      : graph_(graph), roster_(roster), members_("", {members.begin(), members.end()}, {}) {}

  EdgeList build() {
    out_.report = graph_.table.report;
    out_.report.columns.push_back({graph_.table.header.title(graph_.table.ends[0]), "from", ""});
    out_.report.columns.push_back({graph_.table.header.title(graph_.table.ends[1]), "to", ""});

    choose_ranks();
    for (std::size_t i = 0; i < graph_.edges.size(); i++) add_edge(graph_.edges[i], graph_.table.rows[i]);
    out_.report.drop(graph_.edges.size() - out_.edges.size(), "from a node to itself");
    return std::move(out_);
  }

 private:
  std::optional<std::uint32_t> member_called(const std::string& label) const {
    if (is_whole_number(label) && saturated_number(label) < members_.size()) return saturated_number(label);
    const std::optional<AgentId> id = roster_.agent_called(label);
    return id && members_.contains(*id) ? std::optional(members_.rank(*id)) : std::nullopt;
  }

  void choose_ranks() {
    const GraphNode* unknown = nullptr;  // the first in the file
    for (const GraphNode& node : graph_.nodes) {
      const std::optional<std::uint32_t> rank = member_called(node.label);
      out_.ranks.push_back(rank.value_or(0));
      if (!rank && (!unknown || std::pair(node.line, node.column) < std::pair(unknown->line, unknown->column)))
        unknown = &node;
    }
    if (!unknown) return;

    if (names_agents(graph_))
      throw TableError(
          fmt::format("line {}, column {}: {}", unknown->line, unknown->column, problem_with(unknown->label)));
    if (graph_.nodes.size() != members_.size())
      throw TableError(
          fmt::format("the graph has {} nodes, from `{}` to `{}`, but the overlay has {}; omit the group's `count` to "
                      "take it from the file",
                      graph_.nodes.size(), graph_.nodes.front().label, graph_.nodes.back().label,
                      counted(members_.size(), "member")));
    std::iota(out_.ranks.begin(), out_.ranks.end(), 0);
    out_.renumbered = true;
  }

  void add_edge(OverlayEdge nodes, const SheetRow& row) {
    const OverlayEdge edge{out_.ranks[nodes.from], out_.ranks[nodes.to]};
    if (edge.from != edge.to) {
      out_.edges.push_back(edge);
    } else if (!std::exchange(warned_of_loop_, true)) {
      out_.report.warnings.push_back(fmt::format("line {}: {} is connected to itself; such rows are ignored", row.line,
                                                 roster_.name(members_.member(edge.from))));
    }

    const auto [from, to] = graph_.table.ends;
    // A number beside two names is no node.
    const bool wider = row.width() > to + 1 && !row.cell(to + 1).starts_with('{') &&
                       !(is_number(row.cell(to + 1)) && !is_number(row.cell(from)) && !is_number(row.cell(to)));
    if (wider && graph_.table.ends_guessed && !std::exchange(warned_of_cells_, true))
      out_.report.warnings.push_back(
          fmt::format("line {}: only columns {} and {} are read; to choose the columns, give them "
                      "the titles `from` and `to`",
                      row.line, from + 1, to + 1));
  }

  std::string problem_with(const std::string& label) const {
    if (is_whole_number(label))
      return fmt::format("unknown agent `{}`; the overlay's members are numbered from 0 to {}", label,
                         members_.size() - 1);
    if (!is_agent_name(label))
      return fmt::format("found `{}`, expected an agent's name or a whole number, as in the other rows", label);

    const std::string name = label.substr(0, label.find('['));
    const Group* group = roster_.find(name);
    if (group && members_.contains(group->agents.first))
      return fmt::format("unknown agent `{0}`; expected `{1}[0]` to `{1}[{2}]`", label, name, group->agents.count - 1);
    if (group)
      return fmt::format("`{}` is not a member of this overlay; its group needs `overlay: {{ join: GROUP }}`", label);
    std::vector<std::string> names;
    for (const AgentRange& each : members_.groups()) names.push_back(roster_.group_of(each.first).name);
    return fmt::format("unknown agent `{}`: there is no group `{}`; {}", label, name, suggestion(name, names));
  }

  const GraphFile& graph_;
  const Roster& roster_;
  const Overlay members_;  ///< without edges; it converts between agents and ranks
  bool warned_of_loop_ = false;
  bool warned_of_cells_ = false;
  EdgeList out_;
};

}  // namespace

EdgeList overlay_edges(const GraphFile& graph, const Roster& roster, std::span<const AgentRange> members) {
  return EdgeListBuilder(graph, roster, members).build();
}

std::uint64_t group_size_for(const GraphFile& graph, const std::string& group, std::uint64_t others) {
  if (!names_agents(graph)) return graph.nodes.size() - std::min<std::uint64_t>(graph.nodes.size(), others);
  std::uint64_t size = 0;
  for (const GraphNode& node : graph.nodes)
    if (is_agent_name(node.label) && node.label.starts_with(group + "["))
      size = std::max(size, std::uint64_t{saturated_number(std::string_view(node.label).substr(group.size() + 1))} + 1);
  return size;
}

}  // namespace conclave
