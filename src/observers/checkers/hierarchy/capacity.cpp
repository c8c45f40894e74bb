// Capacity: in one epoch nobody holds more roles than it may, or roles that together demand more of a resource than it
// has, or the same role twice, or two that `exclusive` names; nobody both manages and works; no role has more holders
// than are wanted of it, and none fewer than it must have unless that has been said. What agents have is what they have
// declared. The roles that a Byzantine root gives are judged when a truthful member takes its place with them.
// role_change_audit.hpp has the rules for the roles that workers take on their own. In an elastic pool, only a worker
// that is ready begins a task.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/hierarchy/role_change_audit.hpp"
#include "observers/ledgers/hierarchy/pool_ledger.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {
namespace {

class Capacity final : public Checker {
 public:
  struct Options {
    std::vector<std::vector<std::string>> exclusive;
    static const ParamTable& params() {
      static const auto table = Params<Options>().add(
          "exclusive", &Options::exclusive, "lists of roles of which nobody may hold two: `[[build, review]]`");
      return table;
    }
  };

  Capacity(const Options& options, const RunFacts& facts)
      : roster_(facts.roster), exclusive_(options.exclusive), changes_(facts), pool_(facts) {}

  EventKinds interests() const override { return {EventKind::emitted, EventKind::restarted}; }
  bool reads_record(const RecordType& kind) const override {
    return RoleChangeAudit::reads_record(kind) || PoolLedger::reads_record(kind) ||
           is_kind_among<ProfileDeclared, RoleAssigned, RoleUnassigned, RoleChanged, MemberJoined, AssignmentCertified>(
               kind);
  }

  void observe(const Event& event) override {
    if (violation_) return;
    if (roster_.truthful(event.agent))
      if (const std::string problem = changes_.observe(event); !problem.empty()) return fail(event, problem);
    if (event.kind != EventKind::emitted) return;
    pool_.observe(event);
    if (const auto* profile = event.record->as<ProfileDeclared>())
      profiles_[event.agent] = {profile->capacity, profile->roles_max};
    if (!roster_.truthful(event.agent)) {
      if (const auto* given = event.record->as<RoleAssigned>(); given && roster_.truthful(given->holder))
        offered_[given->holder][given->epoch].insert_or_assign(given->role, *given);
      return;
    }
    if (const auto* task = event.record->as<TaskStarted>()) on_task(event, *task);
    if (const auto* change = event.record->as<RoleChanged>()) on_changed(event, *change);
    if (const auto* joined = event.record->as<MemberJoined>()) on_joined(event, *joined);
    if (const auto* certified = event.record->as<AssignmentCertified>()) on_certified(event, *certified);
    dispatch<RoleAssigned, RoleUnassigned>(*event.record, [&](const auto& record) { roles_.insert(record.role); });
    if (const auto* given = event.record->as<RoleAssigned>()) on_assigned(event, *given);
    if (const auto* left = event.record->as<RoleUnassigned>()) hierarchy_.left_empty.insert({left->epoch, left->role});
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(given_);
    if (given_ == 0) return {false, "no role has been given to anybody", 0};
    return {true, fmt::format("{} given, {} to agents that hold several", counted(given_, "role"), several_), given_};
  }

  /// A role that stayed empty need not appear in any event, so only a name close to another is a warning.
  Advisories advisories() const override {
    Advisories found;
    if (violation_ || roles_.empty()) return found;
    for (const std::vector<std::string>& list : exclusive_) {
      std::vector<std::string> others;
      std::ranges::copy_if(roles_, std::back_inserter(others),
                           [&](const std::string& role) { return std::ranges::find(list, role) == list.end(); });
      for (const std::string& role : list) {
        if (roles_.contains(role)) continue;
        const std::string near = nearest(role, others);
        const std::string problem = fmt::format("`exclusive` names the role `{}`, which nobody had: {}", role,
                                                suggestion(role, {roles_.begin(), roles_.end()}));
        const NamedValues values{{"option", "exclusive"}, {"name", role}, {"nearest", near}};
        near.empty() ? found.note("unknown_name", problem, values) : found.warn("unknown_name", problem, values);
      }
    }
    return found;
  }

 private:
  struct Limits {
    std::vector<std::uint32_t> capacity;
    std::uint32_t roles_max = 1;
  };
  struct Load {
    std::vector<std::uint64_t> demand;
    std::set<std::string> roles;
    bool manages = false;
  };

  struct Hierarchy {
    std::optional<Epoch> epoch;
    std::map<AgentId, Load> loads;                       ///< of the newest epoch
    std::set<std::pair<Epoch, std::string>> left_empty;  ///< roles of which it was said
  };

  /// An order can be on its way when its job is cancelled or its root is replaced, so the worker need only have been
  /// ready at some time since the job began.
  void on_task(const Event& event, const TaskStarted& task) {
    if (!pool_.is_elastic(event.agent) || task.manager == kNobody || !roster_.truthful(task.manager)) return;
    if (!pool_.was_ready_for(event.agent, task.job))
      fail(event, fmt::format("begins task {} although it is off or still starting", task.task));
  }

