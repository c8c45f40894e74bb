#include "protocols/hierarchy/root/root_office.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/assert.hpp"
#include "core/clock.hpp"
#include "protocols/hierarchy/forecast/forecaster.hpp"
#include "protocols/hierarchy/job_script.hpp"
#include "protocols/hierarchy/role_switching.hpp"
#include "protocols/hierarchy/root/bounds.hpp"
#include "protocols/hierarchy/root/owner_check.hpp"
#include "protocols/hierarchy/root/role_balance.hpp"
#include "protocols/hierarchy/root/role_rules.hpp"
#include "protocols/hierarchy/root/timetable.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"
#include "words/hierarchy/bound_events.hpp"
#include "words/hierarchy/policy_events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

namespace {

/// Whoever wants a certain structure is told of a quicker one in groups up to this size.
constexpr std::size_t kComparedMost = 500;

/// False for a job that has lost the rest of its script, because it was rebuilt from its bytes.
bool has_whole_script(const HierarchyJob& job) {
  std::uint64_t announced = 0;
  for (const auto* tasks : {&job.tasks, &job.later})
    for (const JobTask& task : *tasks) {
      const TaskDetails& details = details_of(task);
      if (details.calls && !details.calls->plan) return false;
      announced += details.creates;
    }
  return announced == job.later.size();
}

}  // namespace

struct RootOffice::SharedState {
  PlanningRules rules;
  JobTable jobs;
  Profiles profiles{};
  Incumbency incumbency{};
};

RootOffice::RootOffice(PlanningRules rules, PredictionFacts facts, std::uint32_t retries, Scheduler* scheduler,
                       std::optional<JobOrder> order)
    : shared_(std::make_unique<SharedState>(SharedState{std::move(rules), JobTable(facts.direct_data)})),
      rules_(shared_->rules),
      jobs_(shared_->jobs),
      profiles_(shared_->profiles),
      incumbency_(shared_->incumbency),
      facts_(facts),
      retries_(retries),
      scheduler_(scheduler),
      timetable_(std::make_unique<Timetable>(order)),
      owner_check_(std::make_unique<OwnerCheck>()),
      forecaster_(std::make_unique<Forecaster>(Forecaster::Context{rules_, profiles_, jobs_, *timetable_}, facts)),
      coverage_(rules_, profiles_, incumbency_),
      structure_(rules_.structure) {}

RootOffice::RootOffice(RootOffice&&) noexcept = default;
RootOffice::~RootOffice() = default;

void RootOffice::set_network(const MemberNetwork& network) {
  forecaster_->set_network(network);
}

void RootOffice::allow_plan_previews() {
  forecaster_->allow_plan_previews(scheduler_);
}

Duration RootOffice::price_of(std::size_t members) const {
  return forecaster_->handover_time(members);
}

void RootOffice::note_profile(AgentId agent, Profile profile) {
  declared_[agent] = profile;
  powers_ = {};
  abilities_.correct_claim(agent, profile);
  profiles_[agent] = std::move(profile);
  fleet_.reset();
}

void RootOffice::forget_all_but(const std::vector<OrgNode>& nodes) {
  Profiles kept;
  std::vector<AgentId> holders;
  for (const OrgNode& node : nodes) {
    kept.insert(profiles_.extract(node.holder));
    holders.push_back(node.holder);
  }
  profiles_ = std::move(kept);
  staff_.reset(holders);
}

bool RootOffice::note_job(AgentId owner, const HierarchyJobPtr& job) {
  owner_check_->note_offer(owner);
  // The forecast follows these links between tasks, which a faulty owner can corrupt.
  const auto is_written = [](const JobTask& task) {
    const TaskDetails& details = details_of(task);
    return details.origin == TaskOrigin::written && details.creator == kNoTask && details.previous == kNoTask;
  };
  if (!has_whole_script(*job) || !std::ranges::all_of(job->tasks, is_written)) return false;
  if (!well_formed(job->tasks) || closed(job->job)) return false;
  rules_.jobs_overlap |= jobs_.size() > jobs_.open().count(job->job);
  return jobs_.offer(owner, job);
}

