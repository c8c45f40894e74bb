// The rules that can end a run before `stop_at`: its settled point, the stated end, and the derived one.
//
//   - DecidedEnd applies without `stop_at`. It ends the run when the plan is over and all work has ended or is overdue.
//   - WorkEnd applies with `stop_at` and `stop_after_work`, and SettledEnd with `stop_at` and `stop_early`.
//
// An observer postpones the end through an EndDemand: if it is undecided, if its deadlines depend on the work, or if a
// fault can have effects after its end. RunContexts joins the demands of each check or outcome, and the rules read
// those.
#pragma once

#include <memory>
#include <vector>

#include "simulator/engine/run.hpp"
#include "simulator/run/judge/decided_end.hpp"
#include "simulator/run/judge/idle_declarations.hpp"
#include "simulator/run/judge/run_work.hpp"
#include "simulator/run/judge/settled_end.hpp"
#include "simulator/run/judge/work_end.hpp"

namespace conclave {

class EarlyEnds {
 public:
  /// Adds the rules to the options. Borrows all other arguments.
  EarlyEnds(const Scenario& scenario, const RunFacts& facts, const EndDemands& demands, const NamedOutcomes& outcomes,
            const UserWork& user_work, RunOptions& options);

  /// Call it after the run.
  void add_notes(const WorkLedger& ledger, const RunResult& result, Advisories& advisories) const;

 private:
  SettledEnd settled_;
  IdleDeclarations idle_;
  std::unique_ptr<WorkEnd> work_end_;
  std::unique_ptr<DecidedEnd> decided_;  ///< If it is set, the other rules are not used.
};

}  // namespace conclave
