// The work ledger of a run: the accounts of its families and of users' protocols. Every output reads its figures here.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "observe/work_account.hpp"
#include "run/results/backlog.hpp"
#include "scenario/scenario.hpp"

namespace conclave {

class WorkLedger {
 public:
  struct Entry {
    std::string name;  ///< the kind's, with `user_` in front for as long as an earlier entry has that name
    const WorkAccount* account;
    WorkCount count;
    BacklogTrend backlog;  ///< not examined for auxiliary kinds
  };

  explicit WorkLedger(Time end) : end_(end) {}

  /// Borrows the account. A kind of which nothing was offered gets an entry only if a workload declares it.
  void add(const WorkAccount& account);

  Time end() const { return end_; }
  const std::vector<Entry>& entries() const { return entries_; }
  /// True if more is open than a sound run has in flight. For work without an entry, if anything is open.
  bool has_overdue(const WorkCount& work) const;
  /// The object `work_timing` of the results.
  nlohmann::ordered_json timing_value() const;
  /// The object `over_time` of the results.
  nlohmann::ordered_json series_value(const OverTimeSection& steps) const;
  /// The periods in which a unit of `work` was open, in order and apart. One that is never closed lasts until kNever.
  std::vector<TimeWindow> open_periods() const;

 private:
  Time end_;
  std::vector<Entry> entries_;
};

}  // namespace conclave
