// What a run reports of agents that share out tasks by themselves (CBBA): how many are taken, how many twice, after how
// many rounds, and how much the bundles are worth beside the optimum, which is exact and given as far as
// words/auction/best_bundles.hpp can find it. A task that several hold counts once, at its best. Beside what was agreed
// stands what was done: who breaks down leaves its tasks undone, and they are worth nothing.
// Groups that allocate continuously have no single agreement, so no rounds and no optimum.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "core/component.hpp"
#include "core/hosting/work_control.hpp"
#include "core/outcome.hpp"
#include "core/results/run_cause.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/computation_borrower.hpp"
#include "observers/ledgers/keyed_units.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/outcomes/auction/bundle_stream_tasks.hpp"
#include "observers/outcomes/auction/vanished_bids.hpp"
#include "observers/outcomes/task_executions.hpp"
#include "observers/outcomes/values.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/best_bundles.hpp"
#include "words/auction/events.hpp"

namespace conclave {
namespace {

class Bundles final : public Outcome, public ComputationReader, public ComputationBorrower {
 public:
  Bundles(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        faults_(facts),
        stream_(facts, faults_),
        vanished_(facts.roster),
        executions_(TaskExecutions::Of::bundles, facts.roster, faults_),
        tasks_({.name = "bundle_tasks",
                .definition = "a task of a group that bids for bundles, offered when the bidding begins or by its "
                              "request, and completed when an agent has executed it",
                .declared = declared_period(facts, kBundleWork)},
               faults_,
               [this](Time end, const WorkAccount::Visit& visit) {
                 each_task(end, [&](Fate, const WorkUnit& unit) { visit(unit); });
                 stream_.each(end, [&](const RunCause&, const WorkUnit& unit) { visit(unit); });
               }),
        bundles_({.name = "bundles",
                  .definition = "the bidding of one agent, completed when it first regards its bundle as agreed",
                  .role = WorkRole::auxiliary},
                 faults_, [this](Time, const WorkAccount::Visit& visit) { biddings_.each(visit); }),
        computations_(follow_computations(facts, *this)) {}

  EventKinds interests() const override { return OfferLog::kInterests; }

  void annotated(Time at, const Record& note) override { executions_.annotated(at, note); }
  void computed(Time at, const Record& note, Duration core_time) override { executions_.computed(at, note, core_time); }
  void borrow_computations(const Outcome& totals) override {
    computations_.cancel();
    executions_.borrow_usage(dynamic_cast<const Bundles&>(totals).executions_);
  }

  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || BundleStreamLog::reads_record(kind) || executions_.reads_record(kind) ||
           is_kind_among<BundlesBegun, BundleAgreed, BundleTaskWon, TaskBegun, TaskLeft>(kind);
  }

  void observe(const Event& event) override {
    executions_.observe(event);
    const bool fault = faults_.observe(event), continuous = stream_.observe(event);
    if (fault || event.kind != EventKind::emitted) return;
    vanished_.observe(event);
    if (continuous && event.record->as<BundlesBegun>()) {
      members_.try_emplace(event.agent);
    } else if (const auto* won = event.record->as<BundleTaskWon>()) {
      members_[event.agent].won.push_back(won->task);
    } else if (event.record->as<BundlesBegun>()) {
      members_[event.agent].begun = std::static_pointer_cast<const BundlesBegun>(event.record);
      members_[event.agent].begun_at = std::min(members_[event.agent].begun_at, event.time);
      biddings_.start({index(event.agent)}, {.owner = event.agent, .offered = event.time, .started = event.time});
    } else if (event.record->as<BundleAgreed>()) {
      biddings_.end({index(event.agent)}, event, true);
      members_[event.agent].agreed_at = event.time;
      members_[event.agent].agreed = std::static_pointer_cast<const BundleAgreed>(event.record);
      last_ = event.time;
    } else if (const auto* begun = event.record->as<TaskBegun>(); begun && begun->auctioneer == kNobody) {
      members_[event.agent].work.push_back({begun->task, event.time, {}, false});
    } else if (const auto* left = event.record->as<TaskLeft>(); left && left->auctioneer == kNobody) {
      on_left(event, *left);
    }
  }

