// Model progress: every task of an honest agent that calls models ends within a bound, by a result or by a failure that
// the agent reports. The bound counts from the offer, so it includes the wait for a free conversation, refusals and
// backoff. It starts again at heal_at and after the client's downtime. A request that the client has lost is excused.

#include <fmt/format.h>

#include <string>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/checkers/met_bound.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/models/conversation_work.hpp"
#include "observers/ledgers/older_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

class ModelProgress final : public Checker {
 public:
  struct Options {
    Duration within = std::chrono::minutes(10);
    bool complete = false;
    std::optional<bool> after_older_work;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within,
                   "time from its offer in which a request must complete or fail; it restarts at `heal_at` and after "
                   "downtime of the client",
                   {.least = Duration(1)})
              .derived()
              .add("complete", &Options::complete, "also require that no request offered from `heal_at` on fails")
              .add(kAfterOlderWorkOption, &Options::after_older_work, kAfterOlderWorkMeaning);
      return table;
    }
  };

  ModelProgress(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        options_(options),
        heal_at_(facts.heal_at),
        work_(facts),
        tally_(facts, work_->timeline()) {}

  EventKinds interests() const override { return work_->interests(); }
  bool reads_record(const RecordType& kind) const override { return work_.reads_record(kind); }
  void observe(const Event& event) override { work_.observe(event); }

  Advisories advisories() const override { return tally_.advisories(); }

  Verdict conclude(const RunEnd& end) override {
    const auto requests = [this](Time at, const WorkAccount::Visit& visit) {
      work_->requests().each_promised(at, visit);
    };
    if (options_.after_older_work == true) older_.emplace(requests, end.at);
    requests(end.at, [&](const WorkUnit& request) { judge(request, end.at); });
    tally_.look_for_stop(requests, end.at);
    return with_cases(worded_verdict(), tally_.cases());
  }

 private:
  Verdict worded_verdict() const {
    const CaseCounts& cases = tally_.cases();
    if (violation_) {
      Verdict verdict = violation_.verdict(judged_);
      verdict.detail = fmt::format("{} of {} {}missed their deadline. The first: {}", cases.violated,
                                   counted(judged_, "request"), options_.complete ? "failed or " : "", verdict.detail);
      verdict.values.emplace_back("count", cases.violated);
      return verdict;
    }

    if (judged_ == 0) return {true, "no request of a model client ended or was due before the end", 0};
    std::string detail = fmt::format("{} ended within {}", counted(judged_, "request"), rounded(options_.within));
    if (failed_ > 0) detail += fmt::format(", {} of them with a failure", failed_);
    if (cases.undecided > 0)
      detail += fmt::format("; {} not due before the end", counted(cases.undecided, "other is", "others are"));
    if (lost_ > 0)
      detail += fmt::format("; {} client", counted(lost_, "other was lost with its", "others were lost with their"));
    return met_bound(std::move(detail), judged_, older_ && older_->has_excused(), heal_at_);
  }

  void judge(const WorkUnit& request, Time end) {
    Time due = tally_.deadline(request, options_.within);
    if (older_) due = older_->deadline(request, due, options_.within, work_->timeline());
    const bool failed = request.state == WorkState::failed;
    if (failed && request.ended <= due && options_.complete && request.offered >= heal_at_) {
      judged_ += request.count;
      tally_.add_violated(request.count);
      return miss(request, kFailedWork, fmt::format("failed at {:.6f} s", seconds(request.ended)));
    }

    const Timeliness timeliness = tally_.add(request, due, end, options_.within);
    if (timeliness == Timeliness::not_due) return;
    const bool is_lost = timeliness == Timeliness::excused && request.state == WorkState::open;
    std::uint64_t& count = is_lost ? lost_ : judged_;
    count += request.count;
    if (failed) failed_ += request.count;

    if (timeliness == Timeliness::overdue)
      miss(request, request.event.agent == kNobody ? kUnstartedWork : kUnfinishedWork,
           fmt::format("had not ended by {:.6f} s", seconds(due)));
    else if (timeliness == Timeliness::late)
      miss(request, kLateWork,
           fmt::format("ended at {:.6f} s, but `within` allows {:.6f} s", seconds(request.ended), seconds(due)));
  }

  void miss(const WorkUnit& request, std::string_view kind, const std::string& fate) {
    if (violation_) return;
    Subject subject{{request.owner}, {{"request", request.number}}, {}};
    if (request.event.agent != kNobody) subject.events.push_back(request.event);
    violation_.note(fmt::format("request {} of {}, offered at {:.6f} s, {}", request.number,
                                roster_.name(request.owner), seconds(request.offered), fate),
                    std::move(subject), kind, {{"work", kModelRequestsWork}, {"within_ns", options_.within}});
  }

  const Roster& roster_;
  const Options options_;
  const Time heal_at_;
  WorkView<ConversationWork> work_;
  DeadlineTally tally_;
  std::optional<OlderWork> older_;
  std::uint64_t judged_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t lost_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<ModelProgress>(
    {.name = "model_progress",
     .family = "models",
     .summary = "tasks of honest model clients and Python agents end within a bound",
     .about = "It judges the units of `work.model_requests` from their offer, so the wait for a free conversation, "
              "refusals and backoff count. A failure that the client reports ends a request too, unless `complete` is "
              "set. A search leaves it out, because one lost reply costs the caller's whole `timeout`. A case is a "
              "request of an honest client.",
     .example = "checks: [{ model_progress: { within: 30s, complete: true } }]",
     .traits = {.checker = {.property = PropertyKind::liveness, .searched = false}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
