#include "simulator/import/graphs/edge_columns.hpp"

#include <fmt/format.h>

#include <charconv>
#include <utility>

namespace conclave {

namespace {

/// The Internet Topology Zoo gives each bandwidth three times.
constexpr std::string_view kRedundantEdgeTitles[] = {"LinkSpeed", "LinkSpeedUnits", "LinkLabel", "LinkNote"};

}  // namespace

std::vector<Column> edge_columns(const EdgeTable& table, const GraphColumns& chosen) {
  std::vector<Column> columns{{.name = "from", .chosen = std::to_string(table.ends[0] + 1)},
                              {.name = "to", .chosen = std::to_string(table.ends[1] + 1)},
                              {.name = "latency",
                               .kind = QuantityKind::duration,
                               .titles = {"latency", "delay", "rtt", "ping", "round_trip", "round_trip_time",
                                          "one_way_latency", "one_way_delay"},
                               .words = {"latency", "delay", "rtt", "ping", "roundtrip", "trip"},
                               .words_with_unit = {"way", "oneway", "owd"},
                               .fallbacks = {"avg"},  // the summary of `ping` has the columns min, avg, max and mdev
                               .chosen = chosen.latency,
                               .option = choice_option("latency"),
                               .default_unit = "ms"},
                              {.name = "bandwidth",
                               .kind = QuantityKind::bandwidth,
                               .titles = {"bandwidth", "bw", "bitrate", "throughput", "LinkSpeedRaw"},
                               .words = {"bandwidth", "bw", "bitrate", "throughput"},
                               .words_with_unit = {"capacity", "rate", "speed"},
                               .chosen = chosen.bandwidth,
                               .option = choice_option("bandwidth")}};
  columns.push_back({.name = "loss",
                     .kind = QuantityKind::probability,
                     .titles = {"packet_loss", "loss", "loss_rate", "packet_loss_rate", "loss_probability"},
                     .chosen = chosen.loss,
                     .option = choice_option("loss"),
                     .ordered = true});
  if (chosen.loss == kNoColumn) columns.back() = {};
  return columns;
}

EdgeValues::EdgeValues(const EdgeTable& edges, std::vector<Column> columns, FileReport& report)
    : columns_(std::move(columns)),
      table_(edges, columns_, report, {.any_column_shows_mark = true, .redundant = kRedundantEdgeTitles}) {
  for (std::size_t field = 0; field < columns_.size(); field++) {
    if (columns_[field].chosen) table_.require(field);
    const Table::Cell first = table_.cell(0, field);
    if (first.source && first.source->match.unit.empty() && title_key(first.source->title) == "linkspeedraw")
      first.source->match.unit = "bps";
  }
}

bool EdgeValues::has_round_trips() const {
  const Table::Source* times = table_.find(EdgeField::latency);
  if (!times) return false;
  const TimeSpan span = time_span_of(times->title);
  if (span != TimeSpan::unstated || columns_[EdgeField::latency].chosen) return span == TimeSpan::round_trip;
  return split_unit(times->title, QuantityKind::duration).key == "avg";
}

template <class Quantity>
std::optional<Quantity> EdgeValues::read(std::size_t row, std::size_t field, std::string_view expected) {
  const Table::Cell cell = table_.cell(row, field);
  if (!cell.has_value()) return std::nullopt;
  Quantity value{};
  if (const std::optional<UnitError> failed = parse(std::string_view(table_.quantity(cell)), value))
    throw CellError(cell.at, fmt::format("in `{}`, {}", cell.source->title, failed->problem),
                    fmt::format("expected {}", expected));
  return value;
}

std::optional<Duration> EdgeValues::time(std::size_t row) {
  return read<Duration>(row, EdgeField::latency, "a number such as `12.5` or a time such as `900us`");
}

std::optional<Bandwidth> EdgeValues::bandwidth(std::size_t row) {
  return read<Bandwidth>(row, EdgeField::bandwidth,
                         "a bandwidth such as `100Mbps`, or a number under a title such as `bandwidth (Mbps)`");
}

std::optional<Probability> EdgeValues::loss(std::size_t row) {
  const Table::Cell cell = table_.cell(row, EdgeField::loss);
  const std::string written = cell.has_value() ? table_.quantity(cell) : "";
  double fraction = -1;
  if (is_number(written)) std::from_chars(written.data(), written.data() + written.size(), fraction);
  if (fraction >= 0 && fraction <= 1) return Probability::of(fraction);
  return read<Probability>(row, EdgeField::loss,
                           "a fraction from 0 to 1, or a percentage under a title such as `loss (%)`; `columns: { "
                           "loss: none }` ignores the column");
}

}  // namespace conclave