  OrderedJson value(const RunEnd& end) const override {
    if (members_.empty()) return {};
    const Totals totals = count(end.at);
    OrderedJson out{
        {"tasks", totals.tasks},        {"taken", totals.taken},   {"taken_twice", totals.twice},
        {"agents", members_.size()},    {"agreed", totals.agreed}, {"rounds", totals.rounds},
        {"value", units(totals.value)}, {"done", totals.done},     {"done_value", units(totals.done_value)}};
    if (!stream_.empty()) {
      out["reallocated"] = totals.reallocated;
      out["repeated_executions"] = totals.repeated_executions;
    }
    if (totals.optimum) {
      out["optimum"] = units(*totals.optimum);
      out["gap"] = gap(totals.value, *totals.optimum);
      out["done_gap"] = gap(totals.done_value, *totals.optimum);
    }
    OrderedJson& bundles = out["bundles"] = OrderedJson::array();
    for (const auto& [id, member] : members_) {
      OrderedJson bundle{{"agent", roster_.name(id)}, {"agreed", member.has_agreed()}};
      if (!member.won.empty()) bundle["tasks"] = member.won;
      if (member.agreed) bundle["rounds"] = member.agreed->rounds, bundle["tasks"] = member.agreed->tasks;
      OrderedJson& work = bundle["work"] = OrderedJson::array();
      for (const Work& each : member.work) {
        OrderedJson& piece = work.emplace_back(OrderedJson{{"task", each.task}, {"from_ns", nanoseconds(each.from)}});
        if (each.to) piece["to_ns"] = nanoseconds(*each.to);
        piece["executed"] = each.executed;
      }
      bundles.push_back(std::move(bundle));
    }
    executions_.add_to(out, result_detail(), end.at);
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (members_.empty()) return {};
    const Totals totals = count(end.at);
    std::string taken = fmt::format("{} of {} taken by {}", totals.taken, counted(totals.tasks, "task"),
                                    counted(members_.size(), "agent"));
    if (stream_.empty())
      taken += fmt::format(" after {}, {}", counted(totals.rounds, "round"), rounded(last_ - kStartOfRun));
    SummaryFigures figures;
    figures.add_key(taken);
    if (totals.reallocated > 0) figures.add_key(fmt::format("{} allocated again", totals.reallocated));
    if (totals.repeated_executions > 0) figures.add_key(fmt::format("{} executed again", totals.repeated_executions));
    if (totals.twice > 0) figures.add_key(fmt::format("{} taken twice", totals.twice));
    if (totals.optimum)
      figures.add_key(fmt::format("{:.2f}% below the optimum", 100 * gap(totals.value, *totals.optimum)));
    if (totals.done < totals.taken) {
      std::string done = fmt::format("{} done", totals.done);
      if (totals.optimum) done += fmt::format(", {:.2f}% below", 100 * gap(totals.done_value, *totals.optimum));
      figures.add_key(done);
    }
    figures.add_key("value of completed tasks " + rounded_number(static_cast<double>(totals.done_value) / 1e6, 6));
    return figures;
  }

  std::vector<const WorkAccount*> work_accounts() const override { return {&tasks_, &bundles_}; }

  std::vector<Advisory> notes(const RunEnd& end) const override { return vanished_.notes(end.at); }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    static const std::map<Fate, RunCause> kCauses{
        {Fate::failed, {"ended with a failed computation", RunCause::symptom}},
        {Fate::holder_down, {"stayed with an agent that is down; see `reallocate`", RunCause::symptom}},
        {Fate::undecided, {"had no holder because agents were still bidding", RunCause::symptom, {"round", "quiet"}}},
        {Fate::no_room, {"found no agent with free capacity", RunCause::symptom, {"capacity"}}},
        {Fate::unwanted,
         {"had no holder although agents had room",
          RunCause::symptom,
          {"value", {"costs", ", or a claim of a faulty agent"}}}}};
    RunCauses all;
    const auto list = [&](std::uint64_t tasks, const RunCause& cause) {
      if (!cause.text.empty())
        all.push_back(cause.completing(fmt::format("{} {} ", tasks, tasks == 1 ? "task" : "tasks")));
    };
    std::map<Fate, std::uint64_t> fates;
    each_task(end.at, [&](Fate fate, const WorkUnit&) { fates[fate]++; });
    for (const auto& [fate, tasks] : fates)
      if (const auto cause = kCauses.find(fate); cause != kCauses.end()) list(tasks, cause->second);
    std::map<RunCause, std::uint64_t> streamed;
    stream_.each(end.at, [&](const RunCause& cause, const WorkUnit& unit) { streamed[cause] += unit.count; });
    for (const auto& [cause, tasks] : streamed) list(tasks, cause);
    return all;
  }

