#include "protocols/hierarchy/root/bounds.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <map>
#include <set>

#include "protocols/hierarchy/forecast/forecast_parts.hpp"
#include "protocols/hierarchy/member/labour.hpp"

namespace conclave {

namespace {

constexpr double kUnlimited = std::numeric_limits<double>::infinity();

Duration whole_nanoseconds(double time) {
  return Duration(static_cast<std::int64_t>(std::min(time * 1e9, 1e18)));
}

/// The largest sum of `weights` along a chain of tasks.
double heaviest_chain(const std::vector<JobTask>& tasks, std::vector<double> weights) {
  double heaviest = 0;
  for (std::size_t task = 0; task < tasks.size(); task++) {
    double before = 0;
    for (const std::uint32_t earlier : tasks[task].after) before = std::max(before, weights[earlier]);
    weights[task] += before;
    heaviest = std::max(heaviest, weights[task]);
  }
  return heaviest;
}

ComputePower power_of_all(const Profiles& profiles, const std::vector<RoleSection>& roles, std::uint32_t kind,
                          const PredictionFacts& facts) {
  struct Host {
    double core = 0;
    std::uint32_t used = 0;
  };
  std::map<std::pair<std::uint32_t, AgentId>, Host> hosts;
  for (const auto& [agent, profile] : profiles) {
    const Machine& machine = profile.machine;
    const double pace = kind < roles.size() ? static_cast<double>(profile.abilities[kind + 1]) / roles[kind].needs : 1;
    const auto speed = static_cast<double>(machine.speed > 0 ? machine.speed : facts.speed.flops);
    Host& host = hosts[{machine.number, machine.number == 0 ? agent : kNobody}];
    host.core = std::max(host.core, speed * std::clamp(pace, 1.0 / kSlowdownMax, 1.0));
    host.used = facts.all_cores ? machine.cores : std::min(machine.cores, host.used + 1);
  }

  ComputePower power;
  for (const auto& [number, host] : hosts) {
    power.total += host.core * host.used;
    power.fastest_core = std::max(power.fastest_core, host.core);
  }
  return power;
}

/// The shortest time of a task that has a table of times, and the fewest operations that it costs any member.
std::pair<double, double> least_by_table(const JobTask& task, const Profiles& profiles, const PredictionFacts& facts) {
  const double ratio =
      static_cast<double>(task.actual_flops) / static_cast<double>(std::max<std::uint64_t>(1, task.flops));
  std::pair least(kUnlimited, kUnlimited);
  for (const auto& [worker, listed] : task.details->times) {
    const auto profile = profiles.find(worker);
    const std::uint64_t speed = profile == profiles.end() ? 0 : profile->second.machine.speed;
    const double time = seconds(listed) * ratio;
    const double flops = time * static_cast<double>(speed > 0 ? speed : facts.speed.flops) * task.details->cores;
    least = {std::min(least.first, time), std::min(least.second, flops)};
  }
  return least;
}

/// The total power of the members that have at least these cores and this memory.
double power_for_needs(std::uint32_t cores, std::uint64_t memory, const Profiles& profiles, KnownPowers& known,
                       const PredictionFacts& facts) {
  const auto memory_of = [](const Profile& profile) { return profile.machine.memory.value_or(UINT64_MAX); };
  if (known.memories.empty())
    for (const auto& [agent, profile] : profiles) known.memories.insert(memory_of(profile));
  const auto enough = known.memories.lower_bound(memory);
  if (enough == known.memories.end()) return 0;

  const auto [power, is_new] = known.by_needs.try_emplace({cores, *enough});
  if (!is_new) return power->second;
  Profiles able = profiles;
  std::erase_if(able,
                [&](const auto& each) { return each.second.machine.cores < cores || memory_of(each.second) < memory; });
  return power->second = power_of_all(able, {}, kNoSkill, facts).total;
}

/// The longest time that the members with enough cores and memory need for all tasks with the same such needs.
double least_by_needs(const std::vector<JobTask>& tasks, const std::function<bool(std::uint32_t)>& counted,
                      const Profiles& profiles, KnownPowers& known, const PredictionFacts& facts) {
  std::map<std::pair<std::uint32_t, std::uint64_t>, double> work;  // by cores and memory
  for (std::uint32_t task = 0; task < tasks.size(); task++)
    if (const TaskDetails& needs = details_of(tasks[task]); needs.constrained() && needs.times.empty() && counted(task))
      work[{needs.cores, needs.memory}] += static_cast<double>(tasks[task].actual_flops);

  double least = 0;
  for (const auto& [needs, flops] : work)
    if (const double power = power_for_needs(needs.first, needs.second, profiles, known, facts); power > 0)
      least = std::max(least, flops / power);
  return least;
}

/// Graham's argument, for workers that differ. Follow the chain of tasks that ends last. Each of its tasks is
/// computed, travels, waits in the window of a worker, or waits at a manager. In the last case the fastest qualified
/// workers of some pool are busy, and that cannot last longer than their work. A pool is the workers of one manager if
/// managers choose by finish time, and a single worker otherwise.
class UpperBound {
 public:
  UpperBound(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes, const PredictionFacts& facts,
             bool planned)
      : tasks_(tasks), nodes_(nodes), limits_(facts.limits), facts_(facts), pooled_(!planned && !limits_.any_worker) {
    std::vector<std::uint32_t> depth(nodes.size());
    for (std::size_t i = 1; i < nodes.size(); i++) levels_ = std::max(levels_, depth[i] = depth[nodes[i].parent] + 1);
    gaps_s_ = seconds(longest_hold(nodes, limits_));
    for (const OrgNode& node : nodes) {
      held_ |= node.skills;
      leading_ = std::max(leading_, lead_delay(nodes[node.parent].ability, limits_.lead_needs, facts.message));
    }

    for (const JobTask& task : tasks) work_[task.kind] += most_flops(task);
    for (const auto& [kind, work] : work_)
      for (const OrgNode& node : nodes)
        if (may_do(node, kind)) slowest_[kind] = std::max(slowest_[kind], 1 / speed_at(node, kind));
  }

