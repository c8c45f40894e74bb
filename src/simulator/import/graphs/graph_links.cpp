#include "simulator/import/graphs/graph_links.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <utility>

#include "simulator/import/graphs/edge_columns.hpp"
#include "simulator/import/graphs/node_positions.hpp"
#include "simulator/import/tables/sheet_caption.hpp"

namespace conclave {

namespace {

class GraphLinksBuilder {
 public:
  GraphLinksBuilder(const GraphFile& graph, const GraphColumns& columns, const GraphLinkDefaults& defaults)
      : graph_(graph),
        defaults_(defaults),
        out_{{}, graph.table.report},
        values_(graph.table, edge_columns(graph.table, columns), out_.report),
        nodes_(graph.table.node_attributes, position_columns(), out_.report),
        round_trips_(values_.has_round_trips()) {}

  GraphLinks build() {
    const bool has_positions = nodes_.find(0) && nodes_.find(1);
    if (defaults_.latency_per_km && !has_positions)
      throw TableError(
          "`latency_per_km` needs nodes with the attributes `latitude` and `longitude`, in GraphML or GML");
    if (!values_.table().find(EdgeField::latency) && !defaults_.latency && !defaults_.latency_per_km)
      throw TableError(fmt::format(
          "no column has a title such as `latency_ms` or `rtt (us)`; name one with `columns: {{ latency: TITLE }}`, by "
          "its title or number, or give all edges one `latency`{}; {}",
          has_positions ? "; or take latencies from the nodes' coordinates, with `latency_per_km: 5us` for fibre" : "",
          values_.table().other_titles()));

    if (defaults_.latency_per_km) positions_ = read_positions(graph_.table.node_attributes, nodes_);
    for (std::size_t i = 0; i < graph_.edges.size(); i++) {
      if (graph_.edges[i].from != graph_.edges[i].to) {
        add(graph_.edges[i], i);
      } else {
        out_.report.drop(1, "from a node to itself");
      }
    }

    for (const auto& [nodes, given] : directions_) {
      const GraphLink::Direction either = given[0].value_or(given[1].value_or(GraphLink::Direction{}));
      out_.links.push_back({nodes, {given[0].value_or(either), given[1].value_or(either)}});
    }

    report();
    return std::move(out_);
  }

 private:
  void report() {
    values_.table().report_columns();
    nodes_.report_columns();

    std::vector<std::string>& notes = out_.report.notes;
    const Table::Source* times = values_.table().find(EdgeField::latency);
    if (highest_loss_ > 0)
      notes.push_back(
          fmt::format("edges lose up to {:.4g}% of messages until any `heal_at`, by the column `{}`; `columns: {{ "
                      "loss: none }}` ignores it",
                      100 * highest_loss_, values_.table().find(EdgeField::loss)->title));
    if (times && (times->unit_assumed || round_trips_ ||
                  time_span_of(times->title, graph_.table.captions) == TimeSpan::round_trip))
      notes.push_back(fmt::format("the column `{}` is read as {}{}", times->title,
                                  round_trips_ ? "round-trip times" : "one-way latencies",
                                  times->unit_assumed ? " in milliseconds" : ""));

    for (FileReport::Column& column : out_.report.columns)
      if (round_trips_ && column.read_as == "latency") column.read_as = "round-trip time";

    if (defaults_.latency_per_km && by_distance_ == 0)
      notes.emplace_back("`latency_per_km` has no effect: each edge has a latency, or a node without coordinates");
    if (by_default_ > 0 && (times || defaults_.latency_per_km))
      notes.push_back(fmt::format("{} of {} edges take the platform's `latency`", by_default_, graph_.edges.size()));
    if (without_bandwidth_ > 0 && values_.table().find(EdgeField::bandwidth))
      notes.push_back(
          fmt::format("{} of {} edges take the platform's `edge_bandwidth`", without_bandwidth_, graph_.edges.size()));
  }

  std::optional<Duration> latency_of_distance(const SheetRow& row) {
    const auto from = positions_.find(row.cell(graph_.table.ends[0])),
               to = positions_.find(row.cell(graph_.table.ends[1]));
    if (!defaults_.latency_per_km || from == positions_.end() || to == positions_.end()) return std::nullopt;
    by_distance_++;
    return Duration(
        std::llround(distance_km(from->second, to->second) * static_cast<double>(defaults_.latency_per_km->count())));
  }

  GraphLink::Direction read_direction(std::size_t index) {
    const SheetRow& row = graph_.table.rows[index];
    std::optional<Duration> latency = values_.time(index);
    if (latency && round_trips_) *latency /= 2;
    if (!latency) latency = latency_of_distance(row);
    by_default_ += !latency;
    if (!latency) latency = defaults_.latency;
    if (!latency)
      throw TableError(fmt::format("line {}: the edge has no latency{}; give the platform a `latency` for such edges",
                                   row.line, defaults_.latency_per_km ? ", and a node without coordinates" : ""));

    const std::optional<Bandwidth> given = values_.bandwidth(index);
    without_bandwidth_ += !given;
    const Bandwidth bandwidth = given.value_or(defaults_.bandwidth);
    if (bandwidth.bits_per_second < 8)
      throw TableError(
          fmt::format("line {}: the edge has a bandwidth of {}; expected at least 8bps", row.line, text(bandwidth)));

    const Probability loss = values_.loss(index).value_or(Probability());
    highest_loss_ = std::max(highest_loss_, loss.value());
    return {*latency, bandwidth, loss};
  }

  void add(OverlayEdge edge, std::size_t index) {
    const SheetRow& row = graph_.table.rows[index];
    const GraphLink::Direction direction = read_direction(index);
    auto& known = directions_[{std::min(edge.from, edge.to), std::max(edge.from, edge.to)}].at(edge.from > edge.to);
    if (directions_.size() > kGraphLinksMax)
      throw TableError(fmt::format("the graph has more than {} edges, the limit for a platform", kGraphLinksMax));

    if (known) out_.report.drop(1, "parallel edge");
    if (known && *known != direction && !std::exchange(noted_parallel_, true))
      out_.report.notes.push_back(
          fmt::format("line {}: of several edges from `{}` to `{}`, the one with the lowest latency is used", row.line,
                      graph_.nodes[edge.from].label, graph_.nodes[edge.to].label));
    if (!known || direction.latency < known->latency ||
        (direction.latency == known->latency && direction.bandwidth.bits_per_second > known->bandwidth.bits_per_second))
      known = direction;
  }

  const GraphFile& graph_;
  const GraphLinkDefaults& defaults_;
  GraphLinks out_;
  EdgeValues values_;
  Table nodes_;
  const bool round_trips_;
  std::map<std::string, NodePosition> positions_;
  std::size_t by_distance_ = 0, by_default_ = 0;  ///< the numbers of edges whose latency comes from these two sources
  std::map<std::array<std::uint32_t, 2>, std::array<std::optional<GraphLink::Direction>, 2>> directions_;
  std::size_t without_bandwidth_ = 0;
  double highest_loss_ = 0;
  bool noted_parallel_ = false;
};

}  // namespace

GraphLinks graph_links(const GraphFile& graph, const GraphColumns& columns, const GraphLinkDefaults& defaults) {
  return GraphLinksBuilder(graph, columns, defaults).build();
}

}  // namespace conclave
