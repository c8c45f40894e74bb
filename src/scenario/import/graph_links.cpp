#include "scenario/import/graph_links.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <map>
#include <utility>

#include "scenario/import/edge_columns.hpp"

namespace conclave {

namespace {

class GraphLinksBuilder {
 public:
  GraphLinksBuilder(const GraphFile& graph, const GraphColumns& columns, const GraphLinkDefaults& defaults)
      : graph_(graph), defaults_(defaults) {
    out_.warnings = graph.table.warnings;
    choose(times_, columns.latency, time_columns(graph.table), QuantityKind::duration, "latency");
    choose(bandwidths_, columns.bandwidth, bandwidth_columns(graph.table), QuantityKind::bandwidth, "bandwidth");
  }

  GraphLinks build() {
    if (!times_ && !defaults_.latency)
      throw TableError(
          "no column has a title such as `latency_ms` or `rtt (us)`; name one with `columns: { latency: TITLE }`, by "
          "its title or number, or give all edges one `latency`");
    for (std::size_t i = 0; i < graph_.edges.size(); i++)
      if (graph_.edges[i].from != graph_.edges[i].to) add(graph_.edges[i], graph_.table.rows[i]);
    for (const auto& [nodes, given] : directions_) {
      const GraphLink::Direction either = given[0].value_or(given[1].value_or(GraphLink::Direction{}));
      out_.links.push_back({nodes, {given[0].value_or(either), given[1].value_or(either)}});
    }
    if (times_ && (times_->assumed_unit() || times_->column().round_trip))
      out_.notes.push_back(fmt::format("the column `{}` is read as {}{}", times_->column().title,
                                       times_->column().round_trip ? "round-trip times" : "one-way latencies",
                                       times_->assumed_unit() ? " in milliseconds" : ""));
    return std::move(out_);
  }

 private:
  void choose(std::optional<EdgeCells>& cells, const std::optional<std::string>& chosen, std::vector<EdgeColumn> found,
              QuantityKind kind, std::string_view key) {
    if (chosen) found = {chosen_column(graph_.table, *chosen, kind, key)};
    if (found.size() > 1)
      throw TableError(fmt::format("both `{0}` and `{1}` may hold the {2}; choose one with `columns: {{ {2}: {0} }}`",
                                   found[0].title, found[1].title, key));
    if (!found.empty()) cells.emplace(graph_.table, found.front(), out_.warnings);
  }

  GraphLink::Direction read_direction(const SheetRow& row) {
    std::optional<Duration> latency = times_ ? times_->time(row) : std::nullopt;
    if (latency && times_ && times_->column().round_trip) *latency /= 2;
    if (!latency) latency = defaults_.latency;
    if (!latency)
      throw TableError(
          fmt::format("line {}: the edge has no latency; give the platform a `latency` for such edges", row.line));
    const Bandwidth bandwidth =
        (bandwidths_ ? bandwidths_->bandwidth(row) : std::nullopt).value_or(defaults_.bandwidth);
    if (bandwidth.bits_per_second < 8)
      throw TableError(
          fmt::format("line {}: the edge has a bandwidth of {}; expected at least 8bps", row.line, text(bandwidth)));
    return {*latency, bandwidth};
  }

  void add(OverlayEdge edge, const SheetRow& row) {
    const GraphLink::Direction direction = read_direction(row);
    auto& known = directions_[{std::min(edge.from, edge.to), std::max(edge.from, edge.to)}].at(edge.from > edge.to);
    if (directions_.size() > kGraphLinksMax)
      throw TableError(fmt::format("the graph has more than {} edges, the limit for a platform", kGraphLinksMax));
    if (known && *known != direction && !std::exchange(noted_parallel_, true))
      out_.notes.push_back(
          fmt::format("line {}: of several edges from `{}` to `{}`, the one with the lowest latency is used", row.line,
                      graph_.nodes[edge.from].label, graph_.nodes[edge.to].label));
    if (!known || direction.latency < known->latency) known = direction;
  }

  const GraphFile& graph_;
  const GraphLinkDefaults& defaults_;
  GraphLinks out_;
  std::optional<EdgeCells> times_, bandwidths_;
  std::map<std::array<std::uint32_t, 2>, std::array<std::optional<GraphLink::Direction>, 2>> directions_;
  bool noted_parallel_ = false;
};

}  // namespace

GraphLinks graph_links(const GraphFile& graph, const GraphColumns& columns, const GraphLinkDefaults& defaults) {
  return GraphLinksBuilder(graph, columns, defaults).build();
}

}  // namespace conclave