  /// A worker whose window is full idles only while all these tasks travel. So each task costs it at most its round
  /// trip over the size of the window, which counts as work at the highest speed.
  void add_waits_for_orders() {
    std::map<std::uint32_t, double> fastest;  // for each kind of task
    for (const auto& [kind, work] : work_)
      for (const OrgNode& node : nodes_)
        if (may_do(node, kind)) fastest[kind] = std::max(fastest[kind], speed_at(node, kind));
    for (const JobTask& task : tasks_) work_[task.kind] += round_trip() / limits_.window * fastest[task.kind];
  }

  /// Returns the time of all tasks in turn, each on the slowest qualified worker. This bound holds for any order,
  /// because some task always advances.
  double seconds_in_turn() const {
    // A task may be lent to another team. Its order and the end of its computation are inputs of the worker.
    const double trips = round_trip() + 2 * seconds(limits_.hop);
    double total = traffic();
    for (const JobTask& task : tasks_) {
      const double time = most_flops(task) * slowest_.at(task.kind);
      total += time + trips + 2 * (seconds(limits_.message) + 1e-6);
    }
    return total;
  }

  /// This bound holds only if no worker idles for the sake of an order.
  double seconds_most() const {
    double longest = 0;
    std::vector<double> times;
    for (const JobTask& task : tasks_) {
      times.push_back(most_flops(task) * slowest_.at(task.kind));
      longest = std::max(longest, times.back());
    }

    const double window = nodes_.size() == 1 ? 0 : longest * (limits_.window - 1);
    for (double& time : times) time += window + round_trip();
    return waiting() + heaviest_chain(tasks_, std::move(times)) + traffic();
  }

 private:
  static double most_flops(const JobTask& task) {
    return static_cast<double>(task.flops) * (1 + task.uncertainty / 1000.0);
  }

  /// With direct data, a task also waits for a request to the root, the root's to the holder, and the input.
  /// Managers can hold that request like a result.
  double round_trip() const {
    const double to_root = seconds(limits_.hop) * 2 * levels_ + gaps_s_;
    const double relaying = gaps_s_ > 0 ? gaps_s_ + seconds(limits_.hop) * (levels_ - 1) : 0;
    return facts_.direct_data ? to_root + 3 * seconds(limits_.hop) + relaying : to_root;
  }
  bool has_role(std::uint32_t kind) const { return kind < 32 && (held_ >> kind & 1); }
  bool may_do(const OrgNode& node, std::uint32_t kind) const {
    const bool works = node.skills != 0 && (nodes_.size() == 1 || &node != &nodes_[0]);
    return has_role(kind) ? (node.skills >> kind & 1) != 0 : works;
  }
  double speed_at(const OrgNode& node, std::uint32_t kind) const {
    const double pace = kind < node.paces.size() ? node.paces[kind] / 1000.0 : 1;
    return static_cast<double>(node.speed > 0 ? node.speed : facts_.speed.flops) * pace;
  }

  /// The speed of the weakest pool for a kind of task, while its workers are busy with any of `rivals`.
  double weakest_pool(std::uint32_t kind, const std::set<std::uint32_t>& rivals) const {
    std::map<std::size_t, ComputePower> pools;
    for (std::size_t i = 0; i < nodes_.size(); i++) {
      const OrgNode& node = nodes_[i];
      if (!may_do(node, kind)) continue;
      double worst = kUnlimited;
      for (const std::uint32_t rival : rivals)
        if (may_do(node, rival)) worst = std::min(worst, speed_at(node, rival));
      ComputePower& pool = pools[pooled_ && i > 0 ? node.parent : nodes_.size() + i];
      const double speed = speed_at(node, kind);
      if (speed > pool.fastest_core) pool = {0, speed};
      if (speed == pool.fastest_core) pool.total += worst * node.cores;
    }

    double weakest = kUnlimited;
    for (const auto& [manager, pool] : pools) weakest = std::min(weakest, pool.total);
    return weakest;
  }

