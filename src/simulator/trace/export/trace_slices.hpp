// The periods of a run that a viewer shows with their lengths: units of work, computations, transfers and downtimes.
//
// An open unit and a downtime that lasts have no end, and a computation that is still running at the end has no slice.
// A pause begins with the first input that it holds back. The exporter keeps all slices in memory, and needs 32 bytes
// for each delivery.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/roster.hpp"
#include "simulator/trace/format/trace_event.hpp"

namespace conclave {

struct TraceSlice {
  AgentId agent;           ///< It is kNobody for work without an owner.
  std::string_view track;  ///< The kind of slice, such as `requests`. The collection owns the text.
  std::string_view category;
  std::string name;
  Time from;
  Time until;              ///< It is kNever if the run ended first.
  std::string details;     ///< A JSON object without white space.
  std::uint32_t lane = 0;  ///< The slices of one agent, track and lane do not overlap.
};

class TraceSlices {
 public:
  /// Borrows the roster.
  explicit TraceSlices(const Roster& roster) : roster_(roster) {}

  /// Takes the events of a trace in the order of time. `line` is the event's JSON, without white space.
  void observe(const TraceEvent& event, std::string_view line);
  /// Adds the rows of a run's table of work, if the file exists. Throws TraceError if it is damaged.
  void add_work(const std::filesystem::path& table);
  /// Assigns the lanes, and sorts the slices by agent, track and start. Nothing may be added afterwards.
  const std::vector<TraceSlice>& arranged();

 private:
  enum class Stop : std::uint8_t { outage, crash, pause };

  void begin_downtime(const TraceEvent& event, Stop stop);
  void end_downtime(const TraceEvent& event, Stop stop);
  void observe_fault(const TraceEvent& event, std::string_view line);
  void add_activity(const TraceEvent& event, std::string_view line);
  /// Returns false if the cells are no unit of work.
  bool add_unit(const std::vector<std::string>& cells, const std::map<std::string, AgentId>& agents);

  const Roster& roster_;
  std::vector<TraceSlice> slices_;
  std::set<std::string> kinds_;                           ///< The kinds of work, to which the slices refer.
  std::map<std::pair<AgentId, Stop>, std::size_t> down_;  ///< The position of each downtime that has not ended.
};

}  // namespace conclave