 private:
  /// If several agents hold a task, the first of their fates in this order counts.
  enum class Fate { done, in_progress, holder_down, failed, undecided, no_room, unwanted };

  struct Work {
    std::uint64_t task = 0;
    Time from;
    std::optional<Time> to;  ///< nothing if it still works on it, or its host went off
    bool executed = false;
  };
  struct Member {
    std::shared_ptr<const BundlesBegun> begun;
    std::shared_ptr<const BundleAgreed> agreed;
    Time begun_at = kNever, agreed_at{};
    std::set<std::size_t> done;      ///< positions of the tasks that it has executed
    std::vector<Work> work;          ///< in order
    std::vector<std::uint64_t> won;  ///< the tasks, if it allocates continuously; then it has no `begun`

    bool has_agreed() const { return agreed || !won.empty(); }
  };

  /// What became of a task with one agent.
  struct Holding {
    Fate fate;
    Time ended = kNever;
    AgentId holder = kNobody;
    Time started = kNever;
    auto operator<=>(const Holding&) const = default;
  };
  /// Each group has its own tasks.
  struct GroupTasks {
    std::size_t count = 0;
    Time offered = kNever, agreed{};
    bool bidding = false, room = false;
    std::map<std::size_t, Holding> held;

    void note(std::size_t task, const Holding& holding) {
      Holding& known = held.try_emplace(task, holding).first->second;
      known = std::min(known, holding);
    }
  };

  template <class Visit>
  void each_task(Time end, const Visit& visit) const {
    for (std::size_t position = 0; position < roster_.groups().size(); position++) {
      GroupTasks tasks;
      for (const AgentId id : roster_.groups()[position].agents)
        if (const auto member = members_.find(id); member != members_.end() && member->second.begun)
          add_holdings(id, member->second, end, tasks);
      const Holding unheld =
          tasks.bidding ? Holding{Fate::undecided}
                        : Holding{tasks.room ? Fate::unwanted : Fate::no_room, std::max(tasks.offered, tasks.agreed)};
      for (std::size_t task = 0; task < tasks.count; task++) {
        const auto held = tasks.held.find(task);
        const Holding& best = held == tasks.held.end() ? unheld : held->second;
        WorkUnit unit{.number = task + 1,
                      .part = position,
                      .peer = best.holder,
                      .offered = tasks.offered,
                      .started = best.started};
        if (best.ended != kNever) unit.end(best.ended, best.fate == Fate::done);
        visit(best.fate, unit);
      }
    }
  }

  void add_holdings(AgentId id, const Member& member, Time end, GroupTasks& tasks) const {
    tasks.count = std::max(tasks.count, member.begun->worth.scores.size());
    tasks.offered = std::min(tasks.offered, member.begun_at);
    tasks.bidding = tasks.bidding || (!member.agreed && faults_.live(id, end));
    std::map<std::size_t, const Work*> latest;
    for (const Work& work : member.work) {
      latest[work.task - 1] = &work;
      if (work.executed) tasks.note(work.task - 1, {Fate::done, work.to.value_or(end), id, work.from});
    }
    if (!member.agreed) return;
    tasks.agreed = std::max(tasks.agreed, member.agreed_at);
    tasks.room = tasks.room || member.agreed->tasks.size() < member.begun->capacity;
    const std::optional<Time> lost = lost_by_owner({.owner = id, .offered = member.agreed_at}, faults_, end);
    for (const std::size_t task : member.agreed->route()) {
      const Work* work = latest.contains(task) ? latest.at(task) : nullptr;
      const Time started = work ? work->from : kNever;
      if (work && work->to)
        tasks.note(task, {Fate::failed, *work->to, id, started});
      else
        tasks.note(task, {lost ? Fate::holder_down : Fate::in_progress, lost.value_or(kNever), id, started});
    }
  }

