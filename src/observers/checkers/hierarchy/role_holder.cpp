// Role holder: in one epoch a role has one holder, and what is done under an epoch that is over has no effect.
//
//   one holder    no two agents take the same place in one epoch; a term has one root
//   fenced        nobody begins a task by the order of an epoch lower than the one by which it last took its place; an
//                 owner accepts nothing of an epoch lower than one of which it has accepted something
//   exclusive     (if asked for) once a root has been elected, no root of a lower term settles tasks: there are never
//   two
//                 at a time. Bully and ring cannot promise this in a divided network, a lease can
//
// The root signs only the appointments of managers, so a Byzantine manager can invent the places below it. Such a place
// conflicts with no other, if its epoch is one that a root has begun.

#include <fmt/format.h>

#include <map>
#include <set>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/job_name.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {
namespace {

class RoleHolder final : public Checker {
 public:
  struct Options {
    bool exclusive = false;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add("exclusive", &Options::exclusive,
                                                      "no root acts any more when another has been elected");
      return table;
    }
  };

  RoleHolder(const Options& options, const RunFacts& facts) : roster_(facts.roster), exclusive_(options.exclusive) {}

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) ||
           is_kind_among<MemberJoined, LeaderElected, TaskStarted, TaskSettled, JobAccepted>(kind);
  }

  void observe(const Event& event) override {
    if (const auto* joined = event.record->as<MemberJoined>(); joined && joined->manager == kNobody)
      begun_epochs_.insert(joined->epoch);
    if (!roster_.truthful(event.agent) || violation_) return;
    if (loses_state_in(event, roster_, StateOwner::protocol)) obeyed_.erase(event.agent), accepted_.erase(event.agent);
    dispatch<MemberJoined, LeaderElected, TaskStarted, TaskSettled, JobAccepted>(
        *event.record, Overload{
                           [&](const MemberJoined& joined) { on_joined(event, joined); },
                           [&](const LeaderElected& elected) { on_root(event, elected.epoch.term); },
                           [&](const TaskStarted& task) { on_task(event, task); },
                           [&](const TaskSettled& task) { on_settled(event, task); },
                           [&](const JobAccepted& job) { on_accepted(event, job); },
                       });
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(holders_.size());
    if (holders_.empty()) return {false, "no member joined the tree", 0};
    return {.detail = fmt::format("{} filled, {}, {} begun under a current epoch", counted(holders_.size(), "position"),
                                  counted(roots_.size(), "root"), counted(begun_, "task")),
            .judged = holders_.size()};
  }

 private:
  struct Holding {
    EventPlace joined;
    bool is_misled;  ///< the charter has passed a Byzantine manager
  };
  struct Obeyed {
    Epoch epoch;
    EventPlace joined;
  };

  void on_joined(const Event& event, const MemberJoined& joined) {
    const bool is_misled = joined.manager != kNobody && begun_epochs_.contains(joined.epoch) &&
                           (!roster_.truthful(joined.manager) || misled_.contains({joined.epoch.term, joined.manager}));
    if (is_misled) misled_.insert({joined.epoch.term, event.agent});
    Holding& holding = holders_.try_emplace({joined.epoch, joined.position}, Holding{event, is_misled}).first->second;
    if (holding.is_misled) holding = {event, is_misled};
    if (const EventPlace& holder = holding.joined; holder.agent != event.agent && !is_misled)
      return fail(
          event,
          fmt::format("takes place {}, which {} holds in the same epoch", joined.position, roster_.name(holder.agent)),
          {{holder.agent}, {}, {holder}});
    Obeyed& obeyed = obeyed_[event.agent];
    if (joined.epoch < obeyed.epoch)
      return fail(event, "takes a place by the order of an epoch that is over", {{}, {}, {obeyed.joined}});
    obeyed = {joined.epoch, event};
    if (joined.manager == kNobody) on_root(event, joined.epoch.term);
  }

  void on_root(const Event& event, std::uint64_t term) {
    const EventPlace& root = roots_.try_emplace(term, event).first->second;
    if (root.agent != event.agent)
      fail(event, fmt::format("is the root of term {}, which {} is too", term, roster_.name(root.agent)),
           {{root.agent}, {}, {root}});
    newest_ = std::max(newest_, term);
  }

  void on_task(const Event& event, const TaskStarted& task) {
    begun_++;
    if (const Obeyed& obeyed = obeyed_[event.agent]; task.epoch < obeyed.epoch)
      fail(event,
           fmt::format("begins task {} of {} by an order of {}, whose epoch is over", task.task,
                       job_name(roster_, task.job), roster_.name(task.manager)),
           {{}, {}, {obeyed.joined}});
  }

  void on_settled(const Event& event, const TaskSettled& task) {
    const auto root = roots_.find(task.epoch.term);
    if (root == roots_.end() || root->second.agent != event.agent)
      return fail(event, fmt::format("settles task {} in a term that is not its own", task.task));
    if (!exclusive_ || task.epoch.term >= newest_) return;
    const EventPlace& successor = roots_.at(newest_);
    fail(event,
         fmt::format("settles task {} of {} as root of term {} although {} leads term {}", task.task,
                     job_name(roster_, task.job), task.epoch.term, roster_.name(successor.agent), newest_),
         {{successor.agent}, {}, {root->second, successor}});
  }

  void on_accepted(const Event& event, const JobAccepted& job) {
    Epoch& accepted = accepted_[event.agent];
    if (job.epoch < accepted)
      fail(event, fmt::format("accepts {} from a root that is none any more", job_name(roster_, job.job)));
    accepted = job.epoch;
  }

  void fail(const Event& event, const std::string& what, Subject behind = {}) {
    violation_.note(roster_, event, what, std::move(behind));
  }

  const Roster& roster_;
  const bool exclusive_;
  std::map<std::pair<Epoch, std::uint32_t>, Holding> holders_;
  std::set<Epoch> begun_epochs_;
  std::set<std::pair<std::uint64_t, AgentId>> misled_;  ///< by term: the members that have had such a charter
  std::map<std::uint64_t, EventPlace> roots_;
  std::map<AgentId, Obeyed> obeyed_;
  std::map<AgentId, Epoch> accepted_;
  std::uint64_t newest_ = 0;
  std::uint64_t begun_ = 0;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<RoleHolder>(
    {.name = "role_holder",
     .family = "hierarchy",
     .summary = "one holder of a role in an epoch, fenced at every effect",
     .about =
         "A case is a place that a member takes in an epoch. A place that a Byzantine manager has invented is excused.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
