// What a run reports of agents that share out tasks by themselves (CBBA): how many are taken, how many twice, after how
// many rounds, and how much the bundles are worth beside the optimum, which is exact and given as far as
// words/auction/best_bundles.hpp can find it. A task that several hold counts once, at its best. Beside what was agreed
// stands what was done: who breaks down leaves its tasks undone, and they are worth nothing.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/units.hpp"
#include "observe/fault_timeline.hpp"
#include "outcomes/values.hpp"
#include "words/auction/amounts.hpp"
#include "words/auction/best_bundles.hpp"
#include "words/auction/events.hpp"

namespace conclave {
namespace {

class Bundles final : public Outcome {
 public:
  Bundles(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), faults_(facts.roster) {}

  EventKinds interests() const override { return FaultTimeline::kInterests; }

  void observe(const Event& event) override {
    if (faults_.observe(event)) return;
    if (event.record->as<BundlesBegun>()) {
      members_[event.agent].begun = std::static_pointer_cast<const BundlesBegun>(event.record);
    } else if (event.record->as<BundleAgreed>()) {
      members_[event.agent].agreed = std::static_pointer_cast<const BundleAgreed>(event.record);
      last_ = event.time;
    } else if (const auto* begun = event.record->as<TaskBegun>(); begun && begun->auctioneer == kNobody) {
      members_[event.agent].work.push_back({begun->task, event.time, {}, false});
    } else if (const auto* left = event.record->as<TaskLeft>(); left && left->auctioneer == kNobody) {
      on_left(event, *left);
    }
  }

  OrderedJson value(const RunEnd&) const override {
    if (members_.empty()) return {};
    const Totals totals = count();
    OrderedJson out{{"tasks", totals.tasks},
                    {"taken", totals.taken},
                    {"taken_twice", totals.twice},
                    {"agents", members_.size()},
                    {"agreed", totals.agreed},
                    {"rounds", totals.rounds},
                    {"value", units(totals.value)},
                    {"done", totals.done},
                    {"done_value", units(totals.done_value)}};
    if (totals.optimum) {
      out["optimum"] = units(*totals.optimum);
      out["gap"] = gap(totals.value, *totals.optimum);
      out["done_gap"] = gap(totals.done_value, *totals.optimum);
    }
    OrderedJson& bundles = out["bundles"] = OrderedJson::array();
    for (const auto& [id, member] : members_) {
      OrderedJson bundle{{"agent", roster_.name(id)}, {"agreed", member.agreed != nullptr}};
      if (member.agreed) bundle["rounds"] = member.agreed->rounds, bundle["tasks"] = member.agreed->tasks;
      OrderedJson& work = bundle["work"] = OrderedJson::array();
      for (const Work& each : member.work) {
        OrderedJson& piece = work.emplace_back(OrderedJson{{"task", each.task}, {"from_ns", nanoseconds(each.from)}});
        if (each.to) piece["to_ns"] = nanoseconds(*each.to);
        piece["executed"] = each.executed;
      }
      bundles.push_back(std::move(bundle));
    }
    return out;
  }

  std::string summary(const RunEnd&) const override {
    if (members_.empty()) return {};
    const Totals totals = count();
    std::string text = fmt::format("{} of {} tasks taken by {} agents after {} rounds, {}", totals.taken, totals.tasks,
                                   members_.size(), totals.rounds, rounded(last_ - kStartOfRun));
    if (totals.twice > 0) text += fmt::format(" · {} taken twice", totals.twice);
    if (totals.optimum) text += fmt::format(" · {:.2f} % below the optimum", 100 * gap(totals.value, *totals.optimum));
    if (totals.done < totals.taken) {
      text += fmt::format(" · {} done", totals.done);
      if (totals.optimum) text += fmt::format(", {:.2f} % below", 100 * gap(totals.done_value, *totals.optimum));
    }
    return text;
  }

  std::vector<WorkCount> work(const RunEnd& end) const override {
    WorkCount count{.kind = "bundle_tasks"};
    for (const auto& [fate, tasks] : fates(end.at)) {
      count.offered += tasks;
      if (fate == Fate::done) count.completed += tasks;
      if (fate == Fate::failed || fate == Fate::unwanted || fate == Fate::no_room) count.failed += tasks;
    }
    return {count};
  }

