// A whole trace in memory, with the cause of each event. A row is small; the text of bodies and records is stored apart
// from the rows, and is abbreviated if it is large.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/faults/fault_events.hpp"
#include "core/value.hpp"
#include "simulator/trace/format/trace_reader.hpp"
#include "tools/report/causality/causal_events.hpp"

namespace conclave {

class CausalTrace {
 public:
  /// Reads a trace, in canonical order. Throws TraceError with the line that is damaged.
  explicit CausalTrace(const std::filesystem::path& trace);
  CausalTrace(const TraceReader& header, CausalEvents events);

  /// A trace does not name its protocols, so they are taken from the scenario of its run.
  void name_protocols(const Value& scenario);
  /// The innermost protocol of an agent; empty if it has not been named.
  std::string_view protocol_of(AgentId id) const;

  const Roster& roster() const { return roster_; }
  /// See TraceReader::has_fault_classes().
  bool has_fault_classes() const { return has_fault_classes_; }
  /// False for a trace of a release whose events did not name their faults.
  bool names_sources() const { return names_sources_; }
  /// For each of the scenario's outages, the agents on its hosts in ascending order. Releases before 0.15 have none.
  const std::vector<std::vector<std::uint32_t>>& outage_agents() const { return outage_agents_; }
  /// The agents of each limit of bandwidth but for its leaders, by entry of `faults`. Releases before 0.16 have none.
  using LimitedAgents = std::map<std::uint32_t, std::vector<std::uint32_t>>;
  const LimitedAgents& limited_agents() const { return limited_agents_; }
  const CausalRows& rows() const { return events_.rows; }
  /// If it exceeds 1, the rows may lack the arrivals of counted votes outside the VoteSample with this share.
  std::uint64_t vote_share() const { return events_.vote_share; }
  /// The number of those arrivals that the fault at this position of `faults` has affected.
  std::uint64_t omitted_votes(std::size_t fault) const {
    return fault < events_.omitted_votes.size() ? events_.omitted_votes[fault] : 0;
  }
  /// The messages with several receivers, if vote_share() exceeds 1.
  const std::vector<BroadcastRow>& broadcasts() const { return events_.broadcasts; }
  /// The kinds of messages and the names of records; the first is empty. An envelope has the kind of the message inside
  /// it.
  const std::vector<std::string>& names() const { return events_.names; }
  const std::string& subject(const CausalTraceRow& row) const { return names()[row.subject]; }
  /// The phrase that the header has for the kind of an emitted record; empty if it has none.
  std::string_view phrase(const CausalTraceRow& row) const;
  /// The body of a message or an emitted record, as JSON. An arrival has the body of its departure.
  std::string_view text(const CausalTraceRow& row) const;
  /// Like text(), but valid only until the next glance() or effect(). Use it in a pass over all rows, because text()
  /// keeps the texts around the row unpacked.
  std::string_view glance(const CausalTraceRow& row) const;
  /// What the row does to its agent's process.
  FaultEffect effect(const CausalTraceRow& row) const;
  /// The positions of the only rows that can have an effect(), in ascending order.
  const std::vector<std::uint32_t>& process_faults() const { return events_.process_faults; }
  /// The agents that do not start at time 0, in ascending order. Their hosts are off, and no event says so.
  std::vector<std::uint32_t> agents_off_at_start() const;
  /// The time of the last event.
  std::int64_t end_ns() const { return rows().empty() ? 0 : rows()[rows().size() - 1].time_ns; }

  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);
  /// The row of that event; kNone if there is none.
  std::size_t find(std::int64_t time_ns, std::uint32_t agent, std::uint64_t number) const;

 private:
  CausalTrace(const TraceReader& header, const std::filesystem::path& trace);

  Roster roster_;
  bool has_fault_classes_ = false, names_sources_ = false;
  std::vector<std::vector<std::uint32_t>> outage_agents_;
  LimitedAgents limited_agents_;
  CausalEvents events_;
  std::map<std::string, std::string> phrases_;
  std::map<std::string, std::string> protocols_;  ///< The protocol of each group.
};

}  // namespace conclave