  void on_left(const Event& event, const TaskLeft& left) {
    Member& member = members_[event.agent];
    if (left.executed) member.done.insert(left.task - 1);
    if (member.work.empty() || member.work.back().task != left.task || member.work.back().to) {
      if (!left.executed) return;                                 // it was released before it began
      member.work.push_back({left.task, event.time, {}, false});  // it took no time
    }
    member.work.back().to = event.time;
    member.work.back().executed = left.executed;
  }
  struct Totals {
    std::size_t tasks = 0, taken = 0, twice = 0, agreed = 0, done = 0;
    std::uint64_t rounds = 0, reallocated = 0, repeated_executions = 0;
    Millionths value = 0, done_value = 0;
    std::optional<Millionths> optimum;
  };

  Totals count(Time end) const {
    Totals totals;
    if (stream_.empty()) totals.optimum = 0;
    for (const Group& group : roster_.groups()) add(group.agents, totals);
    add(stream_.totals(end), totals);
    return totals;
  }

  /// Each group has its own tasks.
  void add(AgentRange group, Totals& totals) const {
    std::map<std::size_t, Millionths> best, best_done;
    std::vector<std::shared_ptr<const BundlesBegun>> agents;
    std::size_t tasks = 0;
    for (auto next = members_.lower_bound(group.first); next != members_.end() && group.contains(next->first); ++next) {
      const Member& member = next->second;
      totals.agreed += member.has_agreed();
      if (!member.begun) continue;
      agents.push_back(member.begun);
      tasks = std::max(tasks, member.begun->worth.scores.size());
      if (!member.agreed) continue;
      totals.rounds = std::max(totals.rounds, member.agreed->rounds);
      const TaskRoute route = member.agreed->route();
      const std::vector<Millionths> worths = member.begun->worth.each_of(route);
      for (std::size_t i = 0; i < route.size(); i++) {
        const auto [known, first] = best.try_emplace(route[i], worths[i]);
        totals.twice += !first;
        known->second = std::max(known->second, worths[i]);
        if (!member.done.contains(route[i])) continue;
        Millionths& done = best_done.try_emplace(route[i], worths[i]).first->second;
        done = std::max(done, worths[i]);
      }
    }
    if (agents.empty()) return;
    totals.tasks += tasks;
    totals.taken += best.size();
    totals.done += best_done.size();
    for (const auto& [task, score] : best) totals.value += score;
    for (const auto& [task, score] : best_done) totals.done_value += score;
    const std::optional<Millionths> optimum = totals.optimum ? best_bundles(agents) : std::nullopt;
    totals.optimum = optimum ? std::optional(*totals.optimum + *optimum) : std::nullopt;
  }

  static void add(const BundleStreamTasks::Totals& stream, Totals& totals) {
    totals.tasks += stream.tasks;
    totals.taken += stream.taken;
    totals.twice += stream.twice;
    totals.done += stream.done;
    totals.value += stream.value;
    totals.done_value += stream.done_value;
    totals.reallocated = stream.reallocated;
    totals.repeated_executions = stream.repeated_executions;
  }

  static double gap(Millionths value, Millionths most) {
    return most == 0 ? 0 : static_cast<double>(most - value) / static_cast<double>(most);
  }

  const Roster& roster_;
  FaultTimeline faults_;
  BundleStreamTasks stream_;
  VanishedBids vanished_;
  TaskExecutions executions_;
  std::map<AgentId, Member> members_;
  Time last_;
  KeyedUnits biddings_;
  WorkAccount tasks_, bundles_;
  Subscription computations_;
};

const bool registered =
    OutcomeCatalog::add<Bundles>({.name = "bundles",
                                  .family = "auction",
                                  .summary = "tasks shared out by CBBA: taken, twice, rounds, gap to the optimum",
                                  .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
