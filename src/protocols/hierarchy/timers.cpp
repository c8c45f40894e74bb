#include "protocols/hierarchy/timers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>
#include <vector>

#include "core/component.hpp"
#include "core/groups/group_stack.hpp"
#include "core/offers.hpp"
#include "core/roster.hpp"
#include "core/text/wording.hpp"
#include "protocols/hierarchy/bundles/bundle_rules.hpp"
#include "protocols/hierarchy/job_replay.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/structure.hpp"
#include "protocols/hierarchy/team/workforce.hpp"
#include "words/consensus/commit_estimate.hpp"

namespace conclave {

namespace {

/// A heartbeat, a profile or a message of an election.
constexpr MessageEstimate kSmallMessage{.bytes = 70};
/// An order or a result, without data.
constexpr std::uint64_t kOrderBytes = 140;
/// One member's entry in a charter.
constexpr std::uint64_t kNodeBytes = 50;
/// Heartbeats may use the inverse of this share of a manager's link and processor.
constexpr std::uint64_t kHeartbeatHeadroom = 4;

/// The jobs of one group of owners.
struct OwnerLoad {
  JobSize job;                ///< The group's largest job.
  const OfferedLoad* offers;  ///< It is null without a workload.
  std::uint64_t requests;     ///< The number of jobs that the group offers.

