// Owner of jobs: offers each job to those who may lead the organisation, and again while it hears nothing, and accepts
// the end of it from whoever has the highest epoch that it knows of. That check at the very place where results take
// effect is what a fencing token is for: a root that does not know yet that it is none any more gets nothing accepted.
//
// A job can also end without a result: the owner cancels it, its deadline passes, or the root refuses it. In the first
// two cases the owner tells the root, which recalls the tasks.
//
// Every request of the workload is one job. The result of a job with model calls consists of the answers to all its
// tasks. The owner cannot tell whether they are right.
//
// The owner watches the deadline, because roots can be replaced during a job. A root refuses a job with the message
// that reports a result, so a refusal reaches the electors as a result does, and that of a deposed root is ignored.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <vector>

#include "core/catalog.hpp"
#include "core/clock.hpp"
#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "core/promises.hpp"
#include "core/text/wording.hpp"
#include "core/timer_names.hpp"
#include "core/work/offered_tokens.hpp"
#include "protocols/hierarchy/election_messages.hpp"
#include "protocols/hierarchy/job_advice.hpp"
#include "protocols/hierarchy/job_calls.hpp"
#include "protocols/hierarchy/job_checks.hpp"
#include "protocols/hierarchy/job_replay.hpp"
#include "protocols/hierarchy/job_script.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/offer_turns.hpp"
#include "protocols/hierarchy/owner_messages.hpp"
#include "protocols/hierarchy/timers.hpp"
#include "protocols/models/caller/budget_keeper.hpp"
#include "words/hierarchy/scheduler.hpp"
#include "words/hierarchy/stop_events.hpp"

namespace conclave {
namespace {

class JobOwner final : public Protocol {
 public:
  struct Options {
    std::string members = "member";
    std::uint32_t electors = 3;
    Duration retry = std::chrono::seconds(2);
    bool pace = true;
    JobSection job;
    std::optional<JobModelChoice> job_model;
    std::optional<Factor> weight;
    std::optional<Duration> deadline;
    bool expire = true;
    std::optional<Duration> cancel_after;
    Probability cancel_share = Probability::of(1);
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("members", &Options::members, "the group that executes the jobs")
              .add("electors", &Options::electors,
                   "number of that group's first agents that are offered a job; at least the group's `electors`",
                   {.least = 1})
              .add("retry", &Options::retry,
                   "interval at which an unfinished job is offered again. By default at least four times the time to "
                   "send it to all electors",
                   {.least = std::chrono::nanoseconds(1)})
              .derived()
              .add("pace", &Options::pace, "`retry` counts from when the offer has left the link; false allows storms")
              .add("job", &Options::job, "the job that each request submits")
              .add("weight", &Options::weight,
                   "share of each of these owners relative to others, under the members' `job_order: fair_share`; 1 by "
                   "default",
                   {.least = Factor::of(0.001), .most = Factor::of(1000)})
              .add("deadline", &Options::deadline, "time from a job's offer in which it should complete",
                   {.least = std::chrono::nanoseconds(1)})
              .add("expire", &Options::expire,
                   "stop a job at its deadline; if false, the results only count it as late")
              .only_if("deadline is given")
              .add("cancel_after", &Options::cancel_after,
                   "time from a job's submission at which the owner cancels it, if it is still open")
              .add("cancel_share", &Options::cancel_share, "share of the jobs that `cancel_after` applies to")
              .only_if("cancel_after is given")
              .add("job_model", &Options::job_model,
                   "a class in Python that decides each attempt's actual work, its end and the tasks that it creates");
      return table;
    }
  };

  JobOwner(const Options& options, const Deployment& deployment)
      : retry_(options.retry),
        pace_(options.pace),
        deadline_(options.deadline),
        offers_(offer_schedule(deployment.estimate, deployment.self)),
        expire_(options.expire),
        cancel_after_(options.cancel_after),
        cancel_share_(options.cancel_share),
        cancel_draws_(Stream(deployment.seed, "cancel").child(deployment.roster.random_key(deployment.self))),
        section_(options.job),
        roster_(deployment.roster),
        rank_(deployment.group.agents.rank(deployment.self)),
        replayed_(offered_tokens(deployment.estimate, deployment.group.agents, deployment.self)),
        log_(deployment.estimate, deployment.roster, deployment.group),
        model_(options.job_model ? options.job_model->chosen.make(deployment) : nullptr),
        draws_(Stream(deployment.seed, "job").child(deployment.roster.random_key(deployment.self))) {
    const AgentRange members = deployment.roster.find(options.members)->agents;
    path_ = deployment.estimate.between(members, members);
    for (std::uint32_t i = 0; i < std::min(options.electors, members.count); i++) electors_.push_back(members[i]);
    if (options.weight && has_fair_shares(options, deployment)) weight_ = options.weight->millionths;
  }

