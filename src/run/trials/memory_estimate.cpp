#include "run/trials/memory_estimate.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <fstream>
#include <limits>
#include <numeric>
#include <sstream>
#include <string>

#ifdef __GLIBC__  // known from here on
#include <malloc.h>
#endif

#include "core/join_text.hpp"
#include "engine/run.hpp"
#include "process/jobs.hpp"
#include "scenario/planned_times.hpp"

namespace conclave {

namespace {

/// No shipped component keeps more than this for each pair of agents. A run that fits even so needs no trial.
constexpr double kPairBytesMost = 4096;
/// The largest trial has at most kTrialGroupMost agents in a group, and is at least kSmallerLeast times smaller than
/// the run, so that trials take a small part of its time. No group shrinks below kTrialGroupLeast.
constexpr std::uint32_t kTrialGroupMost = 1024, kTrialGroupLeast = 16, kSmallerLeast = 8;
/// A generated platform with more hosts shrinks with the groups.
constexpr std::uint32_t kTrialHostsMax = 4096;
/// The first one runs for so many messages, the others until the same simulated time: all machines estimate alike.
constexpr std::uint64_t kTrialMessages = 5'000'000;
/// Who needs longer on the clock on the wall is not tried at all.
constexpr auto kTrialMax = std::chrono::minutes(1);

/// How many messages were sent, about. Deliveries would be exact, but who wants to see them makes the run hold them.
class Sendings final : public Observer {
 public:
  explicit Sendings(std::uint32_t agents) : agents_(agents) {}
  EventKinds interests() const override { return {EventKind::sent}; }
  void observe(const Event& event) override { messages_ += event.peer == kNobody ? agents_ : 1; }
  std::uint64_t messages() const { return messages_; }