std::vector<HierarchyJobPtr> RootOffice::open_offers() const {
  std::map<std::uint64_t, HierarchyJobPtr> by_arrival;
  for (const auto& [id, offer] : jobs_.open()) by_arrival[offer.arrival] = offer.job;

  std::vector<HierarchyJobPtr> jobs;
  jobs.reserve(by_arrival.size());
  for (const auto& [arrival, job] : by_arrival) jobs.push_back(job);
  return jobs;
}

void RootOffice::note_closed(const ReportPtr& report) {
  const std::uint64_t job = report->job;
  jobs_.close(report);
  timetable_->forget(job);
  forecaster_->forget(job);
  worker_losses_.forget_job(job);
  results_.forget_job(job);
}

void RootOffice::end_without_result(Epoch epoch, AgentId owner, std::uint64_t job, bool refused, Outbox& out) {
  HierarchyReport report;
  report.epoch = epoch;
  report.job = job;
  report.refused = refused;
  finished_.push_back(share(std::move(report)));
  out.send(owner, finished_.back());
}

bool RootOffice::tell_again(AgentId owner, std::uint64_t job, Epoch epoch, Outbox& out) const {
  const HierarchyReport* known = jobs_.report(job);
  if (!known) return false;
  HierarchyReport again = *known;
  again.epoch = epoch;
  out.send(owner, share(std::move(again)));
  return true;
}

bool RootOffice::closed(std::uint64_t job) const {
  return jobs_.report(job) || owner_check_->ended(job);
}

void RootOffice::doubt_jobs(Duration patience) {
  owner_check_->begin(patience);
}

void RootOffice::ask_owners(const View& view, Epoch epoch, Outbox& out) {
  // No job of an owner begins before it has answered, so its latest job is among those that wait.
  std::map<AgentId, std::uint64_t> latest;
  if (!owner_check_->doubts_jobs()) return;
  for (const Offer* offer : jobs_.waiting()) latest[offer->owner] = offer->job->job;
  for (const auto& [owner, id] : latest) owner_check_->ask(view, epoch, owner, id, out);
}

void RootOffice::note_open_jobs(const View& view, Epoch epoch, AgentId owner, const HierarchyOpenJobs& answer,
                                Team& team, Outbox& out) {
  if (answer.epoch.term != epoch.term || !owner_check_->note_answer(owner, answer)) return;
  for (const std::uint64_t job : answer.open) tell_again(owner, job, epoch, out);
  for (const Offer* offer : jobs_.waiting()) {
    const std::uint64_t job = offer->job->job;
    if (!owner_check_->ended(job)) continue;
    team.tasks().forget(view, job);
    jobs_.drop(job);
  }
}

bool RootOffice::needs_no_worker(TaskName name) const {
  const TaskLedger* ledger = jobs_.ledger(name.job);
  return ledger && !results_.needs_worker(*ledger, name);
}

/// Of the structure that is wanted, or of that in which the first job should be done soonest.
JobPlan RootOffice::choose_plan(AgentId root, Epoch epoch, PlanUse use) const {
  const std::vector<JobTask> tasks = jobs_.remaining_tasks();
  const Profiles staff = staff_.keeps_spares() ? staff_.without_spares(profiles_) : Profiles();
  const Profiles& members = staff_.keeps_spares() ? staff : profiles_;
  const auto plan_as = [&](StructureKind structure) {
    PlanningRules rules = rules_;
    rules.structure = structure;
    return make_plan(root, epoch, members, tasks, rules, incumbency_);
  };
  const auto makespan_of = [&](JobPlan plan) {
    rate(plan.nodes);
    const HierarchyJob& job = jobs_.first_or_latest();
    const Duration makespan = forecaster_->makespan_alone(job, plan.nodes, has_teams(plan.structure));
    return makespan.count() > 0 ? makespan : kLongestDuration;  // nobody works
  };
  const bool open = rules_.structure == StructureKind::best;
  JobPlan wanted = plan_as(open ? StructureKind::tree : rules_.structure);
  if (!can_plan() || (!open && (use == PlanUse::trial || members.size() > kComparedMost))) return wanted;
  const Duration expected = makespan_of(wanted);
  std::pair quickest(expected, wanted.structure);
  for (const auto& [structure, text] : Choices<StructureKind>::kNames)
    if (structure < StructureKind::best && structure != wanted.structure)
      quickest = std::min(quickest, std::pair(makespan_of(plan_as(structure)), structure));
  if (open) return quickest.second == wanted.structure ? wanted : plan_as(quickest.second);
  if (quickest.first * 5 <= expected * 4) {
    StructureDesigned designed = *wanted.events.front()->as<StructureDesigned>();
    designed.quicker = fmt::format("{}: {} instead of {}", name(quickest.second), rounded_for_record(quickest.first),
                                   rounded_for_record(expected));
    wanted.events.front() = share(std::move(designed));
  }
  return wanted;
}