  std::vector<std::string> causes(const RunEnd& end) const override {
    static const std::map<Fate, std::string_view> kCauses{
        {Fate::failed, "ended with a failed computation"},
        {Fate::holder_down, "stayed with an agent that is down"},
        {Fate::undecided, "had no holder because agents were still bidding (`round`, `quiet`)"},
        {Fate::no_room, "found no agent with free `capacity`"},
        {Fate::unwanted, "had no holder although agents had room (`value`, `costs`, or a claim of a faulty agent)"}};
    std::vector<std::string> all;
    for (const auto& [fate, tasks] : fates(end.at))
      if (const auto cause = kCauses.find(fate); cause != kCauses.end())
        all.push_back(fmt::format("{} {} {}", tasks, tasks == 1 ? "task" : "tasks", cause->second));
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
    std::set<std::size_t> done;  ///< positions of the tasks that it has executed
    std::vector<Work> work;      ///< in order
  };

  /// The number of tasks with each fate. Each group has its own tasks.
  std::map<Fate, std::uint64_t> fates(Time end) const {
    std::map<Fate, std::uint64_t> all;
    for (const Group& group : roster_.groups())
      for (const Fate fate : fates_in(group, end)) all[fate]++;
    return all;
  }

  std::vector<Fate> fates_in(const Group& group, Time end) const {
    std::size_t tasks = 0;
    bool bidding = false, room = false;
    std::map<std::size_t, Fate> held;
    const auto note = [&](std::size_t task, Fate fate) {
      Fate& known = held.try_emplace(task, fate).first->second;
      known = std::min(known, fate);
    };
    for (auto at = members_.lower_bound(group.agents.first); at != members_.end(); ++at) {
      const auto& [id, member] = *at;
      if (!group.agents.contains(id)) break;
      if (!member.begun) continue;
      tasks = std::max(tasks, member.begun->worth.scores.size());
      for (const std::size_t task : member.done) note(task, Fate::done);
      bidding = bidding || (!member.agreed && faults_.live(id, end));
      if (!member.agreed) continue;
      room = room || member.agreed->tasks.size() < member.begun->capacity;
      std::set<std::size_t> left;
      for (const Work& work : member.work)
        if (work.to) left.insert(work.task - 1);
      for (const std::size_t task : member.agreed->route())
        note(task, left.contains(task) ? Fate::failed : faults_.down(id, end) ? Fate::holder_down : Fate::in_progress);
    }
    std::vector<Fate> all(tasks, bidding ? Fate::undecided : room ? Fate::unwanted : Fate::no_room);
    for (const auto& [task, fate] : held)
      if (task < tasks) all[task] = fate;
    return all;
  }

  void on_left(const Event& event, const TaskLeft& left) {
    Member& member = members_[event.agent];
    if (left.executed) member.done.insert(left.task - 1);
    if (member.work.empty() || member.work.back().task != left.task)
      member.work.push_back({left.task, event.time, {}, false});  // it took no time
    member.work.back().to = event.time;
    member.work.back().executed = left.executed;
  }
  struct Totals {
    std::size_t tasks = 0, taken = 0, twice = 0, agreed = 0, done = 0;
    std::uint64_t rounds = 0;
    Millionths value = 0, done_value = 0;
    std::optional<Millionths> optimum;
  };

  Totals count() const {
    Totals totals;
    std::map<std::size_t, Millionths> best, best_done;
    std::vector<std::shared_ptr<const BundlesBegun>> agents;
    for (const auto& [id, member] : members_) {
      if (!member.begun) continue;
      agents.push_back(member.begun);
      totals.tasks = std::max(totals.tasks, member.begun->worth.scores.size());
      if (!member.agreed) continue;
      totals.agreed++;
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
    totals.taken = best.size();
    totals.done = best_done.size();
    for (const auto& [task, score] : best) totals.value += score;
    for (const auto& [task, score] : best_done) totals.done_value += score;
    totals.optimum = best_bundles(agents);
    return totals;
  }

  static double gap(Millionths value, Millionths most) {
    return most == 0 ? 0 : static_cast<double>(most - value) / static_cast<double>(most);
  }

  const Roster& roster_;
  FaultTimeline faults_;
  std::map<AgentId, Member> members_;
  Time last_;
};

const bool registered =
    OutcomeCatalog::add<Bundles>({.name = "bundles",
                                  .family = "auction",
                                  .summary = "tasks shared out by CBBA: taken, twice, rounds, gap to the optimum"});

}  // namespace
}  // namespace conclave
