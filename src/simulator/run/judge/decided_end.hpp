// The end of a run without `stop_at`. The run lasts until everything that the scenario plans has happened, and then
//
//   - until a catch-up time, or `stop_after_work`, after the last unit of work has ended; or
//   - if a unit stays open, until it is overdue and no other unit has ended for the longest liveness bound. Once
//     a check has failed, the longest bound of the checks suffices, which is shorter if the scenario states them.
//
// Requests are not awaited if their replicas have lost the quorum for good, because their check then fails them at once
// (ledgers/consensus/lost_quorums.hpp).
//
// It also waits for the checkers' own deadlines, for the delayed effects of faults, and up to one bound for a backlog
// in an inbox. Once a liveness check has failed, only completed units prolong the run, because a dead system can go on
// failing its units for hours.
//
// A long task is no stall, so a computation, transfer or movement prolongs the wait for open work, unless a liveness
// check has failed. So does a message that a limit of bandwidth can still hold. Work beyond the workloads' requests
// counts only if it begins within one bound after the plan.
//
// The run always ends: only finitely many units count, and between two of their ends the wait is extended a limited
// number of times. The checkers conclude at that time, as with `stop_after_work`.
//
// Messages to agents that stay down are no open work. A sender that retransmits on a fixed timer, with a `deadline` or
// fewer than 100 `attempts`, holds the run open until those messages are acknowledged or given up. An undecided
// checker, as with a broken tree or a replica that lags, does so for one bound or until its own deadline, whichever is
// later. A lasting delay makes the catch-up time at least twice as long as that delay. The summary gives the time of
// the last event, which can be earlier than the end, because nothing need happen during the catch-up time.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "core/work/derived_end.hpp"
#include "observers/ledgers/work_account.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/run/judge/run_contexts.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct EndForecast {
  Time planned;  ///< the run lasts at least until then
  Time awaited;  ///< it waits until then for the work and the checks that are open
};

/// Learns how long a run without `stop_at` will last. Name it as RunOptions::end_forecast.
class EndForecastReader {
 public:
  virtual void note_forecast(const EndForecast& forecast) = 0;

 protected:
  ~EndForecastReader() = default;
};

/// Name it as RunOptions::end_rule.
class DecidedEnd final : public EndRule {
 public:
  /// Returns the run's accounts so far.
  using Accounts = std::function<std::vector<const WorkAccount*>()>;

  /// Requires `facts.faults`. Borrows it and the demands.
  DecidedEnd(const Scenario& scenario, const RunFacts& facts, const EndDemands& demands, Accounts accounts);

  /// Keeps the reader informed from now on. Borrows it.
  void report_to(EndForecastReader& reader);

  Time first_look() const override { return planned_until_ + catch_up_; }
  std::optional<Time> look(Time now, const PendingInputs& pending) override;
  bool moves_end() const override { return true; }

 private:
  struct WorkSurvey {
    Time last_end{};              ///< The end of the plan or of the last planned unit, whichever is later.
    Time last_completion{};       ///< As `last_end`, but only served units count.
    std::optional<Time> due{};    ///< the latest deadline of the open units; nothing if none is open
    std::uint64_t open = 0;       ///< the number of these units
    std::set<AgentId> clients{};  ///< The owners of the open requests.
    bool has_other_work = false;  ///< Some open unit is no request.
  };

  struct EventCount {
    Time at{};
    std::uint64_t events = 0;
  };

  /// Returns when the run ends, unless further events change that.
  Time end_after(const WorkSurvey& survey, Time now, const PendingInputs& pending);
  /// Surveys list all units, so looks between them only count events.
  Time next_look(Time now) const;
  void add_to_survey(const WorkAccount& account, Time now, WorkSurvey& survey) const;
  /// True if all open work consists of requests that a check fails without waiting for their deadlines.
  bool is_stranded(const WorkSurvey& survey, Time now, const PendingInputs& pending) const;
  bool has_failed(Time now) const;
  Time latest_deadline(Time now) const;
  /// Returns until when the computations, transfers and movements so far prolong the wait.
  Time busy_until(const WorkSurvey& survey) const;
  /// True if a missed deadline has decided the run, and no work is under way whose results are worth the wait.
  bool is_lost(const WorkSurvey& survey, Time now) const;
  /// Returns until when the run waits for open work or an undecided check.
  Time end_of_wait(const WorkSurvey& survey, Time now);

  const FaultTimeline& faults_;
  const EndDemands& demands_;
  const Accounts accounts_;
  const Time heal_at_;
  const bool watches_stalls_;  ///< Some check may need the whole of a stall, even if its work has failed.
  Duration bound_{};
  Duration bound_of_checks_{};
  Duration catch_up_{};
  Duration held_by_limit_{};  ///< For so long after a unit has ended, a message in flight counts as a transfer.
  Time faults_end_;
  Time planned_until_;
  /// For each kind that a protocol serves, the number of its planned units, even if they are offered later.
  std::map<std::string_view, std::uint64_t> planned_units_;
  EndForecastReader* forecast_reader_ = nullptr;
  /// The next survey comes at this time, or once the run has this number of events.
  EventCount next_survey_;
  EventCount last_activity_;  ///< the last look that found new events
  Time last_busy_{};          ///< the last look that found a computation, a transfer or a movement
  Time last_backlog_{};       ///< The last look at which a message had waited in an inbox for the catch-up time.
  Time next_review_{};        ///< The time after which is_lost() is asked again.
  Time extended_at_{};
  Time extended_until_{};
  unsigned extensions_ = 0;  ///< The number of extensions since a planned unit last ended.
};

}  // namespace conclave