 private:
  const std::uint32_t agents_;
  std::uint64_t messages_ = 0;
};

/// The most that a run holds until it has got somewhere.
struct Sample {
  double bytes = 0;
  std::int64_t until_ns = 0;
};

std::size_t heap_bytes() {
#ifdef __GLIBC__
  const struct mallinfo2 heap = ::mallinfo2();
  return heap.uordblks + heap.hblkhd;
#else
  return 0;
#endif
}

/// In a child.
std::string try_run(const Scenario& scenario, std::int64_t until_ns) {
  Run run(scenario);
  if (has_derived_end(scenario)) until_ns = std::min(until_ns, nominal_stop_at(scenario).count());
  Sendings sendings(scenario.roster.size());
  std::size_t most = heap_bytes();
  // A measurement visits every free block of the heap, so the interval between two grows with the run.
  constexpr std::uint64_t kPollsPerStep = 64;
  std::uint64_t polls = 0, next_measurement = 0;
  const auto poll = [&](Time now) {
    const bool done = nanoseconds(now) >= until_ns || sendings.messages() >= kTrialMessages;
    if (++polls >= next_measurement || done) {
      most = std::max(most, heap_bytes());
      next_measurement = polls + 1 + polls / kPollsPerStep;
    }
    return done;
  };
  const RunResult result = run.start({.observers = {&sendings}, .poll = poll});
  return fmt::format("{} {}", most, nanoseconds(result.end.at));
}

/// The setting that leaves a generated platform this fraction of its hosts, rounded up. Building all hosts for each
/// trial could take longer than the run. Nothing if the platform is small, or a file.
std::optional<std::string> fewer_hosts(const Platform& platform, double fraction) {
  const auto part = [fraction](std::uint32_t hosts) { return static_cast<std::uint32_t>(std::ceil(hosts * fraction)); };
  if (const auto* star = std::get_if<StarPlatform>(&platform); star && star->hosts > kTrialHostsMax)
    return fmt::format("platform.star.hosts={}", part(star->hosts));
  if (const auto* cluster = std::get_if<ClusterPlatform>(&platform);
      cluster && cluster->racks * cluster->hosts > kTrialHostsMax)
    return fmt::format("platform.cluster.hosts={}", part(cluster->hosts));
  const auto* regions = std::get_if<RegionsPlatform>(&platform);
  if (!regions) return std::nullopt;
  std::vector<std::uint32_t> sizes = regions->sizes;
  sizes.resize(regions->names.size(), regions->hosts);
  if (std::accumulate(sizes.begin(), sizes.end(), 0u) <= kTrialHostsMax) return std::nullopt;
  for (std::uint32_t& size : sizes) size = part(size);
  return fmt::format("platform.regions.sizes=[{}]", join_text(sizes, ", "));
}

std::optional<Sample> run_trial(const GivenScenario& given, Overrides overrides, std::int64_t until_ns) {
  Loaded loaded = given.load(overrides);
  if (!loaded.scenario) {  // a fault may name agents that the smaller groups do not have
    overrides.set.emplace_back("faults=[]");
    loaded = given.load(overrides);
  }
  if (!loaded.scenario) return std::nullopt;
  Sample found;
  if (const auto run = run_job([&] { return try_run(*loaded.scenario, until_ns); }, {.time_limit = kTrialMax}))
    std::istringstream(run->output) >> found.bytes >> found.until_ns;
  return found.bytes > 0 ? std::optional(found) : std::nullopt;
}

/// A smaller platform may lack a host or a link that the scenario names.
bool names_hosts(const Scenario& scenario) {
  const auto side_names = [](const LinkSide& side) { return !side.hosts.empty(); };
  for (const LinkFault& fault : scenario.link_faults)
    for (const LinkDirection& direction : fault.directions)
      if (side_names(direction.senders) || std::ranges::any_of(direction.receivers, side_names)) return true;
  return !scenario.outages.empty() ||
         std::ranges::any_of(scenario.groups, [](const GroupSection& group) { return !group.hosts.empty(); });
}

/// Runs the scenario with groups that are `smaller` times smaller, if they have more than `large` agents. Nothing if
/// that fails.
std::optional<Sample> sample(const GivenScenario& given, Overrides overrides, const Scenario& scenario,
                             std::uint32_t large, double smaller, std::int64_t until_ns) {
  double agents = 0;
  for (const GroupSection& group : scenario.groups) {
    std::uint32_t count = group.count;
    if (count > large) {
      count = std::max(kTrialGroupLeast, static_cast<std::uint32_t>(count / smaller));
      overrides.set.push_back(fmt::format("agents.{}.count={}", group.name, count));
    }
    agents += count;
  }
  const auto hosts = fewer_hosts(scenario.platform, agents / scenario.roster.size());
  if (hosts && !names_hosts(scenario)) overrides.set.push_back(*hosts);
  return run_trial(given, std::move(overrides), until_ns);
}

std::uint64_t number_in(const char* file) {
  std::uint64_t number = 0;
  return std::ifstream(file) >> number ? number : std::numeric_limits<std::uint64_t>::max();
}

std::uint64_t free_memory() {
  std::uint64_t free = std::numeric_limits<std::uint64_t>::max();
  std::ifstream memory("/proc/meminfo");
  for (std::string name, unit; memory >> name;) {
    std::uint64_t kibibytes = 0;
    if (name == "MemAvailable:" && memory >> kibibytes) free = kibibytes << 10;
    std::getline(memory, unit);
  }
  if (rlimit limit{}; getrlimit(RLIMIT_AS, &limit) == 0) free = std::min<std::uint64_t>(free, limit.rlim_cur);
  const std::uint64_t most = number_in("/sys/fs/cgroup/memory.max"), used = number_in("/sys/fs/cgroup/memory.current");
  return most > used ? std::min(free, most - used) : free;
}

}  // namespace

std::optional<MemoryEstimate> estimate_memory(const GivenScenario& given, const Overrides& overrides,
                                              const Scenario& scenario) {
  std::uint32_t largest = 0;
  for (const GroupSection& group : scenario.groups) largest = std::max(largest, group.count);
  const std::uint32_t large = std::min(kTrialGroupMost, largest / kSmallerLeast);
  if (large < 4 * kTrialGroupLeast || runs_programs(scenario)) return std::nullopt;
  const std::uint64_t free = free_memory();
  const auto agents = static_cast<double>(scenario.roster.size());
  if (agents * agents * kPairBytesMost <= static_cast<double>(free)) return std::nullopt;
  // A parabola through three sizes, of which each is half of the one before: containers that double have doubled.
  const double scale = static_cast<double>(largest) / large;
  std::array<double, 3> bytes{};
  std::int64_t until_ns = std::numeric_limits<std::int64_t>::max();
  for (std::size_t i = 0; i < bytes.size(); i++) {
    const auto found = sample(given, overrides, scenario, large, scale * static_cast<double>(1u << i), until_ns);
    if (!found) return std::nullopt;
    // The run fits even if all its memory grows with the square of its size.
    if (i == 0 && found->bytes * scale * scale <= static_cast<double>(free)) return std::nullopt;
    bytes[i] = found->bytes;
    until_ns = std::min(until_ns, found->until_ns);
  }
  // By size in units of the smallest: 4, 2 and 1.
  const double slope = bytes[1] - bytes[2], curve = std::max(0.0, ((bytes[0] - bytes[1]) / 2 - slope) / 3);
  const double size = 4 * scale;
  const double needed = bytes[2] + (size - 1) * std::max(0.0, slope) + (size - 1) * (size - 2) * curve;
  return MemoryEstimate{static_cast<std::uint64_t>(std::min(needed, 1e18)), free};
}

bool runs_programs(const Scenario& scenario) {
  return std::any_of(scenario.groups.begin(), scenario.groups.end(), [](const GroupSection& group) {
    return traits_of(ProtocolKind::kName, group.protocol.name).external;
  });
}

}  // namespace conclave
