// What a report knows of a run's faults besides the trace: the scenario's entries, and which of them a check needs.
#pragma once

#include <cstddef>
#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "simulator/run/causes/fault_list.hpp"
#include "tools/report/causality/causal_trace.hpp"
#include "tools/report/explanations/outage_sources.hpp"

namespace conclave {

class KnownFaults {
 public:
  KnownFaults() = default;
  /// `cause_test` is that of verdict.json, or null. `check` is the failed check that is explained.
  KnownFaults(const CausalTrace& trace, const Value& resolved, const nlohmann::ordered_json& cause_test,
              const std::string& check);

  /// The scenario's faults, then its outages.
  std::size_t size() const { return entries_.size(); }
  const ListedFault& operator[](std::size_t position) const { return entries_[position].fault; }
  /// The positions of the faults that the row names, or of its outages. Traces before 0.5.0 name none.
  std::vector<std::size_t> sources_of(const CausalTraceRow& row) const;
  const OutageSources& outages() const { return outages_; }

  enum class Need : std::uint8_t { ruled_out, unknown, needed };
  /// Whether the failure needs a source of this row; unknown if it has none. A fault is
  /// ruled out only if the check fails with the necessary faults alone.
  Need need_of(const CausalTraceRow& row) const;

  /// Whether the failure needs a selective link fault that has affected the message of this row.
  bool is_needed_message(const CausalTraceRow& row) const;

  /// The link fault that dropped the message of a row; null unless exactly one has.
  const ListedFault* dropped_by(const CausalTraceRow& row) const;
  /// The planned end of the behaviour that emitted the row; kNever if it is unknown.
  Time planned_end(const CausalTraceRow& row) const;

 private:
  struct Entry {
    ListedFault fault;
    Need need = Need::unknown;
  };

  void add_outages(const CausalTrace& trace, const Value& resolved);

  std::vector<Entry> entries_;
  OutageSources outages_;
};

}  // namespace conclave