std::vector<OrgNode> RootOffice::found(const View& view, Epoch epoch, Outbox& out) {
  for (const auto& [id, offer] : jobs_.open())
    if (jobs_.mark_analysed(id)) out.emit(analyse(id, offer.job->tasks));
  JobPlan plan = choose_plan(view.self, epoch, PlanUse::announced);
  structure_ = plan.structure;
  far_ = std::move(plan.far);
  limits_throughput_ = plan.limits_throughput;
  for (RecordPtr& event : plan.events) out.put(Emit{std::move(event)});
  for (const auto& [member, profile] : profiles_)
    if (is_spare(member)) out.emit(MemberDeclined{.member = member});
  planned_ = true;
  span_ = widest(plan.nodes);
  return std::move(plan.nodes);
}

void RootOffice::appoint(const View& view, Epoch epoch, std::vector<OrgNode>& nodes, const std::vector<OrgNode>& before,
                         Outbox& out) {
  std::map<std::uint32_t, std::pair<AgentId, bool>> held;  // by position: who it was, and whether it worked
  for (const OrgNode& node : before) held[node.position] = {node.holder, node.skills != 0};
  const bool planned = std::exchange(planned_, false);  // then the plan has said it
  coverage_.put_to_work(nodes);
  rate(nodes);
  done_.clear(), timetable_->drop_schedules();
  done_since_ = view.now;
  fleet_.reset();
  for (OrgNode& node : nodes) {
    incumbency_.skills[node.holder] = assigned_roles(node);
    const auto known = held.find(node.position);
    const bool same = known != held.end() && known->second == std::pair(node.holder, node.skills != 0);
    if (!planned && !same) say_role(epoch, node, out);
    if ((node.skills != 0 && node.position != 0) || node.appointment) continue;
    Appointment appointment;
    appointment.epoch = epoch;
    appointment.position = node.position;
    appointment.holder = node.holder;
    node.appointment = view.crypto.sign(std::move(appointment));
  }
  cover(epoch, nodes, planned, out);
}

bool RootOffice::near(AgentId agent, AgentId manager) const {
  const auto site = [&](AgentId id) {
    const auto profile = profiles_.find(id);
    const bool far = profile != profiles_.end() && far_.contains(profile->second.machine.site);
    return far ? std::optional(profile->second.machine.site) : std::nullopt;
  };
  return site(agent) == site(manager);
}

/// Works out which kinds of tasks nobody is for, and says of which that is new, unless a plan has said it.
void RootOffice::cover(Epoch epoch, const std::vector<OrgNode>& nodes, bool said, Outbox& out) {
  const std::uint32_t vacated = coverage_.update(nodes, jobs_.needed_kinds(rules_.roles.size()));
  for (std::size_t kind = 0; !said && kind < rules_.roles.size(); kind++) {
    if (!(vacated >> kind & 1)) continue;
    out.emit(RoleUnassigned{
        .epoch = epoch,
        .role = rules_.roles[kind].skill,
        .count = 1,
        .criticality = rules_.roles[kind].criticality,
        .reason = "nobody in the organisation holds it",
        .fallback = std::string(own_kinds() >> kind & 1 ? kRootFallback : name(rules_.fallback_of(kind)))});
  }
}

