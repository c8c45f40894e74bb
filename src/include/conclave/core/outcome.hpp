// What a family of protocols reports of a run, gathered from its events: the part of the results that its users came
// for.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/advisory.hpp"
#include "core/checker.hpp"
#include "core/summary_figures.hpp"

namespace conclave {

class JsonSink;
class ResultDetail;
class WorkAccount;
struct CauseOption;
struct RunCause;

/// Units of work of one kind, each counted once from the moment the workload offers it.
struct WorkCount {
  std::string kind;  ///< in the plural, and a key in the results: `requests`
  std::uint64_t offered = 0;
  std::uint64_t completed = 0;
  std::uint64_t failed = 0;     ///< given up, rejected or ended with an error
  std::uint64_t cancelled = 0;  ///< by its owner
  std::uint64_t expired = 0;    ///< its deadline passed
  std::uint64_t refused = 0;    ///< by an admission limit
  /// Units that `offered` leaves out, because one of their agents was Byzantine or down.
  std::uint64_t not_counted = 0;
  /// Failed or open units of agents that withheld messages.
  std::uint64_t excused = 0;

  /// Ended on purpose without a result, which is no failure.
  std::uint64_t stopped() const { return cancelled + expired + refused; }
  /// Not ended in any way when the run ended.
  std::uint64_t open() const {
    const std::uint64_t ended = completed + failed + stopped();
    return offered > ended ? offered - ended : 0;
  }
};

class Outcome : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::emitted}; }
  /// An object, its members in the order in which people read them; null when the run had nothing of this family.
  virtual nlohmann::ordered_json value(const RunEnd& end) const = 0;
  /// A few lines for the console; empty likewise.
  virtual std::string summary(const RunEnd& end) const = 0;
  /// The built-in families' entries in the run's work ledger (ledgers/work_account.hpp). They live as long as it does.
  virtual std::vector<const WorkAccount*> work_accounts() const { return {}; }
  /// Work of which only the counts are known. A run warns about work that failed or is still open.
  virtual std::vector<WorkCount> work(const RunEnd&) const { return {}; }
  /// Evidence of why work is undone or late, one clause each, with the option concerned: "160 of 199 bids arrived after
  /// `bid_window`". Asked for if any family has undone work or a check fails. Empty if there is no such evidence.
  virtual std::vector<std::string> causes(const RunEnd& end) const;
  /// The same as summary(), with the key figures marked for the short summary. By default, all are key figures.
  virtual SummaryFigures summary_figures(const RunEnd& end) const {
    SummaryFigures figures;
    figures.add_key(summary(end));
    return figures;
  }
  /// Advice about the results. It does not fail `--strict`.
  virtual std::vector<Advisory> notes(const RunEnd&) const { return {}; }
  /// Evidence that explains a delay and no other failure. It precedes causes() if work is overdue or liveness fails.
  virtual std::vector<std::string> delay_causes(const RunEnd& end) const;

  // Shipped outcomes override the next three. The defaults of causes() and delay_causes() are the texts of the first
  // two, and a run asks for texts only if those are empty.

  /// The causes with the kind of their evidence (core/results/run_cause.hpp). `dissemination` lists the settings of the
  /// dissemination layers, such as `fanout` and `overlay`.
  virtual std::vector<RunCause> find_causes(const RunEnd& end, const std::vector<CauseOption>& dissemination) const;
  virtual std::vector<RunCause> find_delay_causes(const RunEnd& end) const;
  /// Gives value() to the sink as a member, without holding it in memory. Returns false if the outcome cannot do that.
  virtual bool write_member(std::string_view /*name*/, const RunEnd&, JsonSink&) const { return false; }

  /// Called by the run before the first event. Borrows the argument.
  void set_result_detail(const ResultDetail& wanted) { result_detail_ = &wanted; }

 protected:
  /// Which lists must be complete (core/results/result_detail.hpp).
  const ResultDetail& result_detail() const;

 private:
  const ResultDetail* result_detail_ = nullptr;
};

}  // namespace conclave
