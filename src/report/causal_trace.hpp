// A whole trace in memory, with what caused what. A row is small; the text of bodies and records stands beside the
// rows, and is abbreviated if it is large.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/fault_events.hpp"
#include "trace/trace_reader.hpp"

namespace conclave {

/// An event of the trace.
struct CausalTraceRow {
  std::int64_t time_ns = 0;
  std::uint64_t number = 0;  ///< of the agent's events
  std::uint64_t message =
      0;                     ///< sent, delivered, dropped: the sender's number; else the number of request, timer, work
  std::uint64_t amount = 0;  ///< sent: bytes; delivered: held back by links, in ns; timer: its name; worked: 1 if done
  std::uint64_t text_begin = 0;  ///< of the body or the record
  std::uint32_t text_size = 0;
  std::uint32_t agent = 0;
  std::uint32_t peer = 0;     ///< the other end of a message; kNobody's number when many
  std::uint32_t subject = 0;  ///< position in names()
  std::uint32_t cause = 0;    ///< the row that led to it; its own when none did
  EventKind kind{};
  std::uint8_t reason = 0;  ///< of `dropped`: a DropReason, or kDropReasons if ignored()
  std::uint8_t copy = 0;    ///< of an arrival: 0 the message itself
  FaultSources faults{};    ///< if ignored(), those of the crash

  bool arrival() const { return kind == EventKind::delivered || kind == EventKind::dropped; }
  /// The trace has it as delivered, but its receiver had crashed.
  bool ignored() const { return kind == EventKind::dropped && reason == kDropReasons; }
  /// Whether the agent reacts to it, and not the other way round.
  bool input() const { return kind != EventKind::sent && kind != EventKind::emitted && kind != EventKind::dropped; }
};

/// Keep a copy of a row or its position, never its address.
using CausalRows = std::vector<CausalTraceRow>;

class CausalTrace {
 public:
  /// Reads a trace, in canonical order. Throws TraceError with the line that is damaged.
  explicit CausalTrace(const std::filesystem::path& trace);

  const Roster& roster() const { return roster_; }
  /// See TraceReader::has_fault_classes().
  bool has_fault_classes() const { return has_fault_classes_; }
  /// False for a trace of a release whose events did not name their faults.
  bool names_sources() const { return names_sources_; }
  const CausalRows& rows() const { return rows_; }
  /// Kinds of messages and names of records; the first is empty. An envelope goes by the message inside it.
  const std::vector<std::string>& names() const { return names_; }
  const std::string& subject(const CausalTraceRow& row) const { return names_[row.subject]; }
  /// The phrase that the header has for the kind of an emitted record; empty if it has none.
  std::string_view phrase(const CausalTraceRow& row) const;
  /// The body of a message or an emitted record, as JSON; that of an arrival is where it was sent.
  std::string_view text(const CausalTraceRow& row) const;
  /// What the row does to its agent's process.
  FaultEffect effect(const CausalTraceRow& row) const;
  /// The time of the last event.
  std::int64_t end_ns() const { return rows_.empty() ? 0 : rows_.back().time_ns; }

  static constexpr std::size_t kNone = static_cast<std::size_t>(-1);
  /// The row of that event; kNone if there is none.
  std::size_t find(std::int64_t time_ns, std::uint32_t agent, std::uint64_t number) const;

 private:
  class Filling;

  Roster roster_;
  bool has_fault_classes_ = false, names_sources_ = false;
  CausalRows rows_;
  std::vector<std::string> names_;
  std::string texts_;
  std::map<std::string, std::string> phrases_;
};

}  // namespace conclave