/// Of one who has moved: its abilities count as they did when the plan was made.
void RootOffice::say_role(Epoch epoch, const OrgNode& node, Outbox& out) const {
  const Profile& profile = profiles_.at(node.holder);
  const auto say = [&](std::string role, std::uint32_t skill, std::uint32_t needs, std::vector<std::uint32_t> demand) {
    const std::uint32_t has = profile.abilities[skill];
    RoleAssigned given;
    given.epoch = epoch;
    given.position = node.position;
    given.role = std::move(role);
    given.holder = node.holder;
    given.suitability = given.expected = std::min(has, needs) * 1000 / needs;
    given.confidence = 500;
    given.demand = std::move(demand);
    if (has < needs) given.adaptations.push_back({skill, has, needs});
    out.emit(std::move(given));
  };
  if (node.skills == 0 || node.position == 0)
    return say(node.position == 0 ? "root" : "manager", kLead, rules_.lead_needs,
               std::vector<std::uint32_t>(rules_.resources));
  for (std::uint32_t kind = 0; kind < rules_.roles.size(); kind++)
    if (assigned_roles(node) >> kind & 1) {
      std::vector<std::uint32_t> demand = rules_.roles[kind].demand;
      demand.resize(rules_.resources);
      say(rules_.roles[kind].skill, kind + 1, rules_.roles[kind].needs, std::move(demand));
    }
}

void RootOffice::rate(std::vector<OrgNode>& nodes) const {
  rate_workers(nodes, profiles_, rules_, facts_);
}

/// Expected with the organisation as it is against a new one, both for the first job that has not begun.
std::optional<RootOffice::Change> RootOffice::better_design(const View& view, const std::vector<OrgNode>& nodes,
                                                            Probability margin) const {
  if (jobs_.begun() > 0 || jobs_.empty()) return std::nullopt;
  JobPlan plan = choose_plan(view.self, {});
  std::vector<OrgNode> now = nodes;
  rate(now), rate(plan.nodes);
  const HierarchyJob& job = jobs_.first_or_latest();
  const Duration as_is = forecaster_->makespan_alone(job, now, in_teams());
  const Duration anew = forecaster_->makespan_alone(job, plan.nodes, has_teams(plan.structure));
  const Change change{as_is - anew, price_of(plan.nodes.size())};
  const auto least = Duration(static_cast<std::int64_t>(static_cast<double>(as_is.count()) * margin.value()));
  return change.gain > change.price + least ? std::optional(change) : std::nullopt;
}

std::optional<RootOffice::Change> RootOffice::better_roles(AgentId root, const std::vector<OrgNode>& nodes,
                                                           Probability margin) {
  if (rules_.switch_roles) return std::nullopt;
  if (rules_.roles.size() < 2 || jobs_.size() < 2 || !jobs_.has_waiting()) return std::nullopt;

  // A comparison visits all workers and tasks, so a large organisation waits until the mix of work can have changed.
  constexpr double kReviewedShare = 1.0 / 16;
  for (const Offer* offer : jobs_.waiting())
    for (const JobTask& task : offer->job->tasks) unreviewed_flops_ += static_cast<double>(task.flops);
  if (forecaster_->is_large(nodes.size()) && unreviewed_flops_ < kReviewedShare * forecaster_->open_flops())
    return std::nullopt;
  unreviewed_flops_ = 0;

  const std::vector<JobTask> tasks = jobs_.remaining_tasks();
  const auto times_of = [&](std::vector<OrgNode> design) {
    rate(design);
    return role_times(tasks, design, rules_.roles.size());
  };
  const RoleTimes as_is = times_of(nodes);
  if (!limits_throughput_ && as_is.busiest / 2 < as_is.even) return std::nullopt;  // without the cost of a design
  const JobPlan plan = choose_plan(root, {});
  const Duration anew = times_of(plan.nodes).busiest;
  const Change change{as_is.busiest - anew, price_of(plan.nodes.size())};
  const auto least = Duration(static_cast<std::int64_t>(static_cast<double>(as_is.busiest.count()) * margin.value()));
  return (limits_throughput_ || change.gain >= anew) && change.gain > change.price + least ? std::optional(change)
                                                                                           : std::nullopt;
}