  static void check(const Options& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
    if (!deployment.roster.find(options.members)) {
      std::vector<std::string> names;
      for (const Group& known : deployment.roster.groups()) names.push_back(known.name);
      const Value* key = written.find("members");
      diagnostics.error(key ? key->at : written.at, fmt::format("there is no group `{}`", options.members),
                        suggestion(options.members, names));
    }
    if (options.members == deployment.group.name) {
      const Value* key = written.find("members");
      diagnostics.error(key ? key->at : written.at, fmt::format("`{}` are owners and execute no jobs", options.members),
                        "expected a group that runs `hierarchy_member`");
    }
    const Value* job = written.find("job");
    if (const Group* members = deployment.roster.find(options.members); members && job) {
      check_job(options.job, *job, *members, deployment.roster, diagnostics);
      check_job_skills(options.job, *job, *members, deployment, diagnostics);
      check_job_calls(options.job, *job, *members, deployment, diagnostics);
    }
    if (options.job_model) options.job_model->chosen.check(deployment, diagnostics);
    for (const TaskSection& task : options.job.graph)
      if (!task.takes.empty() && task.takes.size() != task.after.size())
        return diagnostics.error(job ? job->at : written.at,
                                 fmt::format("a task takes something of {} and comes after {}",
                                             counted(task.takes.size(), "result"), task.after.size()),
                                 "`takes` has a size for each of `after`, or is left out");
    if (options.job.graph.size() > kTasksMax)
      return diagnostics.error(job ? job->at : written.at,
                               fmt::format("a job of {}", counted(options.job.graph.size(), "task")),
                               fmt::format("expected at most {}", kTasksMax));
    if (!well_formed(make_job(options.job, Stream(0, "job"))))
      diagnostics.error(job ? job->at : written.at, "a task comes before one that it needs",
                        "`after` holds the names of tasks that are above it in `graph`, or their positions from 0");
  }

  static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
    const AgentRange members = deployment.roster.find(options.members)->agents;
    const PathEstimate path = deployment.estimate.between(deployment.group.agents, members);
    const ReplayedJobs log(deployment.estimate, deployment.roster, deployment.group);
    report_replayed_jobs(options.job, log, derivation);
    const JobSection largest = largest_replayed_job(options.job, log);
    const Duration offer =
        path.broadcast({.bytes = size_of_job(largest).offer_bytes}, std::min(options.electors, members.count));
    derivation.at_least("retry", options.retry, 4 * offer, offer, "offering the job to all electors takes that long");
    report_unused_job_options(options.job, options.job_model.has_value(), *deployment.roster.find(options.members),
                              deployment.estimate, derivation);
    report_overridden_variation(largest, derivation);
    if (options.weight && !has_fair_shares(options, deployment))
      derivation.no_effect("weight", "has no effect without `job_order: fair_share` of the members");
    report_unused_call_options(options.job, *deployment.roster.find(options.members), deployment.estimate, derivation);
  }

  void step(const View& view, const Input& input, Outbox& out) override {
    match(
        input, [&](const Request& wanted) { submit(view, wanted.number, out); },
        [&](const TimerFired& timer) { timer.key.name == kStop ? stop(timer.key.id, out) : repeat(timer.key.id, out); },
        [&](const Message& message) {
          if (const auto* report = message.body->as<HierarchyReport>()) hear(view, message.from, *report, out);
          if (const auto* query = message.body->as<HierarchyJobQuery>()) answer(view, message.from, *query, out);
          if (const auto* claim = message.body->as<BudgetClaim>()) budgets_.on_claim(message.from, *claim, out);
        },
        [&](const Restarted&) {
          turns_ = {};
          for (const auto& [id, job] : open_) offer(id, out);
          for (const std::uint64_t id : cancelling_) offer(id, out);
          for (const auto& [id, planned] : stops_)
            out.set_timer({.name = kStop, .id = id}, std::max(Duration(), planned.at - view.now));
        });
    while (const std::optional<std::uint64_t> id = turns_.next_turn()) offer(*id, out);
  }

  static std::vector<TimerName> timer_names() { return {{kOffer, "retry"}, {kStop, "deadline"}}; }

