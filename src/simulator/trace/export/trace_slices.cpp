#include "simulator/trace/export/trace_slices.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <fstream>
#include <optional>
#include <tuple>

#include "core/faults/fault_events.hpp"
#include "core/text/json.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "simulator/trace/format/line_reader.hpp"
#include "simulator/trace/results/run_folder.hpp"

namespace conclave {

namespace {

/// The positions in kWorkTableHeader.
enum WorkColumn : std::uint8_t {
  kKindColumn,
  kOwnerColumn,
  kNumberColumn,
  kPartColumn,
  kPeerColumn,
  kStateColumn,
  kCountColumn,
  kOfferedColumn,
  kStartedColumn,
  kEndedColumn,
  kLatencyColumn,
  kWorkColumns
};

/// Splits a line that is quoted by RFC 4180.
std::vector<std::string> cells_of_work_row(std::string_view line) {
  std::vector<std::string> cells(1);
  bool is_quoted = false;
  for (std::size_t at = 0; at < line.size(); at++) {
    if (line[at] == ',' && !is_quoted) {
      cells.emplace_back();
    } else if (line[at] != '"') {
      cells.back() += line[at];
    } else {
      is_quoted = !is_quoted;
      if (is_quoted && at > 0 && line[at - 1] == '"') cells.back() += '"';
    }
  }
  return cells;
}

template <class Integer>
std::optional<Integer> integer_in(std::string_view text) {
  Integer value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace

void TraceSlices::observe(const TraceEvent& event, std::string_view line) {
  // No event marks the end of a pause, but the agent then takes up its next input.
  const bool is_input = event.kind == EventKind::delivered || event.kind == EventKind::timer ||
                        event.kind == EventKind::requested || event.kind == EventKind::worked;
  if (is_input) end_downtime(event, Stop::pause);

  if (event.kind == EventKind::stopped) begin_downtime(event, Stop::outage);
  if (event.kind == EventKind::restarted) end_downtime(event, Stop::outage);
  if (event.kind == EventKind::worked) add_activity(event, line);
  if (event.kind == EventKind::emitted && event.subject == FaultInjected::kName) observe_fault(event, line);
}

void TraceSlices::observe_fault(const TraceEvent& event, std::string_view line) {
  const FaultEffect effect = effect_of(LineFields::find_text(LineFields::find(line, "record"), "what"));
  if (effect == FaultEffect::crashed) begin_downtime(event, Stop::crash);
  if (effect == FaultEffect::paused) begin_downtime(event, Stop::pause);
  if (is_process_restart(effect)) end_downtime(event, Stop::crash);
}

void TraceSlices::begin_downtime(const TraceEvent& event, Stop stop) {
  constexpr std::array<const char*, 3> kNames{"host down", "crashed", "paused"};
  if (stop != Stop::pause) end_downtime(event, Stop::pause);
  if (!down_.try_emplace({event.agent, stop}, slices_.size()).second) return;
  slices_.push_back(
      {event.agent, "downtimes", "downtime", kNames.at(static_cast<std::size_t>(stop)), event.time, kNever, "{}"});
}

void TraceSlices::end_downtime(const TraceEvent& event, Stop stop) {
  if (const auto open = down_.extract({event.agent, stop})) slices_[open.mapped()].until = event.time;
}

void TraceSlices::add_activity(const TraceEvent& event, std::string_view line) {
  const auto duration_ns = integer_in<std::int64_t>(LineFields::find(line, "duration_ns"));
  if (!duration_ns || *duration_ns < 0 || *duration_ns > nanoseconds(event.time)) return;  // Old traces lack it.

  const bool is_transfer = LineFields::find_text(line, "activity") == "transfer";
  const std::string_view category = is_transfer ? "transfer" : "computation";
  slices_.push_back({event.agent, is_transfer ? "transfers" : "computations", category, std::string(category),
                     event.time - Duration(*duration_ns), event.time,
                     fmt::format(R"({{"completed":{},"id":{}}})", event.label == 1, LineFields::find(line, "id"))});
}

void TraceSlices::add_work(const std::filesystem::path& table) {
  std::ifstream in(table, std::ios::binary);
  if (!in) return;
  std::map<std::string, AgentId> agents{{"", kNobody}};
  for (const AgentId id : AgentRange{agent(0), roster_.size()}) agents.emplace(roster_.name(id), id);

  std::string line;
  for (std::uint64_t number = 1; std::getline(in, line); number++) {
    if (line.ends_with('\r')) line.pop_back();
    const bool is_valid = number == 1 ? line.ends_with(kWorkTableHeader) : add_unit(cells_of_work_row(line), agents);
    if (!is_valid)
      throw TraceError(
          fmt::format("{}: line {}: damaged: expected the columns {}", table.native(), number, kWorkTableHeader));
  }
}

bool TraceSlices::add_unit(const std::vector<std::string>& cells, const std::map<std::string, AgentId>& agents) {
  if (cells.size() != kWorkColumns) return false;
  const auto owner = agents.find(cells[kOwnerColumn]);
  const auto offered = integer_in<std::int64_t>(cells[kOfferedColumn]);
  const auto ended = cells[kEndedColumn].empty() ? nanoseconds(kNever) : integer_in<std::int64_t>(cells[kEndedColumn]);
  if (owner == agents.end() || !offered || !ended) return false;

  nlohmann::json details{{"state", cells[kStateColumn]}};
  if (!cells[kPeerColumn].empty()) details["peer"] = cells[kPeerColumn];
  for (const auto& [key, column] : {std::pair("number", kNumberColumn),
                                    {"part", kPartColumn},
                                    {"count", kCountColumn},
                                    {"started_ns", kStartedColumn}})
    if (const auto value = integer_in<std::uint64_t>(cells[column])) details[key] = *value;

  const std::string& kind = *kinds_.insert(printable(cells[kKindColumn])).first;
  std::string name = fmt::format("{} {}", kind, cells[kNumberColumn]);
  if (cells[kPartColumn] != "0") name += "." + cells[kPartColumn];
  if (cells[kStateColumn] != "completed") name += fmt::format(" ({})", cells[kStateColumn]);

  const Time from(Duration(std::max<std::int64_t>(*offered, 0)));
  slices_.push_back(
      {owner->second, kind, "work", printable(name), from, std::max(from, Time(Duration(*ended))), json_line(details)});
  return true;
}

const std::vector<TraceSlice>& TraceSlices::arranged() {
  std::ranges::stable_sort(slices_, {},
                           [](const TraceSlice& slice) { return std::tie(slice.agent, slice.track, slice.from); });

  // Each slice takes the first lane of its track that is free.
  std::set<std::pair<Time, std::uint32_t>> taken_until;
  std::set<std::uint32_t> free_lanes;
  const TraceSlice* previous = nullptr;
  for (TraceSlice& slice : slices_) {
    if (previous && (previous->agent != slice.agent || previous->track != slice.track)) {
      taken_until.clear();
      free_lanes.clear();
    }
    previous = &slice;

    while (!taken_until.empty() && taken_until.begin()->first <= slice.from)
      free_lanes.insert(taken_until.extract(taken_until.begin()).value().second);
    slice.lane = free_lanes.empty() ? static_cast<std::uint32_t>(taken_until.size()) : *free_lanes.begin();
    free_lanes.erase(slice.lane);
    taken_until.emplace(slice.until, slice.lane);
  }
  return slices_;
}

}  // namespace conclave