std::optional<RootOffice::Change> RootOffice::better_division(AgentId root, const std::vector<OrgNode>& nodes,
                                                              Probability margin) const {
  if (rules_.switch_roles || rules_.roles.size() < 2 || jobs_.empty()) return std::nullopt;
  const std::vector<JobTask> tasks = jobs_.remaining_tasks();
  const RoleTimes as_is = role_times(tasks, nodes, rules_.roles.size());
  const Duration price = price_of(nodes.size());
  const Duration longest = work_time(std::ranges::max_element(tasks, {}, &JobTask::flops)->flops,
                                     std::ranges::max_element(nodes, {}, &OrgNode::speed)->speed);
  const auto part = Duration(static_cast<std::int64_t>(static_cast<double>(as_is.busiest.count()) * margin.value()));
  const Duration least = price + std::max(longest, part);
  if (as_is.busiest - as_is.even <= least) return std::nullopt;  // without the cost of a design
  JobPlan plan = choose_plan(root, {});
  rate(plan.nodes);
  const Duration gain = as_is.busiest - role_times(tasks, plan.nodes, rules_.roles.size()).busiest;
  return gain > least ? std::optional(Change{gain, price}) : std::nullopt;
}

void RootOffice::reopen(const View& view, const std::vector<OrgNode>& nodes, std::uint32_t ability) {
  // Whoever stands in the organisation and has not told this elector what it can do, can do what it does.
  for (const OrgNode& node : nodes) {
    incumbency_.skills[node.holder] = assigned_roles(node);
    if (profiles_.contains(node.holder)) continue;
    Profile profile;
    profile.abilities.assign(rules_.roles.size() + 1, 0);
    profile.abilities[kLead] = node.holder == view.self ? ability : node.ability;
    for (std::uint32_t kind = 0; kind < rules_.roles.size(); kind++) {
      const std::uint32_t pace = kind < node.paces.size() ? node.paces[kind] : 1000;
      if (node.skills >> kind & 1) profile.abilities[kind + 1] = (rules_.roles[kind].needs * pace + 999) / 1000;
    }
    profile.capacity.assign(rules_.resources, 0);
    profile.machine.speed = node.speed;
    profile.machine.memory = node.memory;
    declared_.try_emplace(node.holder, profile);
    powers_ = {};
    profiles_[node.holder] = std::move(profile);
  }
}

void RootOffice::forget_progress() {
  jobs_.forget_progress();
  timetable_->clear();
  forecaster_->forget_all_jobs();
  worker_losses_.clear();
  results_.clear();
  finished_.clear();
}

void RootOffice::begin_jobs(const View& view, Epoch epoch, const std::vector<OrgNode>& nodes, Team& team, Outbox& out) {
  cover(epoch, nodes, false, out);
  std::map<std::uint64_t, const Offer*> waiting;  // by arrival
  for (const Offer* offer : jobs_.waiting())
    if (owner_check_->passed(view.roster, offer->owner)) waiting[offer->arrival] = offer;
  for (const auto& [arrival, offer] : waiting) {
    const bool full = job_limit_ && jobs_.begun() >= *job_limit_;
    full ? end_without_result(epoch, offer->owner, offer->job->job, true, out)
         : begin_job(view, epoch, *offer, nodes, team, out);
  }
  for (const std::uint64_t id : timetable_->holding_back()) release(view, epoch, *jobs_.ledger(id), team, out);
}

void RootOffice::begin_job(const View& view, Epoch epoch, const Offer& offer, const std::vector<OrgNode>& nodes,
                           Team& team, Outbox& out) {
  const std::uint64_t id = offer.job->job;
  PerformancePredicted predicted = schedule(view, epoch, offer, nodes, team);
  TaskLedger& ledger = *jobs_.ledger(id);
  if (jobs_.mark_analysed(id)) out.emit(analyse(id, offer.job->tasks));
  out.emit(std::move(predicted));
  out.emit(JobStarted{.epoch = epoch, .job = id});
  release(view, epoch, ledger, team, out);
  for (const auto& [task, result] : jobs_.take_early_results(id)) {
    team.tasks().withdraw(result.name);
    settle(view, epoch, result, team, out);
  }
}

