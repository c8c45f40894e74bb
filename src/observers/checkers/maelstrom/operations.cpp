// Checks that the programs did their work at all: each kind of operation succeeded at least once, and optionally a
// given share of all operations. An operation whose node was down or Byzantine does not count against that share.

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/checkers/maelstrom/history.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/maelstrom/operation_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

class Operations final : public HistoryChecker {
 public:
  struct Options {
    Probability available;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>().add("available", &Options::available,
                                "share of all operations that must succeed; 100% requires total availability");
      return table;
    }
  };
  Operations(const Options& options, const RunFacts& facts)
      : HistoryChecker(facts), available_(options.available), work_(facts), tally_(facts, work_->account().faults()) {}

  void observe(const Event& event) override {
    work_.observe(event);
    HistoryChecker::observe(event);
  }

  Verdict conclude(const RunEnd& end) override {
    Verdict verdict = HistoryChecker::conclude(end);
    const auto units = [this](Time at, const WorkAccount::Visit& visit) { work_->account().each_listed(at, visit); };
    if (verdict.cases) verdict.cases->unserved_since = tally_.unserved_since(units, end.at, /*fails_by_timeout=*/true);
    return verdict;
  }

 protected:
  struct Count {
    std::size_t ok = 0, all = 0;
    const HistoryOperation* failed = nullptr;  ///< the first operation that did not succeed
  };

  Verdict judge(const OperationHistory& operations) override {
    if (operations.empty()) return unknown_verdict("nobody asked for anything");

    std::map<std::string, Count> counts;
    Count total, owed;
    for (const HistoryOperation& operation : operations) {
      for (Count* count : {&counts[operation.function], &total, &owed}) {
        if (count == &owed && operation.excused) continue;
        count->all++;
        count->ok += operation.ok();
        if (!operation.ok() && !count->failed) count->failed = &operation;
      }
    }

    for (const auto& [function, count] : counts)
      if (count.ok == 0)
        return violated(fmt::format("none of {} `{}` succeeded; {}", counted(count.all, "operation"), function,
                                    text(*count.failed)),
                        {count.failed});

    const double share = static_cast<double>(owed.ok) / static_cast<double>(owed.all);
    std::string story = fmt::format("{} of {} succeeded", total.ok, counted(total.all, "operation"));
    if (owed.all < total.all)
      story += fmt::format(" (a fault of the node or client excuses {} of the others)", total.all - owed.all);
    if (owed.failed && share + kRounding < available_.value())
      return violated(fmt::format("only {}; the first other was {}", story, text(*owed.failed)), {owed.failed});

    CaseCounts cases{.held = total.ok, .excused = total.all - owed.all};
    for (const HistoryOperation& operation : operations)
      cases.undecided += operation.end == kInfo && !operation.excused;
    return with_cases({true, story, total.all}, cases);
  }

 private:
  /// The resolution of Probability, which is added so that 9 of 10 satisfies 90%.
  static constexpr double kRounding = 1.0 / 4294967296.0;

  static std::string text(const HistoryOperation& failed) {
    return fmt::format("{} at {:.6f} s: {}", failed.function, seconds(failed.begun),
                       failed.problem.empty() ? "no answer until the end" : failed.problem);
  }

  const Probability available_;
  WorkView<OperationWork> work_;
  DeadlineTally tally_;
};

const bool registered = CheckerCatalog::add<Operations>(
    {.name = "operations",
     .family = "maelstrom",
     .summary = "every kind of operation succeeds at least once; optionally checks availability",
     .about = "A case is an operation that succeeded. An operation needs no reply if its node or client was down or "
              "Byzantine.",
     .traits = {.checker = {.property = PropertyKind::liveness}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