  /// Returns for how long the pools can be busy: kind by kind, or with all the work at the weakest pool of any kind.
  double waiting() const {
    double by_kind = 0, all = 0, weakest = kUnlimited;
    for (const auto& [kind, work] : work_) {
      std::set<std::uint32_t> rivals;
      double rival_work = 0;
      for (const auto& [other, more] : work_) {
        const auto both = [&, a = kind, b = other](const OrgNode& node) { return may_do(node, a) && may_do(node, b); };
        if (!std::ranges::any_of(nodes_, both)) continue;
        rivals.insert(other);
        rival_work += more;
      }
      const double speed = weakest_pool(kind, rivals);
      by_kind += rival_work / speed;
      all += work;
      weakest = std::min(weakest, speed);
    }
    return std::min(by_kind, all / weakest);
  }

  /// Returns the time for all orders, results and data, one after the other on each level. The headroom is for the
  /// heartbeats and acknowledgements that share the links.
  double traffic() const {
    constexpr double kHeadroom = 2;
    double bytes = 0;
    for (std::size_t task = 0; task < tasks_.size(); task++) {
      bytes += static_cast<double>(tasks_[task].bytes);
      for (std::size_t i = 0; i < tasks_[task].after.size(); i++)
        bytes += static_cast<double>(bytes_taken(tasks_, task, i));
    }

    const Bandwidth slowest = limits_.bandwidth.bits_per_second > 0 ? limits_.bandwidth : facts_.bandwidth;
    const double messages = 2 * static_cast<double>(tasks_.size()) * seconds(limits_.message + leading_);
    const double handling = bytes / 1e6 * seconds(limits_.handling_per_mb);
    return kHeadroom * levels_ * (messages + handling + 8 * bytes / static_cast<double>(slowest.bits_per_second));
  }

  const std::vector<JobTask>& tasks_;
  const std::vector<OrgNode>& nodes_;
  const PredictionLimits& limits_;
  const PredictionFacts& facts_;
  const bool pooled_;
  std::uint32_t levels_ = 0;
  double gaps_s_ = 0;                     ///< The longest time for which managers hold a result.
  Duration leading_{};                    ///< The time that the weakest leader adds to each message.
  std::uint32_t held_ = 0;                ///< The kinds of tasks whose role has a holder, as bits.
  std::map<std::uint32_t, double> work_;  ///< The work of each kind of task.
  /// For each kind, the seconds per operation at the slowest qualified worker.
  std::map<std::uint32_t, double> slowest_;
};

}  // namespace

Duration least_makespan(const std::vector<JobTask>& tasks, const std::function<bool(std::uint32_t)>& counted,
                        const Profiles& profiles, KnownPowers& known, const std::vector<RoleSection>& roles,
                        const PredictionFacts& facts,
                        const std::function<double(const std::vector<double>&)>& critical_path) {
  std::map<std::uint32_t, ComputePower>& powers = known.by_kind;
  if (!powers.contains(kNoSkill)) powers[kNoSkill] = power_of_all(profiles, roles, kNoSkill, facts);
  std::map<std::uint32_t, double> work;  // for each kind; kNoSkill has the total
  std::vector<double> times(tasks.size());
  for (std::uint32_t task = 0; task < tasks.size(); task++) {
    if (!counted(task)) continue;
    if (!details_of(tasks[task]).times.empty()) {
      const auto [time, flops] = least_by_table(tasks[task], profiles, facts);
      times[task] = time;
      work[kNoSkill] += flops;
      continue;
    }

    const std::uint32_t kind = tasks[task].kind;
    const auto flops = static_cast<double>(tasks[task].actual_flops);
    if (!powers.contains(kind)) powers[kind] = power_of_all(profiles, roles, kind, facts);
    work[kNoSkill] += flops;
    if (kind != kNoSkill) work[kind] += flops;
    times[task] = flops / powers[kind].fastest_core / details_of(tasks[task]).cores;
  }

  double least = std::max(critical_path(times), least_by_needs(tasks, counted, profiles, known, facts));
  for (const auto& [kind, flops] : work) least = std::max(least, flops / powers[kind].total);
  return whole_nanoseconds(least);
}

Duration most_makespan(const std::vector<JobTask>& tasks, const std::vector<OrgNode>& nodes,
                       const PredictionFacts& facts, bool planned, bool ordered, bool waits) {
  if (std::ranges::any_of(tasks, [](const JobTask& task) { return task.details.has_value(); })) return {};
  const auto works = [](const OrgNode& node) { return node.skills != 0; };
  if (nodes.size() == 1 ? !works(nodes[0]) : std::none_of(nodes.begin() + 1, nodes.end(), works)) return {};

  UpperBound bound(tasks, nodes, facts, planned);
  if (waits) bound.add_waits_for_orders();
  const double most = std::min(bound.seconds_in_turn(), ordered ? kUnlimited : bound.seconds_most());
  return whole_nanoseconds(most) + Duration(1);
}

}  // namespace conclave
