// What a report knows of a run's faults besides the trace: the scenario's entries, and which of them a check needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "report/causal_trace.hpp"
#include "run/fault_list.hpp"

namespace conclave {

class KnownFaults {
 public:
  KnownFaults() = default;
  /// `cause_test` is that of verdict.json, or null. `check` is the failed check that is explained.
  KnownFaults(const Value& resolved, const CausalTrace& trace, const nlohmann::ordered_json& cause_test,
              const std::string& check);

  /// The scenario's faults, then its outages.
  std::size_t size() const { return entries_.size(); }
  const ListedFault& operator[](std::size_t position) const { return entries_[position].fault; }
  /// The positions of the faults that can have produced the row. Of several, those that began last.
  std::vector<std::size_t> sources_of(const CausalTrace& trace, const CausalTraceRow& row) const;

  /// Whether the fault selects messages or steps by `when`, so that its planned period says little.
  bool is_selective(std::size_t position) const { return entries_[position].selective; }
  /// Whether the row is a message on a link and of a kind that this link fault selects, and has met its fate.
  bool has_affected(std::size_t position, const CausalTrace& trace, const CausalTraceRow& row) const;

  enum class Need : std::uint8_t { unknown, needed, ruled_out };
  /// Whether the failure needs a fault that can have produced this row; unknown for rows that are no faults. A fault is
  /// ruled out only if the check fails with the necessary faults alone.
  Need need_of(const CausalTrace& trace, const CausalTraceRow& row) const;

  /// Whether the failure needs a selective link fault that has affected the message of this row.
  bool is_needed_message(const CausalTrace& trace, const CausalTraceRow& row) const;

  /// The link fault that dropped the message of a row; null unless exactly one can have.
  const ListedFault* dropped_by(const CausalTrace& trace, const CausalTraceRow& row) const;
  /// The latest end of the faults that can have produced the row; kNever if there is none.
  Time latest_end(const CausalTrace& trace, const CausalTraceRow& row) const;

 private:
  struct Entry {
    ListedFault fault;
    std::vector<std::pair<std::uint32_t, std::uint32_t>> agents{};  ///< first and count; empty if unknown
    Need need = Need::unknown;
    bool selective = false;
    // Of a link fault. An empty list excludes nothing.
    std::vector<AgentRange> senders{}, receivers{};
    std::vector<std::string> kinds{};
    bool loses = false, duplicates = false;
    Duration least_delay{1};
  };
  static void read_selection(const Value& written, const CausalTrace& trace, Entry& entry);
  static bool can_produce(const Entry& entry, const CausalTrace& trace, const CausalTraceRow& row);

  std::vector<Entry> entries_;
};

}  // namespace conclave