  void on_certified(const Event& event, const AssignmentCertified& certified) {
    for (std::size_t role = 0; role < certified.roles.size() && role < certified.holders.size(); role++) {
      const std::size_t holders = certified.holders[role].size();
      const std::string& name = certified.roles[role];
      if (holders > certified.counts[role])
        fail(event, fmt::format("gives `{}` to {}, where {} are wanted", name, counted(holders, "agent"),
                                certified.counts[role]));
      if (holders < certified.leasts[role] && !hierarchy_.left_empty.contains({certified.epoch, name}))
        fail(event, fmt::format("gives `{}` to {}, says nothing of it, and {} are the least", name,
                                counted(holders, "agent"), certified.leasts[role]));
    }
  }

  /// Two roles that are in one list of `exclusive`.
  bool exclude_each_other(const std::set<std::string>& roles) const {
    return std::any_of(exclusive_.begin(), exclusive_.end(), [&](const std::vector<std::string>& list) {
      return std::count_if(list.begin(), list.end(), [&](const std::string& role) { return roles.contains(role); }) > 1;
    });
  }

  void on_assigned(const Event& event, const RoleAssigned& given) {
    if (hierarchy_.epoch != given.epoch) hierarchy_.loads.clear();
    hierarchy_.epoch = given.epoch;
    if (const std::string problem = add_role(hierarchy_.loads[given.holder], given); !problem.empty())
      fail(event, problem);
  }

  void on_changed(const Event& event, const RoleChanged& change) {
    given_++;
    several_ += !change.kept.empty();
    roles_.insert(change.role);
    std::set<std::string> held(change.kept.begin(), change.kept.end());
    held.insert(change.role);
    if (exclude_each_other(held))
      fail(event, fmt::format("takes the role `{}` beside one that excludes it", change.role));
  }

  void on_joined(const Event& event, const MemberJoined& joined) {
    const auto offers = offered_.find(event.agent);
    if (offers == offered_.end()) return;
    const auto taken = offers->second.extract(joined.epoch);
    if (!taken || hierarchy_.epoch == joined.epoch) return;  // in a truthful root's epoch, only its own roles count
    Load load;
    for (const auto& [role, given] : taken.mapped()) {
      roles_.insert(role);
      if (const std::string problem = add_role(load, given); !problem.empty())
        fail(event, fmt::format("follows a Byzantine root that {}", problem));
    }
  }

  /// Returns what the root does wrong by giving the role; empty if nothing.
  std::string add_role(Load& load, const RoleAssigned& given) {
    given_++;
    const Limits& limits = profiles_[given.holder];
    const bool manages = given.role == "root" || given.role.starts_with("manager");
    const std::string holder = roster_.name(given.holder);
    if (!load.roles.insert(given.role).second) return fmt::format("gives {} the role `{}` twice", holder, given.role);
    if (load.roles.size() > 1 && (manages || load.manages)) return fmt::format("has {} manage and work", holder);
    if (exclude_each_other(load.roles))
      return fmt::format("gives {} the role `{}` beside one that excludes it", holder, given.role);
    load.manages = manages;
    several_ += load.roles.size() > 1;
    if (load.roles.size() > limits.roles_max)
      return fmt::format("gives {} {}, where {} are the most", holder, counted(load.roles.size(), "role"),
                         limits.roles_max);
    load.demand.resize(std::max(load.demand.size(), given.demand.size()));
    for (std::size_t k = 0; k < given.demand.size(); k++) {
      load.demand[k] += given.demand[k];
      const std::uint64_t has = k < limits.capacity.size() ? limits.capacity[k] : 0;
      if (load.demand[k] > has)
        return fmt::format("asks {} of resource {} of {}, which has {}", load.demand[k], k, holder, has);
    }
    return {};
  }

  void fail(const Event& event, const std::string& what) { violation_.note(roster_, event, what); }

  const Roster& roster_;
  const std::vector<std::vector<std::string>> exclusive_;
  RoleChangeAudit changes_;
  PoolLedger pool_;
  std::map<AgentId, Limits> profiles_;
  Hierarchy hierarchy_;
  /// The roles from Byzantine agents that their holders have not taken, by holder, epoch and name.
  std::map<AgentId, std::map<Epoch, std::map<std::string, RoleAssigned>>> offered_;
  std::uint64_t given_ = 0;
  std::uint64_t several_ = 0;
  std::set<std::string> roles_;  ///< that were assigned or left empty
  Violation violation_;
};

const bool registered = CheckerCatalog::add<Capacity>(
    {.name = "capacity",
     .family = "hierarchy",
     .summary = "no member holds more roles or resources than it declared",
     .about = "A case is a role that is given to a member, or that it switches to. A worker may switch only for a task "
              "that it is able to do and starts at once. Under a Byzantine root, the roles that other members take "
              "from it are judged. With `elastic`, a worker may begin a task only if it was ready at some time since "
              "the job began.",
     .traits = {.checker = {.property = PropertyKind::safety},
                .idle_when_silent = true,
                .instance = {.part = JudgedPart::group}}});

}  // namespace
}  // namespace conclave
