// The work ledger of a run: the accounts of its families and of users' protocols. Every output reads its figures here.
//
// The ledger tests each account for saturation (backlog.hpp), and derives `work`, `work_timing`, `over_time` and
// work_units.csv. An outcome reads its counts and latencies from its own account, and adds a capped list with
// put_list(). tests/cli/trace_recount.py recomputes all of this from the trace, and tests/cli/figure_audit/ does so for
// the families' headline figures.
#pragma once

#include <cstdint>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <vector>

#include "observers/ledgers/service_stop.hpp"
#include "observers/ledgers/work_account.hpp"
#include "simulator/run/results/work/backlog.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct FinishedRun;

struct MeasuredWaits;

class WorkLedger {
 public:
  enum class Scope : std::uint8_t {
    plain,
    /// The totals of several instances. Their latencies differ, so only an instance can tell that it has stopped.
    divided,
    /// No protocol declares it. It does not decide when the run ends, and other work precedes it in `performance`.
    undeclared,
  };
  struct Entry {
    std::string name;  ///< The name of the kind, with `user_` in front for as long as an earlier entry has that name.
    const WorkAccount* account;
    WorkCount count;
    BacklogTrend backlog;  ///< not examined for auxiliary kinds
    std::optional<ServiceStop> stop;
    Scope scope;
    LeftOutWork left_out{};  ///< It is not examined for auxiliary kinds.
  };

  WorkLedger(const FinishedRun& run, WorkResources resources);

  /// Borrows the account. A kind of which nothing was offered gets an entry only if a workload declares it.
  void add(const WorkAccount& account, Scope scope = Scope::plain);

  /// Takes the critical paths of all entries.
  void set_waits(std::shared_ptr<const MeasuredWaits> waits) { waits_ = std::move(waits); }
  /// Returns null if nothing reads the run's waits, and for the ledger of an instance.
  const MeasuredWaits* waits() const { return waits_.get(); }

  Time end() const { return end_; }
  const std::vector<Entry>& entries() const { return entries_; }
  const WorkResources& resources() const { return resources_; }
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
  /// Limits the periods of rates. It stays `stop_at` if the run ends earlier because its work is done.
  Time horizon_;
  /// Workloads that last until this time were cut off. It is kNever if the end of the run is derived from its work.
  Time cut_off_at_;
  WorkResources resources_;
  std::vector<Entry> entries_;
  std::shared_ptr<const MeasuredWaits> waits_;
};

}  // namespace conclave