/// Gives the tasks that are ready to the team; those that nobody can do end here.
void RootOffice::release(const View& view, Epoch epoch, TaskLedger& ledger, Team& team, Outbox& out) {
  const auto take_ready = [&] {
    abandon_if_failed(epoch, ledger, out);
    return timetable_->take_ready(ledger);
  };
  for (auto ready = take_ready(); !ready.empty(); ready = take_ready())
    for (const std::uint32_t task : ready) {
      if (!has_kind(failing_kinds(view.peers.count), ledger.job().tasks[task].kind)) {
        enqueue(view, epoch, ledger, task, team, out);
        continue;
      }
      const auto settled = ledger.settle(task, false, 0, kRoleVacant);
      say_settled(epoch, ledger, settled, out);
    }
  if (ledger.over()) close(view, epoch, ledger, out);
}

/// Successors fail first, so that they are not counted as the failures of their predecessors.
void RootOffice::abandon_if_failed(Epoch epoch, TaskLedger& ledger, Outbox& out) {
  if (!stops_failed_jobs_ || ledger.failed().empty()) return;
  for (auto task = static_cast<std::uint32_t>(ledger.job().tasks.size()); task-- > 0;)
    say_settled(epoch, ledger, ledger.settle(task, false, 0, kJobAbandoned), out);
  CONCLAVE_ASSERT(ledger.over());
}

void RootOffice::count_lost_worker(const View& view, Epoch epoch, std::pair<AgentId, AgentId> manager_and_worker,
                                   const LostTasks& running, Team& team, Outbox& out) {
  const WorkerLosses::Loss loss{manager_and_worker.first, manager_and_worker.second, running.incident};
  for (const TaskName name : running.names) {
    TaskLedger* const known = jobs_.ledger(name.job);
    if (!worker_losses_.has_limit() || !known) continue;
    TaskLedger& ledger = *known;
    if (!ledger.exists(name.task) || ledger.settled(name.task)) continue;
    const WorkerLosses::Count count = worker_losses_.count(name, loss);
    if (count == WorkerLosses::Count::known_loss) continue;
    out.emit(TaskLostWorker{.job = name.job, .task = name.task, .worker = loss.worker});
    if (count == WorkerLosses::Count::below_limit) {
      team.tasks().keep_from_electors(name);
      continue;
    }
    team.tasks().recall(view, name, out, epoch);
    say_settled(epoch, ledger, ledger.settle(name.task, false, 0, kWorkerLossLimitReached), out);
    release(view, epoch, ledger, team, out);
  }
}

/// A task for which no holder of its role has the cores or the memory may go to any worker that has them.
/// Before that, the design tries a member that would otherwise manage (planning.cpp). The root itself comes last.
void RootOffice::enqueue(const View& view, Epoch epoch, const TaskLedger& ledger, std::uint32_t task, Team& team,
                         Outbox& out) const {
  OrderPtr order = order_of(epoch, ledger, task);
  const TaskDetails& details = details_of(ledger.job().tasks[task]);
  const std::uint32_t kind = order->task.kind;
  if (details.constrained() && !team.estimates().has_worker_for(*order) &&
      rules_.fallback_of(kind) != Fallback::report) {
    HierarchyDelegate anybody = *order;
    anybody.kind = OrderKind::by_anyone;
    if (team.estimates().has_worker_for(anybody)) order = share(std::move(anybody));
  }
  const auto root_can = [&] {
    return !team.rules().elastic && team.rules().manager_fits(view.self, *order) &&
           (team.subordinates().empty() || !has_kind(kinds_refused_by_root(profiles_.at(view.self), rules_), kind));
  };
  if (details.constrained() && !team.estimates().has_worker_for(*order) && !root_can())
    out.emit(TaskUnplaceable{.job = order->name.job, .task = task, .cores = details.cores, .memory = details.memory});
  team.tasks().enqueue(order);
}