  /// The tasks of all these jobs, and at least of one.
  double tasks() const {
    return static_cast<double>(job.tasks) * static_cast<double>(std::max<std::uint64_t>(1, requests));
  }
};

/// Replaces the figures of a log's largest job by those of all its jobs.
void average_over_log(JobSize& size, std::span<const RecordedJob> log) {
  if (log.empty()) return;
  double flops = 0, tasks = 0;
  for (const RecordedJob& row : log) {
    flops += row.estimated_flops.value_or(row.flops) * row.tasks;
    tasks += row.tasks;
    size.has_parallel_task = size.has_parallel_task || row.cores > 1;
  }
  size.mean_flops = flops / std::max(tasks, 1.0);
}

std::vector<OwnerLoad> owner_loads(const Deployment& deployment) {
  std::vector<OwnerLoad> owners;
  for (const Group& group : deployment.roster.groups()) {
    const Value* owner = deployment.estimate.options(group.name, ProtocolCatalog::built_in_name("job_owner"));
    if (!owner || owner->find("members")->text != deployment.group.name) continue;
    const std::optional<JobSection> section = option_in<JobSection>(owner, "job");
    if (!section) continue;

    const ReplayedJobs log(deployment.estimate, deployment.roster, group);
    JobSize size = size_of_job(largest_replayed_job(*section, log));
    average_over_log(size, log.all());
    owners.push_back(
        {size, offered_load(deployment.estimate, group.agents), deployment.estimate.of(group.agents).requests});
  }
  return owners;
}

JobSize largest_job(const std::vector<OwnerLoad>& owners) {
  JobSize largest{.least_flops = UINT64_MAX};
  for (const auto& [size, offers, requests] : owners)
    largest = {.tasks = std::max(largest.tasks, size.tasks),
               .offer_bytes = std::max(largest.offer_bytes, size.offer_bytes),
               .data_bytes = std::max(largest.data_bytes, size.data_bytes),
               .least_flops = std::min(largest.least_flops, size.least_flops),
               .transfer_bytes = std::max(largest.transfer_bytes, size.transfer_bytes),
               .stages = std::max(largest.stages, size.stages)};
  return largest;
}

/// The time for which one more small message occupies a manager's link or processor. All members exchange
/// heartbeats at the same time, so each has only its part of a shared link.
Duration cost_per_message(const PathEstimate& members) {
  const PathEstimate path = members.all_at_once();
  return std::max(path.broadcast(kSmallMessage, 2), path.fan_in(kSmallMessage, 2)) - path.message(kSmallMessage);
}

/// Returns the longest heartbeat that suitable_heartbeat() can choose, or 0 if nothing limits it.
Duration longest_heartbeat(const MemberOptions& options, const Derivation& derivation) {
  if (derivation.given("heartbeat")) return options.heartbeat;
  Duration longest = kLongestDuration;
  if (derivation.given("timeout")) longest = std::min(longest, options.timeout / 4);
  if (derivation.given("lease")) longest = std::min(longest, options.lease / 4);
  return longest == kLongestDuration ? Duration() : std::max(longest, options.heartbeat);
}

/// A longer heartbeat lets the root choose a wider span, so this expects the span for the longest one.
Shape expected_shape(const MemberOptions& options, const Deployment& deployment, const Derivation& derivation) {
  const AgentRange group = deployment.group.agents;
  if (options.structure == StructureKind::given) return Chart(*options.chart, group).shape();

  const std::uint32_t members = group.count;
  const StructureKind kind = options.structure == StructureKind::best ? StructureKind::flat : options.structure;
  ManagerCosts costs = manager_costs(options, deployment);
  costs.report_every = longest_heartbeat(options, derivation);
  Shape shape = design(kind, members, options.span, costs);
  // Each distant site is designed separately, and is flat while its messages take less than the latency.
  if (kind == StructureKind::tree && options.span == 0 && options.message_cost > Duration()) {
    const std::int64_t flat = std::min<std::int64_t>(members - 1, options.latency / options.message_cost);
    shape.span = std::max(shape.span, static_cast<std::uint32_t>(flat));
  }
  return shape;
}

/// True if the root may give out all tasks at once.
bool may_lack_window(const MemberOptions& options) {
  return has_teams(options.structure) || options.structure == StructureKind::best;
}

bool has_bundles(const MemberOptions& options, const AgentsEstimate& members) {
  return bundles_messages(options.structure, options.overload, members.handling);
}

/// The size of the blocks in which the members register, or 0 if they do so singly.
std::uint32_t registration_block(const MemberOptions& options, const AgentsEstimate& members) {
  return has_bundles(options, members) ? profile_block(members.count, members.handling, options.heartbeat) : 0;
}

/// The time that a receiver's link or processor needs for further bytes in the messages that it gets anyway.
Duration time_to_receive(const PathEstimate& path, std::uint64_t bytes) {
  return std::max(path.receiving(bytes), time_for_bytes(path.receivers.handling_per_mb, bytes));
}

/// The longest time that a message waits at the root's link: behind a job, a new organisation and the first orders. The
/// timers allow for it, because a member must not be suspected while its heartbeat waits in a queue.
Duration burst_time(const MemberOptions& options, const PathEstimate& path, const JobSize& job, std::uint64_t span) {
  const std::uint64_t members = path.receivers.count;
  const std::uint64_t copies = std::min<std::uint64_t>(options.electors, members);
  const std::uint64_t orders = may_lack_window(options) ? job.tasks : std::min(job.tasks, members * options.window);
  const MessageEstimate order{.bytes = kOrderBytes + job.data_bytes};
  const Duration outgoing = path.broadcast({.bytes = members * kNodeBytes}, copies) + path.broadcast(order, orders);

  // The inputs that can come at once are a result of each member or, with bundles, those of one team or the profiles.
  const std::uint64_t results = std::min(orders, members), block = registration_block(options, path.receivers);
  const std::uint64_t bundled = std::min(members, std::max(span * options.window, block > 0 ? block : results));
  const std::uint64_t inputs = has_bundles(options, path.receivers) ? bundled : results;
  const Duration incoming = path.message({.bytes = job.offer_bytes}) + path.fan_in(order, inputs) +
                            time_to_receive(path, order.bytes * (results - std::min(results, inputs)));
  return std::max(outgoing, incoming) - 2 * (path.worst + path.hold);
}

/// The longest time that a heartbeat waits behind transfers. Each of those has an equal share of a link, so it
/// waits for about one packet of each subordinate. Under TCP it waits for all that the connections have sent. It
/// then waits for the receiver to handle them, because transfers that share a link end together.
Duration wait_behind_transfers(const PathEstimate& path, const JobSize& job, std::uint64_t span) {
  constexpr std::uint64_t kPacketBytes = 1500;
  const std::uint64_t transfers = std::min<std::uint64_t>(job.tasks, path.senders.count - 1);
  const Duration handling = repeated(time_for_bytes(path.receivers.handling_per_mb, job.transfer_bytes), transfers);
  if (path.initial_window == 0) {
    const std::uint64_t ahead = std::min(job.tasks, span) * std::min(job.transfer_bytes, kPacketBytes);
    return AgentsEstimate{.bandwidth = path.bandwidth}.transmission(ahead) + handling;
  }

  const std::uint64_t buffer_bytes = path.window_bytes + path.window_bytes / 5;  // A window is 5/6 of a send buffer.
  const std::uint64_t bytes = transfers * std::min(job.transfer_bytes, buffer_bytes);
  return std::max(path.receiving(bytes), path.sending(bytes)) + handling;
}

/// The tasks of the root's longest busy period, if it begins after `start` and needs `each` for a result.
/// Returns at most `most`.
std::uint64_t tasks_in_busy_period(const std::vector<OwnerLoad>& owners, Duration start, Duration each,
                                   std::uint64_t most) {
  // Near full load, each step adds only one job. Later steps therefore grow by 1/16, which still gives an upper bound.
  constexpr std::uint64_t kExactSteps = 1000, kGrowthDivisor = 16;
  std::uint64_t tasks = 0;
  for (std::uint64_t step = 0; tasks < most; step++) {
    const Duration period = std::min(kLongestDuration, start + repeated(each, tasks));
    std::uint64_t offered = 0;
    for (const auto& [job, offers, requests] : owners)
      if (offers && job.tasks > 0) offered += job.tasks * std::min(most / job.tasks + 1, offers->most_within(period));
    if (offered <= tasks) return offered;
    tasks = std::max(offered, step < kExactSteps ? 0 : tasks + tasks / kGrowthDivisor);
  }
  return most;
}

std::uint32_t cores_per_worker(const MemberOptions& options, const AgentsEstimate& members) {
  return options.all_cores ? std::max(1U, members.host_cores) : 1;
}

/// The longest time for which results of so many `workers` wait at a manager that needs `each` for one. Each core can
/// end a task at the same time, and its further tasks add to the queue as far as the workers together are faster.
Duration queue_of_results(const MemberOptions& options, const AgentsEstimate& members,
                          const std::vector<OwnerLoad>& owners, std::uint64_t workers, Duration each, bool has_window) {
  if (each == Duration() || owners.empty()) return {};

  const std::uint64_t cores = workers * cores_per_worker(options, members);
  const std::uint64_t most = has_window ? cores * options.window : UINT32_MAX;
  const std::uint64_t orders = tasks_in_busy_period(owners, 2 * options.register_for, each, most);
  if (orders <= cores) return repeated(each, orders);

  const Duration task = work_time(largest_job(owners).least_flops, std::max(members.speed.flops, options.speed.flops));
  return repeated(each, cores) + repeated(each - task / static_cast<std::int64_t>(cores), orders - cores);
}

/// The longest time that a manager needs for the results that wait for its processor. With bundles it handles only
/// those of its own workers singly. The root still verifies all, in the time that bundles and heartbeats leave.
Duration result_queue_time(const MemberOptions& options, const AgentsEstimate& members,
                           const std::vector<OwnerLoad>& owners, std::uint32_t span) {
  constexpr std::int64_t kVerifyStretch = 4;
  const std::uint64_t result_bytes = kOrderBytes + (owners.empty() ? 0 : largest_job(owners).data_bytes);
  const Duration single = members.handling_of(result_bytes) + members.verify;
  const bool has_window = !may_lack_window(options);
  if (!has_bundles(options, members))
    return queue_of_results(options, members, owners, members.count, single, has_window);

  const Duration of_team = queue_of_results(options, members, owners, span, single, true);
  if (span + 1 >= members.count && has_window) return of_team;
  const Duration verifying = (members.verify + time_for_bytes(members.handling_per_mb, result_bytes)) * kVerifyStretch;
  return std::max(of_team, queue_of_results(options, members, owners, members.count, verifying, has_window));
}

/// The time for which profiles queue on their way to an elector, with the hold of the layers.
Duration registration_queue_time(const MemberOptions& options, const PathEstimate& path) {
  constexpr std::uint64_t kSignedProfileBytes = 150;
  const std::uint64_t members = path.senders.count, block = registration_block(options, path.receivers);
  if (block == 0) return path.fan_in(kSmallMessage) - path.worst;

  // A collector handles its block, and the elector then has one input from each collector.
  return path.fan_in(kSmallMessage, 2 * (block + 2)) + path.worst +
         time_to_receive(path, kSignedProfileBytes * members) + repeated(path.receivers.verify, members);
}

void derive_planning(MemberOptions& options, const PathEstimate& path, Derivation& derivation) {
  derivation.at_least("latency", options.latency, path.typical);
  const Duration cost = cost_per_message(path);
  if (repeated(cost, kHeartbeatHeadroom * (path.senders.count - 1)) > MemberOptions().heartbeat)
    derivation.at_least("message_cost", options.message_cost, cost);

  // Late members are admitted afterwards, so a short time is no error, and the root may rely on a given latency.
  const Duration queueing = registration_queue_time(options, path);
  const Duration delay = derivation.given("latency") ? options.latency : 2 * path.worst;
  derivation.at_least("register_for", options.register_for, delay + 2 * queueing);
}

/// The mean time of the owners' tasks at the members' mean speed, in seconds, or 0 if their work does not tell it.
double mean_task_s(const Deployment& deployment, const std::vector<OwnerLoad>& owners) {
  double flops = 0, tasks = 0;
  for (const OwnerLoad& owner : owners) {
    if (owner.job.mean_flops == 0) return 0;
    flops += owner.job.mean_flops * owner.tasks();
    tasks += owner.tasks();
  }

  // An agent's own options cannot tell whether `machine` is stated, because the engine fills in its host.
  const auto machine = option_in<MachineSection>(
      deployment.estimate.options(deployment.group.name, deployment.group.protocol), "machine");
  double speed = 0;
  for (const AgentId member : deployment.group.agents) {
    const ComputeSpeed own = machine ? machine->speed : deployment.estimate.of({member, 1}).speed;
    speed += static_cast<double>(own.flops) / deployment.group.agents.count;
  }
  return tasks > 0 && speed > 0 ? flops / tasks / speed : 0;
}

/// The tasks of the jobs that can delay each other: those of the longest busy period at half of the members' speed.
/// A light stream therefore gets the span that suits its latency, however long it lasts.
double competing_tasks(const std::vector<OwnerLoad>& owners, const ManagerCosts& costs, std::uint32_t members) {
  const auto doubled = [](double time_s) {
    return std::chrono::duration_cast<Duration>(std::chrono::duration<double>(std::min(2 * time_s, 1e6)));
  };
  const Duration job = doubled(costs.task_s * static_cast<double>(costs.stages));
  const Duration each = doubled((costs.task_s + seconds(costs.handling)) / members / costs.cores);
  const std::uint64_t tasks = tasks_in_busy_period(owners, job, each, UINT32_MAX);
  return static_cast<double>(std::max(tasks, largest_job(owners).tasks));
}

/// A worker waits for orders unless `window` - 1 tasks last as long as a result and the next order travel.
void derive_window(MemberOptions& options, const PathEstimate& path, const Shape& shape, double task_s) {
  if (task_s == 0) return;
  // In teams, the tasks wait at the worker's own leader.
  const std::uint32_t hops = has_teams(options.structure) ? 1 : shape.levels;
  const Duration handling = path.senders.handling;
  Duration round_trip = 2 * std::max(path.worst, repeated(path.typical, hops));
  if (has_bundles(options, path.senders))
    round_trip += repeated(handling, 2 * std::uint64_t{hops}) + repeated(bundle_gap(shape.span, handling), hops - 1);

  // A manager handles one input of each subordinate in turn. If that takes longer than a task, further orders queue.
  const double turn_s = seconds(handling) * shape.span;
  const double wanted = 1 + std::ceil(seconds(round_trip) / std::max(task_s, turn_s));
  options.window = static_cast<std::uint32_t>(std::clamp<double>(wanted, options.window, kWindowMax));
}

Duration suitable_heartbeat(MemberOptions options, const PathEstimate& path, std::uint32_t span,
                            const Derivation& derivation) {
  const Duration cost = cost_per_message(path);
  const Duration assumed = derivation.given("message_cost") ? std::min(cost, options.message_cost) : cost;
  Duration wanted = std::max(path.worst, repeated(assumed, kHeartbeatHeadroom * span));
  if (derivation.given("timeout")) wanted = std::min(wanted, options.timeout / 4);
  if (derivation.given("lease")) wanted = std::min(wanted, options.lease / 4);

  if (!derivation.given("heartbeat")) {  // the default would be too slow for a short timer that the user set
    if (derivation.given("timeout") && options.timeout <= options.heartbeat)
      options.heartbeat = std::max(options.timeout / 4, Duration(1));
    if (derivation.given("lease") && options.election == ElectionKind::lease && options.lease <= options.heartbeat)
      options.heartbeat = std::max(options.lease / 4, Duration(1));
  }
  derivation.at_least("heartbeat", options.heartbeat, std::max(wanted, repeated(cost, span)));
  return options.heartbeat;
}

/// The time for which a lost message holds up the heartbeats and probes behind it, if the first repair is lost too. TCP
/// doubles its timeout for the second.
Duration heartbeat_stall(const PathEstimate& path) {
  return std::max(path.stall, repeated(path.repair(), 3));
}

Duration wanted_lease(Duration beat, Duration round_trip, Duration burst, Duration stall) {
  return std::max(beat * 4, beat * 2 + 2 * (round_trip + burst) + stall);
}

/// Returns the queue of results with the heartbeats' share, or zero if it cannot outlast the lease. A renewal waits in
/// it twice: as the root's timer, and as the electors' answer. Unless the timers allow for such a queue, the root steps
/// down, and each successor meets the same queue.
Duration critical_result_queue(Duration queue, Duration beat, Duration lease) {
  if (2 * (beat + queue) <= std::max(lease, MemberOptions().lease)) return {};
  return queue + queue / static_cast<std::int64_t>(kHeartbeatHeadroom - 1);
}

/// Behind such a queue all tasks seem late. No window limits the results of their copies, so they would prolong it.
void derive_speculation(MemberOptions& options, Duration queue, const Derivation& derivation) {
  if (!options.speculate || options.speculate_after || derivation.given("lease")) return;
  derivation.at_least("speculate_after", options.speculate_after.emplace(), queue);
}

/// A result that managers hold for their gaps makes its task seem late too.
void allow_for_gaps(MemberOptions& options, const Shape& shape, Duration handling, const Derivation& derivation) {
  if (!options.speculate || derivation.given("speculate_after") || shape.levels < 2 || handling == Duration()) return;
  Duration delay = options.speculate_after.value_or(Duration());
  derivation.at_least("speculate_after", delay, repeated(bundle_gap(shape.span, handling), shape.levels));
  options.speculate_after = delay;
}

/// `heartbeat_for` gives the heartbeat that other options would get.
void derive_failure_detection(MemberOptions& options, Duration round_trip, Duration burst, Duration stall,
                              const auto& heartbeat_for, Derivation& derivation) {
  const Duration beat = options.heartbeat;
  const Duration delays = 2 * (round_trip + burst) + stall;
  const bool by_timeout = options.detector == DetectorKind::timeout;
  const bool by_lease = options.election == ElectionKind::lease && options.electors > 1;

  // Raising a stated timer lengthens the heartbeat, and with it the need. A heartbeat is bounded, so this loop ends.
  const auto need = [&](std::string_view name, Duration MemberOptions::*timer, std::int64_t beats) {
    MemberOptions raised = options;
    Duration needed = beat * beats + round_trip;
    while (derivation.given(name) && raised.*timer < std::min(needed, kLongestDuration)) {
      raised.*timer = rounded_up(needed);
      needed = std::max(needed, heartbeat_for(raised) * beats + round_trip);
    }
    return needed;
  };

  derivation.at_least("timeout", options.timeout, std::max(beat * 7 / 2, beat + delays),
                      by_timeout ? need("timeout", &MemberOptions::timeout, 1) : Duration(),
                      "the first heartbeat of a new subordinate may take that long");
  derivation.at_least("lease", options.lease, wanted_lease(beat, round_trip, burst, stall),
                      by_lease ? need("lease", &MemberOptions::lease, 2) : Duration(),
                      "a distant elector confirms a heartbeat of the root after that time");
}

}  // namespace

JobSize size_of_job(const JobSection& section) {
  HierarchyJob job;
  job.tasks = make_job(section, Stream(0, "job"));
  JobSize size{.tasks = job.tasks.size(), .offer_bytes = job.encode().wire_bytes()};
  if (!job.tasks.empty()) size.least_flops = std::ranges::min_element(job.tasks, {}, &JobTask::flops)->flops;
  for (const JobTask& task : job.tasks) {
    if (task.bytes > kBulkBytes) {
      size.transfer_bytes = std::max(size.transfer_bytes, task.bytes);
    } else {
      size.data_bytes =
          std::max(size.data_bytes, std::min(kBulkBytes, task.bytes * std::max<std::uint64_t>(1, task.after.size())));
    }
  }

  std::vector<std::uint64_t> stages;
  for (const JobTask& task : job.tasks) {
    std::uint64_t before = 0;
    for (const std::uint32_t input : task.after) before = std::max(before, stages.at(input));
    size.stages = std::max(size.stages, stages.emplace_back(before + 1));
  }

  const auto is_parallel = [](const JobTask& task) { return details_of(task).cores > 1; };
  size.has_parallel_task = std::ranges::any_of(job.tasks, is_parallel) ||
                           std::ranges::any_of(section.types, [](const TaskSection& type) { return type.cores > 1U; });
  if (std::ranges::all_of(job.tasks, [](const JobTask& task) { return details_of(task).follows_speed(); }))
    for (const JobTask& task : job.tasks)
      size.mean_flops += static_cast<double>(task.flops) / details_of(task).cores / static_cast<double>(size.tasks);
  return size;
}

Duration serial_time(const HierarchyJob& job, const PathEstimate& path) {
  constexpr double kAmountMax = 1e18;
  const auto script_task = [&](std::size_t number) -> const JobTask& {
    return number < job.tasks.size() ? job.tasks[number] : job.later[number - job.tasks.size()];
  };

  const std::size_t tasks = job.tasks.size() + job.later.size();
  double flops = 0, bytes = 0;
  for (std::size_t number = 0; number < tasks; number++) {
    const JobTask& task = script_task(number);
    flops += static_cast<double>(task.actual_flops);
    bytes += static_cast<double>(task.bytes);
    for (const std::uint32_t before : task.after) bytes += static_cast<double>(script_task(before).bytes);
  }

  const ComputeSpeed speed = path.receivers.speed.flops > 0 ? path.receivers.speed : PredictionFacts().speed;
  const Duration work = work_time(static_cast<std::uint64_t>(std::min(flops, kAmountMax)), speed.flops);
  const Duration data = path.message({.bytes = static_cast<std::uint64_t>(std::min(bytes, kAmountMax))});
  const MessageEstimate order{.bytes = kOrderBytes, .signatures = 1};
  return std::min(kLongestDuration, work + data + repeated(path.round_trip(order, order), tasks));
}

Duration bundled_handling(const MemberOptions& options, const Deployment& deployment) {
  const AgentsEstimate members = deployment.estimate.of(deployment.group.agents);
  return has_bundles(options, members) ? members.handling : Duration();
}

ManagerCosts manager_costs(const MemberOptions& options, const Deployment& deployment) {
  ManagerCosts costs{options.latency, options.message_cost, options.heartbeat, bundled_handling(options, deployment)};
  // A sold task takes the time of its auction and its contractor.
  if (costs.handling == Duration() || sells_work(deployment.estimate, deployment.group)) return costs;

  const std::vector<OwnerLoad> owners = owner_loads(deployment);
  costs.task_s = mean_task_s(deployment, owners);
  if (costs.task_s == 0) return costs;
  costs.stages = largest_job(owners).stages;
  costs.cores = cores_per_worker(options, deployment.estimate.of(deployment.group.agents));
  costs.tasks = competing_tasks(owners, costs, deployment.group.agents.count);
  return costs;
}

PredictionLimits prediction_limits(const MemberOptions& options, const Deployment& deployment, bool any_worker) {
  const PathEstimate path = deployment.estimate.between(deployment.group.agents, deployment.group.agents);
  const MessageEstimate result{.bytes = 2 * kOrderBytes, .signatures = 1};
  const Duration each = std::max(path.broadcast(result, 2), path.fan_in(result, 2)) - path.message(result);
  return {.hop = path.message(result),
          .message = each,
          .bandwidth = path.bandwidth,
          .window = options.window,
          .lead_needs = options.lead_needs,
          .any_worker = any_worker,
          .handling = path.receivers.handling,
          .heartbeat = options.heartbeat,
          .sign = path.receivers.sign,
          .verify = path.receivers.verify,
          .rebalance = options.rebalance.value_or(true),
          .lead_cost = options.message_cost,
          .bundles = has_bundles(options, path.receivers),
          .handling_per_mb = path.receivers.handling_per_mb};
}

void derive_cores(MemberOptions& options, const Deployment& deployment, const Derivation& derivation) {
  const AgentsEstimate hosts = deployment.estimate.of(deployment.group.agents);
  if (derivation.given("all_cores") || options.machine || hosts.host_cores <= 1 || hosts.own_cores > 1) return;
  options.all_cores =
      std::ranges::any_of(owner_loads(deployment), [](const OwnerLoad& owner) { return owner.job.has_parallel_task; });
}

void derive_timers(MemberOptions& options, const Deployment& deployment, Derivation& derivation) {
  const AgentRange group = deployment.group.agents;
  if (group.count < 2) return;

  const PathEstimate path = deployment.estimate.between(group, group);
  derive_planning(options, path, derivation);
  const Shape shape = expected_shape(options, deployment, derivation);
  const Duration round_trip = path.round_trip(kSmallMessage, kSmallMessage);
  const std::vector<OwnerLoad> owners = owner_loads(deployment);
  // A sold task takes the time of its auction and its contractor.
  if (!derivation.given("window") && !has_batch_queue(options) && !sells_work(deployment.estimate, deployment.group))
    derive_window(options, path, shape, mean_task_s(deployment, owners));
  Duration burst = burst_time(options, path, largest_job(owners), shape.span);
  const Duration placing = round_trip + commit_delay(deployment, HierarchyCharter::kName);

  if (options.heartbeat > Duration()) {
    const auto heartbeat_for = [&, plain = options.heartbeat](MemberOptions changed) {
      changed.heartbeat = plain;
      return suitable_heartbeat(std::move(changed), path, shape.span, derivation);
    };
    options.heartbeat = heartbeat_for(options);
    derivation.at_least(
        "heartbeat", options.heartbeat, {}, repeated(cost_per_message(path), shape.span),
        fmt::format("a manager needs that long for the heartbeats of {}", counted(shape.span, "subordinate")));

    const Duration queue =
        critical_result_queue(result_queue_time(options, path.receivers, owners, shape.span), options.heartbeat,
                              wanted_lease(options.heartbeat, placing, burst, heartbeat_stall(path)));
    if (queue > burst) derive_speculation(options, queue, derivation);
    burst = std::max(burst, queue);

    // Most transfers fit into the margin that the timers have anyway, and need not delay the detection of a failure.
    const Duration behind_transfers = wait_behind_transfers(path, largest_job(owners), shape.span);
    if (behind_transfers > 2 * options.heartbeat) burst = std::max(burst, behind_transfers);
    derive_failure_detection(options, placing, burst, heartbeat_stall(path), heartbeat_for, derivation);
  }

  allow_for_gaps(options, shape, bundled_handling(options, deployment), derivation);
  derivation.at_least("answer_within", options.answer_within, 2 * round_trip,
                      options.electors > 1 ? round_trip : Duration(), "an elector's answer may take that long");
  // Distant sites add one level.
  derivation.at_least("join_within", options.join_within, 2 * (repeated(placing, shape.levels + 1) + burst), round_trip,
                      "a charter and its answer take that long");
  if (options.task_timeout > Duration() || (options.enforce_deadlines && !derivation.given("task_timeout")))
    derivation.at_least("task_timeout", options.task_timeout, 2 * std::max(options.timeout, 2 * (round_trip + burst)),
                        round_trip, "an order and its result take that long");
}

}  // namespace conclave
