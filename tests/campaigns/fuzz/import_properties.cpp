#include "campaigns/fuzz/import_properties.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <sstream>
#include <stdexcept>

#include "core/text/natural_order.hpp"
#include "simulator/import/datasets/arrival_table.hpp"
#include "simulator/import/datasets/round_trip_table.hpp"
#include "simulator/import/datasets/stake_table.hpp"
#include "simulator/import/datasets/track_table.hpp"
#include "simulator/import/graphs/edge_list.hpp"
#include "simulator/import/graphs/graph_links.hpp"
#include "simulator/import/gzip.hpp"
#include "simulator/import/recordings/recorded_calls.hpp"
#include "simulator/import/tables/table_options.hpp"
#include "simulator/import/workflows/workflow.hpp"

namespace conclave::fuzz {

namespace {

struct FuzzedRecord {
  std::string name;
  Factor reserve;
  Duration within{};
  ByteCount input;
  ComputeSpeed operations;
  Probability spread;
  std::uint32_t capacity = 0;
  static const ParamTable& params() {
    static const auto table = Params<FuzzedRecord>()
                                  .add("name", &FuzzedRecord::name, "")
                                  .add("reserve", &FuzzedRecord::reserve, "")
                                  .add("within", &FuzzedRecord::within, "")
                                  .add("input", &FuzzedRecord::input, "")
                                  .add("operations", &FuzzedRecord::operations, "")
                                  .add("spread", &FuzzedRecord::spread, "")
                                  .add("capacity", &FuzzedRecord::capacity, "");
    return table;
  }
};

struct ImportViolation : std::logic_error {
  using std::logic_error::logic_error;
};

void require_import(bool holds, const char* property) {
  if (!holds) throw ImportViolation(property);
}

void require_columns(const FileReport& report, std::string_view read_as) {
  require_import(std::ranges::count(report.columns, read_as, &FileReport::Column::read_as) > 0,
                 "a reader says which column it has read");
}

// Each of the following returns the meaning of a table as text, or the empty string if the table is rejected.

std::string meaning_as_round_trips(std::string_view text) {
  const RoundTripTable table = read_round_trips(text);
  const std::size_t size = table.names.size();
  require_columns(table.report, "round-trip time");
  require_import(size > 0 && std::set(table.names.begin(), table.names.end()).size() == size, "regions are distinct");
  require_import(table.round_trips.size() == size, "there is a row for each region");
  std::string meaning;
  for (std::size_t a = 0; a < size; a++) {
    require_import(table.round_trips[a].size() == size, "there is a column for each region");
    meaning += table.names[a] + ":";
    for (std::size_t b = 0; b <= a; b++) {
      const Duration time = table.round_trips[a][b];
      require_import(time >= Duration() && time == table.round_trips[b][a],
                     "round trips are symmetric and not negative");
      meaning += fmt::format(" {}", time.count());
    }
  }
  return meaning;
}

std::string meaning_as_costs(std::string_view text) {
  Diagnostics diagnostics;
  FileReport report;
  const Value rows = read_cost_table(text, 3, {diagnostics, report});
  if (!diagnostics.empty()) return {};
  std::set<std::size_t> lengths;
  for (const Value& row : rows.items) {
    std::istringstream cells(row.text);
    std::size_t length = row.items.size();
    Factor cost;
    for (std::string cell; cells >> cell; length++)
      require_import(cell == "-" || !parse(cell, cost), "costs are numbers");
    lengths.insert(length);
  }
  require_import(lengths.size() == 1, "rows of costs have equal lengths");
  return params_detail::inline_text(rows);
}

std::string meaning_as_records(std::string_view text) {
  Diagnostics diagnostics;
  FileReport report;
  const Value rows = read_record_table(text, FuzzedRecord::params(), {diagnostics, report});
  require_import(!rows.items.empty() || !diagnostics.empty(), "a table of records has a row or an error");
  for (const Value& row : rows.items) {
    FuzzedRecord record;
    FuzzedRecord::params().read(row, &record, diagnostics);
  }
  return diagnostics.empty() ? params_detail::inline_text(rows) : "";
}

std::string meaning_of_tokens(const RecordedTokens& tokens) {
  require_import(tokens.cached <= tokens.input && std::max(tokens.input, tokens.output) <= kRecordedTokensMax,
                 "token counts are within their limits");
  return fmt::format(" {}/{}/{}", tokens.input, tokens.cached, tokens.output);
}

std::string meaning_as_arrivals(std::string_view text) {
  Diagnostics diagnostics;
  FileReport report;
  const ArrivalTable table = read_arrivals(text, {}, {.sizes = true, .tokens = true}, {diagnostics, report});
  require_import(table.times.empty() != diagnostics.empty(), "a table of arrivals has rows or an error");
  require_import(table.sizes.empty() || table.sizes.size() == table.times.size(), "each arrival has a size, or none");
  require_import(table.tokens.empty() || table.tokens.size() == table.times.size(), "each arrival has tokens, or none");
  std::string meaning;
  Duration previous{};
  if (!table.times.empty()) require_columns(report, "time");
  for (const Duration time : table.times) {
    require_import(time >= previous && time <= kLongestDuration, "arrivals ascend within the longest run");
    meaning += fmt::format(" {}", time.count());
    previous = time;
  }
  for (const std::uint32_t size : table.sizes) meaning += fmt::format(" {}B", size);
  for (const RecordedTokens& tokens : table.tokens) meaning += meaning_of_tokens(tokens) + std::string(tokens.model);
  return meaning;
}

template <RecordingUse kUse>
std::string meaning_as_calls(std::string_view text) {
  Diagnostics diagnostics;
  FileReport report;
  CallRecording option;
  option.failures = CallRecording::Failures::replay;
  const RecordedCalls rows = read_recorded_calls(text, option, kUse, {diagnostics, report});
  require_import(rows.calls.empty() != diagnostics.empty(), "a recording has calls or an error");
  for (const Diagnostic& error : diagnostics.all())
    require_import(error.at.line > 0 && error.at.column > 0, "an error in a recording has a position");
  const std::size_t replies = kUse == RecordingUse::replies ? rows.calls.size() : 0;
  require_import(rows.texts.size() == replies && rows.keys.size() == replies, "each reply has a text and its own key");
  std::string meaning;
  for (const RecordedCall& call : rows.calls) {
    require_import(
        call.first_token >= Duration() && call.first_token <= call.duration && call.duration <= kLongestDuration,
        "the first token comes within the call");
    require_import(call.duration_with(call.tokens.output) == call.duration,
                   "a call with its own tokens takes its own time");
    meaning += fmt::format(" {} {} {}{}", static_cast<int>(call.status), call.first_token.count(),
                           call.duration.count(), meaning_of_tokens(call.tokens));
  }
  for (const auto& [key, position] : rows.keys) meaning += fmt::format(" {}={}", key, rows.texts.at(position));
  return meaning;
}

std::string meaning_as_edges(std::string_view text) {
  Roster roster;
  const AgentRange peers = roster.add("peer", 8, "");
  roster.add("client", 2, "");
  const std::vector<AgentRange> members{peers, roster.add("relay", 2, "")};
  const EdgeList list = overlay_edges(read_graph(text), roster, members);
  std::string meaning = "edges";
  for (const OverlayEdge edge : list.edges) {
    require_import(edge.from < 10 && edge.to < 10 && edge.from != edge.to, "an edge joins two distinct members");
    meaning += fmt::format(" {}-{}", edge.from, edge.to);
  }
  return meaning;
}

std::string meaning_as_graph(std::string_view text) {
  const GraphFile graph = read_graph(text);
  require_import(!graph.edges.empty() && graph.edges.size() == graph.table.rows.size(), "each row is an edge");
  std::string meaning;
  for (std::size_t i = 0; i < graph.nodes.size(); i++) {
    const std::string& label = graph.nodes[i].label;
    require_import(!label.empty() && (i == 0 || natural_before(graph.nodes[i - 1].label, label)),
                   "labels are distinct and sorted");
    meaning += label + ";";
  }
  for (const OverlayEdge edge : graph.edges)
    require_import(edge.from < graph.nodes.size() && edge.to < graph.nodes.size(), "an edge joins two nodes");
  GraphLinkDefaults defaults{std::chrono::milliseconds(1), Bandwidth{1000}};
  if (graph.table.node_attributes.header.cells.size() > 2) defaults.latency_per_km = std::chrono::seconds(1);
  const GraphLinks links = graph_links(graph, {}, defaults);
  require_columns(links.report, "from");
  for (std::size_t i = 0; i < links.links.size(); i++) {
    const GraphLink& link = links.links[i];
    require_import(link.nodes[0] < link.nodes[1] && (i == 0 || links.links[i - 1].nodes < link.nodes),
                   "links are distinct and sorted");
    for (const GraphLink::Direction& direction : link.directions) {
      require_import(direction.latency >= Duration() && direction.latency <= kLongestDuration &&
                         direction.bandwidth.bits_per_second > 0,
                     "a link can carry messages");
      meaning += fmt::format(" {}-{}:{}:{}", link.nodes[0], link.nodes[1], direction.latency.count(),
                             direction.bandwidth.bits_per_second);
    }
  }
  return meaning;
}

std::string meaning_as_jobs(std::string_view text) {
  Diagnostics diagnostics;
  FileReport report;
  const JobColumns columns;
  const ArrivalTable table = read_arrivals(text, {}, {.jobs = &columns, .beginning = true}, {diagnostics, report});
  require_import(table.jobs.size() == table.times.size(), "each arrival has a job");
  require_import(table.jobs.empty() || report.taken == table.jobs.size(), "the report counts the rows that are taken");
  std::string meaning;
  for (const RecordedJob& job : table.jobs) {
    require_import(job.tasks > 0 && job.cores > 0 && job.flops >= 0, "a job has a task, a core and no negative work");
    meaning += fmt::format(" {}x{}:{}/{}", job.tasks, job.cores, job.flops, job.estimated_flops.value_or(0));
  }
  return meaning;
}

std::string meaning_as_stake(std::string_view text) {
  Diagnostics diagnostics;
  FileReport report;
  std::vector<StakeAmount> amounts;
  for (const StakeRow& row : read_stake_table(text, std::nullopt, std::nullopt, {diagnostics, report}))
    amounts.push_back(row.amount);
  const std::vector<std::uint64_t> weights = scaled_stake(amounts).weights;
  require_import(weights.size() == amounts.size(), "each amount of stake has a weight");
  std::string meaning;
  std::uint64_t total = 0;
  if (!amounts.empty()) require_columns(report, "stake");
  for (std::size_t i = 0; i < weights.size(); i++) {
    require_import(weights[i] <= kWrittenStakeMax - total, "the total stake is within its limit");
    require_import(i == 0 || amounts[i] < amounts[i - 1] || weights[i] >= weights[i - 1], "scaling keeps the order");
    total += weights[i];
    meaning += fmt::format(" {}", weights[i]);
  }
  return diagnostics.empty() ? meaning : "";
}

std::string meaning_as_tracks(std::string_view text) {
  FileReport report;
  std::string meaning;
  for (const AgentTrack& track : read_track_table(text, {"robot", {agent(0), 2}, ""}, report)) {
    require_import(track.points.at(0).time == kStartOfRun && std::ranges::is_sorted(track.points, {}, &Waypoint::time),
                   "a track begins at 0 and ascends in time");
    for (const Waypoint& point : track.points)
      meaning += fmt::format(" {}:{},{}", nanoseconds(point.time), point.place.x, point.place.y);
  }
  return meaning;
}

bool accepted_as_table(std::string_view text, std::string (*meaning)(std::string_view)) {
  const auto read = [&](std::string_view variant) {
    try {
      return meaning(variant);
    } catch (const TableError&) {
      return std::string();
    }
  };
  const std::string result = read(text);
  if (result.empty() || text.starts_with("\xef\xbb\xbf") || text.find('\r') != text.npos) return !result.empty();
  // A byte-order mark would replace the encoding of XML in UTF-16, or of XML that declares one.
  const bool is_wide = text.find('\0') != text.npos;
  if (is_gzip(text) || is_wide || (text.starts_with("<?xml") && text.find("encoding") != text.npos)) return true;
  std::string windows = "\xef\xbb\xbf";
  for (const char c : text) windows += c == '\n' ? "\r\n" : std::string(1, c);
  require_import(read(windows) == result, "a table saved on Windows means the same");
  return true;
}

bool accepted_as_workflow(std::string_view text) {
  Workflow workflow;
  try {
    workflow = read_workflow(text, std::nullopt);
  } catch (const WorkflowError&) {
    return false;
  }
  require_import(!workflow.tasks.empty(), "a workflow has a task");
  std::set<std::string> ids;
  for (std::size_t i = 0; i < workflow.tasks.size(); i++) {
    const WorkflowTask& task = workflow.tasks[i];
    require_import(ids.insert(task.id).second, "task ids are distinct");
    require_import(task.flops.value_or(0) >= 0 && task.cores > 0, "work is not negative, and has a core");
    std::set<std::uint32_t> before;
    for (const WorkflowDependency& dependency : task.after) {
      require_import(dependency.task < i && before.insert(dependency.task).second, "a task follows its dependencies");
      require_import(dependency.bytes <= workflow.tasks[dependency.task].output_bytes,
                     "a task reads only what is written");
    }
  }
  return true;
}

}  // namespace

ImportResult check_imports(std::string_view text) {
  ImportResult result;
  try {
    result.accepted += accepted_as_table(text, meaning_as_stake);
    result.accepted += accepted_as_workflow(text);
    for (const auto meaning :
         {meaning_as_round_trips, meaning_as_costs, meaning_as_records, meaning_as_arrivals, meaning_as_jobs,
          meaning_as_edges, meaning_as_graph, meaning_as_tracks, meaning_as_calls<RecordingUse::timing>,
          meaning_as_calls<RecordingUse::tokens>, meaning_as_calls<RecordingUse::replies>})
      result.accepted += accepted_as_table(text, meaning);
  } catch (const ImportViolation& violation) {
    result.violation = fmt::format("violated: {}", violation.what());
  } catch (const std::exception& error) {
    result.violation = fmt::format("unexpected exception: {}", error.what());
  }
  return result;
}

}  // namespace conclave::fuzz
