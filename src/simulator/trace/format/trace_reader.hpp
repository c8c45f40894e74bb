// Reads a trace back, one event at a time: a trace of any length needs the memory of one line.
#pragma once

#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

#include "core/roster.hpp"
#include "simulator/trace/format/line_reader.hpp"
#include "simulator/trace/format/trace_event.hpp"

namespace conclave {

/// The trace of a run's folder, plain or compressed. Throws TraceError when the folder is not that of a run or holds no
/// trace.
std::filesystem::path find_trace(const std::filesystem::path& run_folder);

/// How a report shows an agent at which this behaviour has acted. Every attacker is shown as Byzantine.
FaultClass shown_fault_class(std::string_view behaviour);

/// How much of an event a reader provides.
enum class TraceDetail {
  fields,  ///< with `fields`
  text,    ///< with `line` instead, of which the caller has to check the rest
  head,    ///< with neither
};

class TraceReader {
 public:
  /// Reads the header. Throws TraceError when the file is not a trace of a known format.
  explicit TraceReader(const std::filesystem::path& file, TraceDetail detail = TraceDetail::fields);

  const nlohmann::json& header() const { return header_; }
  /// The groups of the run, with the faulty agents marked. The names of protocols are not in a trace.
  const Roster& roster() const { return roster_; }
  /// False for an older trace that does not say which faulty agents are Byzantine. The roster then marks them all so.
  bool has_fault_classes() const { return header_.contains("byzantine") || header_.at("faulty").empty(); }
  /// Those who are faulty once a fault has struck them.
  const std::set<AgentId>& suspects() const { return suspects_; }

  /// The next event, in canonical order; false after the last. Throws TraceError with the number of the damaged line.
  bool next(TraceEvent& event);
  /// Of the event that next() gave last, from 2: line 1 is the header.
  std::uint64_t line_number() const { return lines_.line_number(); }

 private:
  void read_header();
  void read_attackers(const nlohmann::json& attackers);
  /// Of the latest group.
  void read_stake(const std::vector<std::uint64_t>& weights);

  LineReader lines_;
  const TraceDetail detail_;
  nlohmann::json header_;
  Roster roster_;
  std::set<AgentId> suspects_;
  std::tuple<Time, AgentId, std::uint64_t> last_;  ///< position of the last event in the canonical order
  bool first_ = true;
};

}  // namespace conclave