OrderPtr RootOffice::order_of(Epoch epoch, const TaskLedger& ledger, std::uint32_t task) const {
  HierarchyDelegate order;
  order.epoch = epoch;
  order.name = {ledger.job().job, task};
  order.task = ledger.job().tasks[task];
  order.urgency = static_cast<std::uint64_t>(ledger.urgency_of(task).count());
  order.oldest = jobs_.open().begin()->first;
  const Fallback fallback = rules_.fallback_of(order.task.kind);
  const bool for_manager = fallback == Fallback::manager && !details_of(order.task).constrained();
  const bool awaits_holder = fallback == Fallback::report && coverage_.is_root_alone();
  if (coverage_.is_uncovered(order.task.kind) && !awaits_holder)
    order.kind = for_manager ? OrderKind::by_manager : OrderKind::by_anyone;
  order.only = timetable_->worker(order.name);
  order.binding_plan = order.only != kNobody && !timetable_->is_optional(order.name.job);
  order.stated_order = timetable_->stated_order(order.name.job);
  const OrderPosition position{timetable_->turn(order.name), timetable_->follows(order.name)};
  if (position != OrderPosition()) order.position = position;
  if (auto& details = order.task.details; details && details->origin == TaskOrigin::review) {
    details->author = ledger.worker_of(details->creator);
  } else if (details && details->previous != kNoTask) {
    // Failed calls leave nothing to continue, and another worker may reach its provider.
    if (!details->calls || details->origin != TaskOrigin::failed) order.only = ledger.worker_of(details->previous);
  }
  if (details_of(order.task).calls) order.task.details->calls = ledger.calls_of(task);
  if (jobs_.has_failed(order.name)) order.only = kNobody;
  order.task.skill = skill_in_order(order.task);
  order.task.takes = ledger.input_bytes(task);
  order.task.bytes = jobs_.result_bytes(ledger, task);
  return share(std::move(order));
}

/// Returns an empty text unless a seller needs the name. Managers go by the task's `kind`.
std::string RootOffice::skill_in_order(const JobTask& task) const {
  const bool is_numbered = task.skill.empty() && task.kind < rules_.roles.size();
  const std::string& skill = is_numbered ? rules_.roles[task.kind].skill : task.skill;
  return named_skills_.contains(skill) ? skill : std::string();
}

void RootOffice::say_settled(Epoch epoch, const TaskLedger& ledger, const std::vector<TaskLedger::Settled>& settled,
                             Outbox& out) {
  for (const TaskLedger::Settled& each : settled) {
    timetable_->note_settled({ledger.job().job, each.task});
    forecaster_->note_settled(ledger, each);
    out.emit(TaskSettled{.epoch = epoch,
                         .job = ledger.job().job,
                         .task = each.task,
                         .completed = each.completed,
                         .worker = ledger.worker_of(each.task),
                         .reason = each.reason});
    for (const std::uint32_t number : each.created) {
      const JobTask& task = ledger.job().tasks[number];
      out.emit(TaskCreated{.epoch = epoch,
                           .job = ledger.job().job,
                           .task = number,
                           .by = each.task,
                           .first = ledger.first_attempt(number),
                           .attempt = details_of(task).attempt,
                           .cause = std::string(text_of(details_of(task).origin)),
                           .task_name = task.name});
    }
  }
}

void RootOffice::settle(const View& view, Epoch epoch, const HierarchyResult& result, Team& team, Outbox& out) {
  TaskLedger* const known = jobs_.ledger(result.name.job);
  if (!known) return jobs_.keep_early_result(result);
  TaskLedger& ledger = *known;
  if (facts_.direct_data) note_holder(epoch, ledger, result, team, out);
  if (ledger.settled(result.name.task) || (!result.completed && !ledger.exists(result.name.task))) return;
  const std::uint32_t kind = ledger.job().tasks[result.name.task].kind;
  const bool nobody = has_kind(failing_kinds(view.peers.count), kind);
  // What was given back untried is nobody's failure.
  if (!result.completed && !nobody && (!result.tried || jobs_.count_failure(result.name) < retries_)) {
    enqueue(view, epoch, ledger, result.name.task, team, out);
    return;
  }
  const auto settled = ledger.settle(result.name.task, result.completed, result.value,
                                     result.completed ? ""
                                     : nobody         ? kRoleVacant
                                                      : kRetriesExhausted,
                                     result.worker, result.calls);
  if (settled.empty()) return;
  if (result.completed) {
    incumbency_.seen[result.worker]++;
    done_[result.worker]++;
    observe(result, ledger.job().tasks[result.name.task], out);
  }
  say_settled(epoch, ledger, settled, out);
  release(view, epoch, ledger, team, out);
}