 private:
  enum Timer : std::uint32_t { kOffer, kStop };
  struct PlannedStop {
    Time at;
    std::string_view reason;
  };

  static bool has_fair_shares(const Options& options, const Deployment& deployment) {
    return option_in<JobOrder>(deployment.estimate.options(options.members, "hierarchy_member"), "job_order") ==
           JobOrder::fair_share;
  }

  void submit(const View& view, std::uint64_t number, Outbox& out) {
    const std::uint64_t id = std::uint64_t{index(view.self)} << 32 | number;
    JobRequest request{.source = rank_, .number = number};
    if (number - 1 < replayed_.size()) request.tokens = replayed_[number - 1];
    const RecordedJob* row = log_.find(view.self, number);
    const std::optional<JobSection> recorded = row ? std::optional(replayed_job(section_, log_, *row)) : std::nullopt;
    HierarchyJob job =
        script_job(id, recorded ? *recorded : section_, draws_.child(number), roster_, model_.get(), request);
    job.weight = weight_;
    if (deadline_) job.deadline = offers_.counts_from(number, true_time(view)) + *deadline_;
    out.emit(JobSubmitted{
        .job = job.job, .tasks = job.tasks.size(), .graph = graph_of_job(job), .serial_time = serial_time(job, path_)});
    if (has_calls(job)) out.emit(ResultWanted{.task = task_key(rank_, number)});
    open_[id] = share(std::move(job));
    latest_ = std::max(latest_, id);
    plan_stop(view, id, out);
    offer(id, out);
  }

  void plan_stop(const View& view, std::uint64_t id, Outbox& out) {
    if (deadline_) out.emit(JobDue{.job = id, .within = *deadline_});
    PlannedStop first{kNever, {}};
    if (cancel_after_ && cancel_share_.hits(cancel_draws_.at(id & UINT32_MAX)))
      first = {view.now + *cancel_after_, JobStopped::kCancelled};
    if (deadline_ && expire_) {
      const Duration waited = true_time(view) - offers_.counts_from(id & UINT32_MAX, true_time(view));
      const Time due = view.now + std::max(*deadline_ - waited, Duration::zero());
      if (due < first.at) first = {due, JobStopped::kExpired};
    }
    if (first.at == kNever) return;
    stops_[id] = first;
    out.set_timer({.name = kStop, .id = id}, first.at - view.now);
  }

  void stop(std::uint64_t id, Outbox& out) {
    const auto planned = stops_.find(id);
    if (planned == stops_.end()) return;
    give_up(id, planned->second.reason, out);
    cancelling_.insert(id);
    offer(id, out);
  }

  void give_up(std::uint64_t id, std::string_view reason, Outbox& out) {
    out.emit(JobStopped{.job = id, .reason = std::string(reason)});
    if (has_calls(*open_.at(id)))
      out.emit(
          ResultAbandoned{.task = task_key(rank_, id & UINT32_MAX), .reason = fmt::format("its job is {}", reason)});
    close(id, out);
  }

  void close(std::uint64_t id, Outbox& out) {
    out.cancel_timer({.name = kOffer, .id = id});
    if (stops_.erase(id) > 0) out.cancel_timer({.name = kStop, .id = id});
    open_.erase(id);
    turns_.on_end(id);
  }

  void repeat(std::uint64_t id, Outbox& out) {
    if ((open_.contains(id) || cancelling_.contains(id)) && turns_.on_timeout(id)) offer(id, out);
  }

  /// Sends the job, or its cancellation, until a report arrives.
  void offer(std::uint64_t id, Outbox& out) {
    const auto job = open_.find(id);
    if (job == open_.end() && !cancelling_.contains(id)) return;
    out.multicast(electors_,
                  job == open_.end() ? RecordPtr(share(HierarchyCancel{.job = id})) : RecordPtr(job->second));
    pace_ ? out.set_timer_after_send({.id = id}, retry_) : out.set_timer({.id = id}, retry_);
  }

  /// From now on it refuses the reports of earlier terms, so the answer stays true until this root ends a job.
  void answer(const View& view, AgentId from, const HierarchyJobQuery& query, Outbox& out) {
    if (std::ranges::find(electors_, from) == electors_.end()) return;
    if (query.epoch.term < known_.term) return refuse_term(view, from, out);
    if (query.epoch.term > known_.term) turns_.on_new_root();
    known_ = std::max(known_, query.epoch);
    refusing_since_ = kNever;
    HierarchyOpenJobs jobs;
    jobs.epoch = query.epoch;
    jobs.latest = std::max(latest_, query.latest);
    for (const auto& [id, job] : open_) jobs.open.push_back(id);
    out.send(from, share(std::move(jobs)));
  }

