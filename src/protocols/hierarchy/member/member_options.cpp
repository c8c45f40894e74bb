#include "protocols/hierarchy/member/member_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "words/hierarchy/default_scheduler.hpp"

namespace conclave {

namespace {

constexpr Duration kMoment = std::chrono::nanoseconds(1);

void add_plan(Params<MemberOptions>& table) {
  using O = MemberOptions;
  table
      .add("structure", &O::structure,
           "shape of the organisation; by default `given` with a `chart`, and `flat` with `elastic` or `scheduler: "
           "backfill`")
      .derived()
      .add("chart", &O::chart,
           "the teams of `structure: given`, which must form one tree of all members below member 0")
      .add("span", &O::span, "subordinates per manager; 0 chooses the best for `latency` and `message_cost`",
           {.most = 1'000'000})
      .add("staffing", &O::staffing,
           "use all members, which is the default, or the fewest whose predicted makespan meets the owners' "
           "`deadline`; the others are spares")
      .add("elastic", &O::elastic, "start workers when tasks wait, and stop them when they have been idle")
      .add("scheduler", &O::scheduler,
           "decides the order of tasks and their workers; by default `adaptive`, `heft` for `structure: heft`, and "
           "`earliest_finish` with `elastic`")
      .add("rebalance", &O::rebalance,
           "move waiting tasks to idle workers, unless a static schedule has placed them. True by default; false keeps "
           "each task where the scheduler put it")
      .add("job_order", &O::job_order,
           "order of jobs within a priority: the oldest first, equal shares of the work for their owners, or by the "
           "ranks of their tasks. By default `arrival`, or `rank` if the scheduler gives priorities")
      .add("job_limit", &O::job_limit,
           "most jobs that may be open at the root, waiting or running; it refuses further ones. Unlimited by default",
           {.least = 1})
      .add("data", &O::data,
           "results above 4KiB go through the root, or directly to the worker that needs them, at no cost on one host")
      .add("all_cores", &O::all_cores,
           "a worker runs one task on each core of its host, instead of one at a time. By default false only if the "
           "hosts are shared so that no agent has two cores, and no task needs several")
      .derived()
      .add("memory", &O::memory, "memory that each member has for the tasks that it runs at once; unlimited by default")
      .add("speculate", &O::speculate,
           "give a late task to a second worker as well; false by default with a `caller` or a `worker_loss_limit`, "
           "with `elastic` or `scheduler: backfill`, and inside the layer `auctioned`")
      .derived()
      .add("speculate_after", &O::speculate_after,
           "copy a task only once it is this late. By default there is no such wait, unless the derived `lease` "
           "allows for a queue of results at the root")
      .only_if("speculate is true")
      .add("caller", &O::caller, "provider, model and retries for tasks with `calls`")
      .add("delegation_tokens", &O::delegation_tokens,
           "tokens that each manager adds to the context of a task with `calls` when it delegates the task",
           {.most = 1'000'000})
      .only_if("caller is given")
      .add("assignment", &O::assignment, "method that assigns roles to agents")
      .add("fallback", &O::fallback,
           "for tasks whose role no agent can take: any worker does them, the lowest manager does them, or they are "
           "reported as failed. Each of `roles` can have its own")
      .add("roles", &O::roles, "worker roles, one for each kind of task; by default one role for all tasks")
      .add("switch_roles", &O::switch_roles,
           "an idle worker takes any of the `roles` that it is able to hold and for which tasks wait")
      .add("profiles", &O::profiles, "abilities and capacities of agents; sampled for agents that are not listed")
      .add("ability_low", &O::ability_low, "minimum of sampled abilities", {.most = kAbilityMost})
      .add("lead_needs", &O::lead_needs,
           "leadership ability at which a manager loses no time. One with less spends (`lead_needs` / ability - 1) "
           "times "
           "`message_cost` more on each message, at most 9 times; its `handling` stays the same",
           {.least = 1, .most = kAbilityMost})
      .add("lead_least", &O::lead_least, "minimum leadership ability of a manager", {.most = kAbilityMost})
      .add("resources", &O::resources, "number of resources that roles demand and agents have", {.most = 8})
      .add("window", &O::window,
           "tasks that a subordinate is given at once, per core of the workers in its branch. By default enough to "
           "cover the round trip to the root, and at least 2; 1 with `elastic` or `scheduler: backfill`",
           {.least = 1, .most = kWindowMax})
      .derived()
      .add("retries", &O::retries, "times that the root retries a task before it reports the task as failed");
}

void add_estimates(Params<MemberOptions>& table) {
  using O = MemberOptions;
  table
      .add("speed", &O::speed,
           "speed that the root assumes for a worker that has not declared one; built-in members declare that of "
           "`machine`",
           {.least = ComputeSpeed{1}})
      .add("machine", &O::machine, "the host that an agent declares; by default its host on the platform")
      .add("latency", &O::latency,
           "one-way latency that the root plans with. By default at least the mean latency between members")
      .derived()
      .add("message_cost", &O::message_cost,
           "cost of one message that the root plans with. It also sets the real delay of a manager below "
           "`lead_needs`. By default raised to the real handling or transmission time if one message to every member "
           "takes more than 25ms")
      .derived()
      .add("bandwidth", &O::bandwidth, "bandwidth that a manager plans with; by default that of its own link",
           {.least = Bandwidth{1}})
      .add("register_for", &O::register_for,
           "time for which the root collects profiles before it designs. By default at least twice the time for all "
           "profiles to arrive; a given `latency` replaces twice the network's latency")
      .derived()
      .add("join_within", &O::join_within,
           "time that a manager waits for its subordinates to join, and a member for a new manager. The default grows "
           "with the network's latency and the size of the hierarchy, and the run's `scenario.yaml` records it",
           {.least = kMoment})
      .derived();
}

void add_care(Params<MemberOptions>& table) {
  using O = MemberOptions;
  table
      .add("heartbeat", &O::heartbeat,
           "interval of heartbeats; 0s disables failure detection and retransmission. The default grows with the "
           "network's latency and the size of the hierarchy, and the run's `scenario.yaml` records it")
      .derived()
      .add("detector", &O::detector, "failure detector: a fixed timeout, or phi accrual")
      .only_if("heartbeat is not 0s")
      .add("timeout", &O::timeout,
           "silence after which the detector `timeout` suspects a member. The default grows with the network's latency "
           "and the size of the hierarchy, and the run's `scenario.yaml` records it. If it is given, the default of "
           "`heartbeat` grows to at most a quarter of it, and `lease` follows that",
           {.least = kMoment})
      .derived()
      .may_differ()
      .only_if("heartbeat is not 0s")
      .add("phi", &O::phi, "the detector `phi` suspects a member whose silence has a probability below 10^-phi",
           {.least = 1, .most = 100})
      .only_if("detector is phi and heartbeat is not 0s")
      .add("electors", &O::electors, "number of the group's first agents that may become root",
           {.least = 1, .most = 64})
      .derived()
      .add("election", &O::election, "election algorithm; only `lease` is safe during a partition")
      .add("ring", &O::ring, "order of the electors for `election: ring`: by rank, or random")
      .only_if("election is ring")
      .add("answer_within", &O::answer_within,
           "timeout for the answer to a message of an election or to a charter. By default at least two round trips",
           {.least = kMoment})
      .derived()
      .add("lease", &O::lease,
           "a root steps down if no majority of electors has confirmed it for this long. The default grows with the "
           "network's latency and the size of the hierarchy, and the run's `scenario.yaml` records it",
           {.least = kMoment})
      .derived()
      .only_if("election is lease")
      .add("pace", &O::pace,
           "hold back retransmissions, heartbeats and reorganisations while the member's link is congested; false "
           "allows retry storms");
}

void add_responses(Params<MemberOptions>& table) {
  using O = MemberOptions;
  table
      .add("on_failure", &O::on_failure,
           "once a task has failed for good, the job's other tasks go on, which is the default, or the job fails at "
           "once")
      .add(
          "worker_loss_limit", &O::worker_loss_limit,
          "a task fails once this many workers have fallen silent or restarted while they ran it. Unlimited by default",
          {.least = 1})
      .only_if("heartbeat is not 0s")
      .add("supervision", &O::supervision, "which subordinates' work is restarted when one subordinate is lost")
      .add("restarts", &O::restarts,
           "incidents that a manager tolerates within `period` before it escalates. By default 3, or half of its "
           "subordinates if that is more; the root tolerates any number")
      .add("period", &O::period, "time window in which `restarts` are counted")
      .add("backoff", &O::backoff, "pause before stopped work is restarted; doubled with each incident within `period`")
      .add("hysteresis", &O::hysteresis,
           "share of the makespan that a redesign for a new job must be expected to gain beyond its cost")
      .add("calm", &O::calm, "minimum time between two voluntary reorganisations")
      .add("overload", &O::overload,
           "the root halves the span if a manager's heartbeats are repeatedly later than this; 0s: never, which is "
           "the default if `structure` or `span` is given")
      .derived()
      .only_if("heartbeat is not 0s")
      .add("enforce_deadlines", &O::enforce_deadlines,
           "derive `task_timeout` if it is not given: twice `timeout`, and at least four times a round trip and the "
           "root's longest burst")
      .only_if("task_timeout is 0s")
      .add("task_timeout", &O::task_timeout,
           "time that a subordinate may keep a task, per level of its branch, or three times its expected work if "
           "that is more. The second violation that no wrong estimate explains dismisses it. 0s: no limit")
      .derived()
      .add("probation", &O::probation, "time for which a dismissed member gets no place");
}

void note_partial_hysteresis(const MemberOptions& options, const Group& group, Diagnostics& diagnostics) {
  if (!options.switch_roles || options.roles.size() < 2 || options.hysteresis == MemberOptions().hysteresis) return;
  const std::string path = fmt::format("agents.{}.{}.hysteresis", group.name, group.protocol);
  diagnostics.note(
      "option_advice",
      fmt::format(
          "`{}` limits redesigns, but not changes of roles: with `switch_roles`, idle workers change theirs at once",
          path),
      {{"option", path}});
}

}  // namespace

const ParamTable& MachineSection::params() {
  static const auto table =
      Params<MachineSection>()
          .add("number", &MachineSection::number, "agents with the same number share a machine; 0: not shared")
          .add("cores", &MachineSection::cores, "number of cores", {.least = 1})
          .add("speed", &MachineSection::speed, "speed of one core", {.least = ComputeSpeed{1}})
          .add("bandwidth", &MachineSection::bandwidth, "bandwidth of its link; 1Gbps by default",
               {.least = Bandwidth{1}})
          .add("site", &MachineSection::site, "machines with the same site number are close to each other");
  return table;
}

const ParamTable& MemberOptions::params() {
  static const auto table = [] {
    Params<MemberOptions> all;
    add_plan(all);
    add_estimates(all);
    add_care(all);
    add_responses(all);
    return all;
  }();
  return table;
}

std::vector<RoleSection> roles_of(const MemberOptions& options) {
  if (!options.roles.empty()) return options.roles;
  return {RoleSection{.skill = "work", .needs = 50, .least = 0}};
}

PlanningRules planning_of(const MemberOptions& options) {
  return {.structure = options.structure,
          .span = options.span,
          .method = options.assignment,
          .fallback = options.fallback,
          .roles = roles_of(options),
          .lead_needs = options.lead_needs,
          .lead_least = options.lead_least,
          .resources = options.resources,
          .costs = {options.latency, options.message_cost, options.heartbeat},
          .all_cores = options.all_cores,
          .switch_roles = options.switch_roles && options.roles.size() > 1};
}

std::vector<std::uint32_t> needs_of(const MemberOptions& options) {
  std::vector<std::uint32_t> needs;
  for (const RoleSection& role : roles_of(options)) needs.push_back(role.needs);
  return needs;
}

Profile own_profile(const MemberOptions& options, const Deployment& deployment) {
  Profile own = profile_of(deployment.group.agents.rank(deployment.self), options.profiles, options.ability_low,
                           roles_of(options).size() + 1, options.resources,
                           Stream(deployment.seed, "profile").child(deployment.roster.random_key(deployment.self)));
  if (const auto& machine = options.machine)
    own.machine = {machine->number,
                   machine->cores,
                   machine->speed.flops,
                   machine->site,
                   machine->bandwidth ? machine->bandwidth->bits_per_second : 0,
                   own.machine.memory};
  if (options.memory && !own.machine.memory) own.machine.memory = options.memory->bytes;
  return own;
}

Bandwidth bandwidth_of(const MemberOptions& options) {
  if (options.bandwidth) return *options.bandwidth;
  return (options.machine ? options.machine->bandwidth : std::nullopt).value_or(Bandwidth{1'000'000'000});
}

std::vector<AgentId> electors_of(const MemberOptions& options, AgentRange group) {
  std::vector<AgentId> electors;
  for (std::uint32_t i = 0; i < std::min(options.electors, group.count); i++) electors.push_back(group[i]);
  return electors;
}

std::string_view scheduler_name(const MemberOptions& options) {
  if (options.scheduler) return options.scheduler->chosen.name;
  return default_scheduler(name(options.structure));
}

bool backfills(const MemberOptions& options) {
  return scheduler_name(options) == SchedulerCatalog::built_in_name(kBackfillScheduler);
}

bool has_batch_queue(const MemberOptions& options) {
  return backfills(options) || options.elastic.has_value();
}

bool has_fixed_shape(const MemberOptions& options) {
  return options.structure == StructureKind::given || has_batch_queue(options);
}

void imply_defaults(MemberOptions& options, const std::function<bool(std::string_view)>& is_stated) {
  if (options.elastic && !options.scheduler) {
    Diagnostics none;
    const std::string_view online = SchedulerCatalog::built_in_name("earliest_finish");
    options.scheduler = SchedulerChoice{SchedulerCatalog::configure(online, Value::map(), none)};
  }
  if (has_batch_queue(options)) {
    if (!is_stated("structure")) options.structure = StructureKind::flat;
    if (!is_stated("window")) options.window = 1;
    if (!is_stated("speculate")) options.speculate = false;
  }
  if (options.chart && !is_stated("structure")) options.structure = StructureKind::given;
  const bool keeps_shape = is_stated("structure") || is_stated("span") || has_fixed_shape(options);
  if (keeps_shape && !is_stated("overload")) options.overload = {};
}

std::unique_ptr<Scheduler> make_scheduler(const MemberOptions& options, const Deployment& deployment) {
  if (options.scheduler) return options.scheduler->chosen.make(deployment);
  Diagnostics none;
  return SchedulerCatalog::configure(default_scheduler(name(options.structure)), Value::map(), none).make(deployment);
}

namespace {

/// Why the root cannot predict a makespan for each number of members; empty if it can.
std::string staffing_obstacle(const MemberOptions& options, const Deployment& deployment) {
  if (sells_work(deployment.estimate, deployment.group)) return "the layer `auctioned` leaves the work to contractors";
  if (options.data == DataPath::direct)
    return "these leave out that `data: direct` makes transfers share the workers' links";
  const std::string_view scheduler = scheduler_name(options);
  if (scheduler == "adaptive" || scheduler == "earliest_finish") return {};
  return fmt::format("the scheduler `{}` may place tasks otherwise than the prediction assumes", scheduler);
}

void check_staffing(const MemberOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) {
  if (options.staffing != StaffingPolicy::fewest) return;
  const auto at = written.find("staffing") ? written.find("staffing")->at : written.at;
  if (const std::string obstacle = staffing_obstacle(options, deployment); !obstacle.empty())
    diagnostics.error(at, fmt::format("`staffing: fewest` relies on predictions, but {}", obstacle),
                      "expected `staffing: all`, or own workers under `adaptive` or `earliest_finish`, without "
                      "`data: direct`");
  bool has_owner = false;
  for (const Group& group : deployment.roster.groups()) {
    const Value* owner = deployment.estimate.options(group.name, ProtocolCatalog::built_in_name("job_owner"));
    if (option_in<std::string>(owner, "members") != deployment.group.name) continue;
    has_owner = true;
    if (!option_in<Duration>(owner, "deadline"))
      diagnostics.error(at,
                        fmt::format("`staffing: fewest` needs a deadline, and the jobs of `{}` have none", group.name),
                        "expected `deadline` among the options of its `job_owner`");
  }
  if (!has_owner)
    diagnostics.error(at, "`staffing: fewest` needs a deadline, and no `job_owner` submits jobs to this group",
                      "expected a group that runs `job_owner` with a `deadline`");
}

void check_chart(const MemberOptions& options, std::uint32_t members, const Value& written, Diagnostics& diagnostics) {
  if (options.structure != StructureKind::given) return;
  const auto at = [&](std::string_view key) { return written.find(key) ? written.find(key)->at : written.at; };
  if (!options.chart) {
    diagnostics.error(at("structure"), "`structure: given` needs a `chart`",
                      "expected teams such as `chart: [{ manager: 0, reports: 1..3 }]`");
  } else if (const std::string problem = chart_problem(*options.chart, members); !problem.empty()) {
    diagnostics.error(at("chart"), "the `chart` " + problem,
                      "expected one tree of all members of the group, with member 0 at the top");
  }

  if (options.span > 0)
    diagnostics.error(at("span"), "`structure: given` takes its teams from the `chart`, so it has no `span`",
                      "expected no `span`, or another `structure`");
  if (options.staffing == StaffingPolicy::fewest)
    diagnostics.error(at("staffing"), "`structure: given` has a place for every member, so it keeps no spares",
                      "expected `staffing: all`, or another `structure`");
}

void check_batch_queue(const MemberOptions& options, std::uint32_t members, const Value& written,
                       Diagnostics& diagnostics) {
  if (!has_batch_queue(options)) return;
  const auto at = [&](std::string_view key) { return written.find(key) ? written.find(key)->at : written.at; };
  const std::string_view cause = options.elastic ? "`elastic`" : "`scheduler: backfill`";

  const auto is_roots = [](const TeamSection& team) { return team.manager == 0; };
  const bool is_charted = options.structure == StructureKind::given && options.chart;
  if (is_charted ? !std::ranges::all_of(*options.chart, is_roots) : options.structure != StructureKind::flat)
    diagnostics.error(at(is_charted ? "chart" : "structure"),
                      fmt::format("{} keeps one queue at the root, so it allows no managers below it", cause),
                      "expected `structure: flat`");
  if (options.window > 1)
    diagnostics.error(at("window"), fmt::format("{} assigns a task only when it can start", cause),
                      "expected `window: 1`");
  if (members < 2)
    diagnostics.error(written.at, fmt::format("{} needs a worker besides the root", cause),
                      "expected a `count` of at least 2");
}

void check_elastic(const MemberOptions& options, std::uint32_t members, const Value& written,
                   Diagnostics& diagnostics) {
  if (!options.elastic) return;
  const auto at = [&](std::string_view key) { return written.find(key) ? written.find(key)->at : written.at; };
  if (const std::string_view scheduler = scheduler_name(options); scheduler == "adaptive" || scheduler == "heft")
    diagnostics.error(at("scheduler"),
                      fmt::format("the scheduler `{}` plans with all workers, and `elastic` turns some off", scheduler),
                      "expected `earliest_finish`, which is the default with `elastic`");
  if (options.staffing == StaffingPolicy::fewest)
    diagnostics.error(at("staffing"), "`staffing: fewest` and `elastic` both decide how many members work",
                      "expected one of them");
  if (options.roles.size() > 1)
    diagnostics.error(at("roles"),
                      fmt::format("`elastic` has one pool, and there are {}", counted(options.roles.size(), "role")),
                      "expected at most one role");
  if (members > 1 && options.elastic->least >= members)
    diagnostics.error(
        at("elastic"),
        fmt::format("`least` is {}, but the root has only {} workers", options.elastic->least, members - 1),
        "expected less than the group's `count`");
}

void check_combinations(const MemberOptions& options, const Deployment& deployment, const Value& written,
                        Diagnostics& diagnostics) {
  const auto at = [&](std::string_view key) { return written.find(key) ? written.find(key)->at : written.at; };
  if (options.scheduler) {
    const SchedulerCatalog::Chosen& scheduler = options.scheduler->chosen;
    scheduler.check(deployment, diagnostics);
    if (options.structure == StructureKind::heft && scheduler.name != "heft")
      diagnostics.error(at("scheduler"), fmt::format("`structure: heft` cannot use the scheduler `{}`", scheduler.name),
                        "expected `structure: flat`, which has the same shape");
  }
  if (options.enforce_deadlines && options.heartbeat == Duration())
    diagnostics.error(at("enforce_deadlines"), "deadlines are checked at heartbeats, and `heartbeat` is 0s",
                      "expected a `heartbeat` above 0s, or `enforce_deadlines: false`");
}

}  // namespace

void warn_about_options(const MemberOptions& options, const Deployment& deployment, Derivation& derivation) {
  const std::uint32_t members = deployment.group.agents.count;
  if (options.heartbeat == Duration() && options.task_timeout > Duration())
    derivation.warn(kNoEffect, "task_timeout",
                    "has no effect, because it is checked at heartbeats and `heartbeat` is 0s");
  if (options.enforce_deadlines && members > 1 && derivation.given("task_timeout") &&
      options.task_timeout == Duration())
    derivation.warn("task_timeout", "is 0s, which disables the deadlines that `enforce_deadlines` asks for");
  const bool flat = options.structure == StructureKind::flat || options.structure == StructureKind::heft;
  if (flat && options.span > 0 && options.span + 1 < members)
    derivation.warn(kNoEffect, "span", fmt::format("has no effect with `structure: {}`", name(options.structure)));
  if (options.chart && options.structure != StructureKind::given)
    derivation.no_effect("chart", fmt::format("has no effect with `structure: {}`", name(options.structure)));
  if (has_fixed_shape(options) && options.overload > Duration() && options.overload != MemberOptions().overload)
    derivation.no_effect("overload", "has no effect, because the root may not change this structure");
}

void check_member(const MemberOptions& stated, const Deployment& deployment, const Value& written,
                  Diagnostics& diagnostics) {
  MemberOptions options = stated;
  imply_defaults(options, [&](std::string_view option) { return is_given(written, option); });
  const auto complain = [&](std::string_view key, std::string problem, std::string hint = {}) {
    const Value* value = written.find(key);
    diagnostics.error(value ? value->at : written.at, std::move(problem), std::move(hint));
  };
  const std::uint32_t members = deployment.group.agents.count;
  check_combinations(options, deployment, written, diagnostics);
  check_staffing(options, deployment, written, diagnostics);
  check_chart(options, members, written, diagnostics);
  check_batch_queue(options, members, written, diagnostics);
  check_elastic(options, members, written, diagnostics);
  if (options.electors > members && written.find("electors"))
    complain("electors", fmt::format("{} electors in a group of {}", options.electors, members));
  if (options.roles.size() > 31) complain("roles", "more than 31 roles");
  if (members > 1 && is_given(written, "timeout") && is_given(written, "heartbeat") &&
      options.timeout <= options.heartbeat)
    complain("timeout", "`timeout` expires before a heartbeat can arrive", "expected more than `heartbeat`");
  if (members > 1 && is_given(written, "lease") && is_given(written, "heartbeat") &&
      options.election == ElectionKind::lease && options.lease <= options.heartbeat)
    complain("lease", "`lease` expires before a heartbeat can renew it", "expected more than `heartbeat`");
  const std::string resources = "`resources` says how many there are";
  for (const RoleSection& role : options.roles)
    if (role.demand.size() > options.resources)
      complain("roles",
               fmt::format("`{}` demands {} resources of {}", role.skill, role.demand.size(), options.resources),
               resources);
  std::vector<std::string> names;
  for (const RoleSection& role : options.roles) names.push_back(role.skill);
  for (const RoleSection& role : options.roles) {
    for (const std::string& excluded : role.excludes)
      if (excluded == role.skill || std::find(names.begin(), names.end(), excluded) == names.end())
        complain("roles", fmt::format("`{}` excludes `{}`, which is no other role", role.skill, excluded),
                 suggestion(excluded, names));
    if (role.most > 0 && role.fewest > role.most)
      complain("roles", fmt::format("`{}` must have {} holders and may have {}", role.skill, role.fewest, role.most));
  }
  const auto no_effect = [&](std::string_view option, std::string_view reason) {
    const std::string path = fmt::format("agents.{}.{}.{}", deployment.group.name, deployment.group.protocol, option);
    diagnostics.note(kNoEffect, fmt::format("`{}` {}", path, reason), {{"option", path}});
  };
  if (options.speed.flops != MemberOptions().speed.flops)
    no_effect("speed",
              "has no effect: every member declares the speed of its host, or `machine.speed` if that is given");
  note_partial_hysteresis(options, deployment.group, diagnostics);
  const std::size_t skills = roles_of(options).size() + 1;
  for (const ProfileSection& profile : options.profiles) {
    if (profile.first >= members)
      no_effect("profiles", fmt::format("with `first: {}` has no effect: the group has {}", profile.first,
                                        counted(members, "member")));
    if (!profile.abilities.empty() && profile.abilities.size() != skills)
      complain("profiles", fmt::format("{} abilities where there are {} skills", profile.abilities.size(), skills),
               "expected the ability to lead, then one for each of `roles`");
    for (const std::uint32_t ability : profile.abilities)
      if (ability > kAbilityMost)
        complain("profiles", fmt::format("an ability of {}", ability), "expected 100 or less");
    if (profile.capacity.size() > options.resources)
      complain("profiles", fmt::format("capacities of {} resources of {}", profile.capacity.size(), options.resources),
               resources);
  }
}

}  // namespace conclave