void RootOffice::note_effort(const HierarchyResult& effort, Outbox& out) {
  TaskLedger* const known = jobs_.ledger(effort.name.job);
  if (!known || effort.name.task >= known->job().tasks.size()) return;
  observe(effort, known->job().tasks[effort.name.task], out);
}

void RootOffice::observe(const HierarchyResult& result, const JobTask& task, Outbox& out) {
  const auto known = profiles_.find(result.worker);
  if (known != profiles_.end() && abilities_.note_result(result, task, rules_.roles, known->second, out))
    fleet_.reset();
}

void RootOffice::close(const View& view, Epoch epoch, const TaskLedger& ledger, Outbox& out) {
  const std::uint64_t job = ledger.job().job;
  HierarchyReport report;
  report.epoch = epoch;
  report.job = job;
  report.failed = ledger.failed();
  report.sum = ledger.sum();
  if (has_calls(ledger.job())) report.calls = ledger.calls_report();
  if (is_abandoned(report)) out.emit(JobAbandoned{.job = job});
  out.emit(JobFinished{.epoch = epoch,
                       .job = job,
                       .completed = ledger.completed(),
                       .failed = report.failed.size(),
                       .makespan = true_time(view) - ledger.began()});
  const auto completed = [&](std::uint32_t task) {
    return ledger.exists(task) && !std::ranges::binary_search(report.failed, task);
  };
  const auto chain = [&](const std::vector<double>& times) { return ledger.critical_path(times); };
  // The durations of calls depend on the organisation, so they give no bound for other ones.
  if (!report.calls && !is_abandoned(report))
    out.emit(MakespanBounded{
        .job = job,
        .lower = least_makespan(ledger.job().tasks, completed, declared_, powers_, rules_.roles, facts_, chain)});
  finished_.push_back(share(std::move(report)));
  out.send(ledger.owner(), finished_.back());
}

// Vacant roles. If the open jobs need a role that has no holder, or fewer than `fewest`, the root designs anew,
// provided that the new design has fewer vacancies. `fallback` applies only to what is still vacant then. The same
// holds if no worker has the cores or the memory for a task.

bool RootOffice::can_refill(AgentId root, const std::vector<OrgNode>& nodes) const {
  if (planned_ || profiles_.size() < 2) return false;
  const std::uint32_t needed = jobs_.needed_kinds(rules_.roles.size());
  const auto shortfall = [&](std::vector<OrgNode> design) {
    coverage_.put_to_work(design);
    std::size_t unmet = 0;
    for (const auto& [constraint, demand] : jobs_.demands().constraints())
      if (!unmet_needs({demand.example}, design, profiles_, rules_).empty())
        unmet += static_cast<std::size_t>(demand.lists);
    return std::pair(coverage_.vacancies(std::move(design), needed), unmet);
  };
  const auto now = shortfall(nodes);
  return now != decltype(now)() && shortfall(choose_plan(root, {}).nodes) < now;
}

bool RootOffice::is_staffed(const std::vector<OrgNode>& nodes) const {
  const std::uint32_t needed = jobs_.needed_kinds(rules_.roles.size());
  for (std::uint32_t kind = 0; kind < rules_.roles.size(); kind++) {
    if (!has_kind(needed, kind)) continue;
    const auto can_take = [kind](const OrgNode& node) { return has_kind(node.skills, kind); };
    std::uint32_t missing = rules_.roles[kind].fewest;
    for (auto node = nodes.begin(); node != nodes.end() && missing > 0; ++node)
      missing -= assigned_roles(*node) >> kind & 1;
    if (missing > 0 || std::ranges::none_of(nodes, can_take)) return false;
  }

  return std::ranges::all_of(jobs_.demands().constraints(), [&](const auto& each) {
    return unmet_needs({each.second.example}, nodes, profiles_, rules_).empty();
  });
}

std::uint32_t RootOffice::full_roles(const std::vector<OrgNode>& nodes) const {
  const std::vector<std::uint32_t> holders = holders_by_role(nodes, rules_);
  std::uint32_t full = 0;
  for (std::size_t kind = 0; kind < holders.size(); kind++)
    if (rules_.roles[kind].most > 0 && holders[kind] >= rules_.roles[kind].most) full |= 1u << kind;
  return full;
}

}  // namespace conclave