  /// The root of the later term may be gone without another member having heard of it. If it stays silent, the owner
  /// tells the earlier root, which then stands for a higher term.
  void refuse_term(const View& view, AgentId root, Outbox& out) {
    constexpr std::uint64_t kRetriesTolerated = 2;
    refusing_since_ = std::min(refusing_since_, view.now);
    if (view.now - refusing_since_ < repeated(retry_, kRetriesTolerated)) return;
    HierarchySuperseded superseded;
    superseded.epoch = known_;
    out.send(root, share(std::move(superseded)));
  }

  void hear(const View& view, AgentId from, const HierarchyReport& report, Outbox& out) {
    if (std::find(electors_.begin(), electors_.end(), from) == electors_.end()) return;
    if (report.epoch < known_) {
      if (report.epoch.term < known_.term) refuse_term(view, from, out);
      return out.emit(StaleRefused{
          .sender = from, .sent = report.epoch, .known = known_, .message = std::string(HierarchyReport::kName)});
    }
    if (report.epoch.term > known_.term) turns_.on_new_root();
    known_ = report.epoch;
    refusing_since_ = kNever;
    if (cancelling_.erase(report.job) > 0) {
      out.cancel_timer({.name = kOffer, .id = report.job});
      turns_.on_end(report.job);
    }
    const auto job = open_.find(report.job);
    if (job == open_.end()) return;
    if (report.refused)
      return give_up(report.job, *report.refused ? JobStopped::kRefused : JobStopped::kCancelled, out);
    // The owner could compute the results itself; it does so only to tell a report that is made up.
    const CallsReport calls = report.calls.value_or(CallsReport());
    const JobTally expected = tally(*job->second, report.failed, calls.skipped);
    out.emit(JobAccepted{.epoch = report.epoch,
                         .job = report.job,
                         .completed = expected.tasks - report.failed.size(),
                         .failed = report.failed.size(),
                         .sound = expected.sum == report.sum});
    if (has_calls(*job->second)) conclude_result(*job->second, report.failed.empty(), calls, out);
    close(report.job, out);
  }

  void conclude_result(const HierarchyJob& job, bool complete, const CallsReport& calls, Outbox& out) const {
    const TaskKey task = task_key(rank_, job.job & UINT32_MAX);
    if (complete) {
      out.emit(ResultAccepted{.task = task, .parts = calls.answers, .reviewed = models_review_all(job)});
    } else {
      out.emit(ResultAbandoned{.task = task, .reason = calls.failure});
    }
  }

  const Duration retry_;
  const bool pace_;
  const std::optional<Duration> deadline_;
  const OfferSchedule offers_;
  const bool expire_;
  const std::optional<Duration> cancel_after_;
  const Probability cancel_share_;
  const Stream cancel_draws_;
  const JobSection section_;
  const Roster& roster_;
  const std::uint32_t rank_;
  const std::span<const RecordedTokens> replayed_;
  const ReplayedJobs log_;
  const std::unique_ptr<JobModel> model_;
  const Stream draws_;
  std::optional<std::uint64_t> weight_;
  PathEstimate path_;  ///< between the members
  std::vector<AgentId> electors_;
  std::map<std::uint64_t, HierarchyJobPtr> open_;
  std::map<std::uint64_t, PlannedStop> stops_;  ///< of open jobs
  std::set<std::uint64_t> cancelling_;          ///< stopped jobs that no root has confirmed
  std::uint64_t latest_ = 0;                    ///< the last job that it has submitted
  OfferTurns turns_;
  Epoch known_;
  BudgetKeeper budgets_;          ///< of its jobs, if their calls go to several providers
  Time refusing_since_ = kNever;  ///< earlier terms, without a message from the root of the known one
};

const bool registered =
    ProtocolCatalog::add<JobOwner>({.name = "job_owner",
                                    .family = "hierarchy",
                                    .summary = "submits jobs to a hierarchy and verifies their results",
                                    .traits = {.reads = "workload, workload.tokens",
                                               .submits_jobs = true,
                                               .serves = "jobs",
                                               .idle_when_silent = true,
                                               .instance = {.joins = "members"},
                                               .known_peers = true,
                                               .finite_work = true}}) &&
    declare_promises("job_owner",
                     {.checks = "completion, job_finality, job_stop, task_precedence", .timers = "retry"}) &&
    declare_timers("job_owner", JobOwner::timer_names());

}  // namespace
}  // namespace conclave
