#include "simulator/run/trials/flow_estimate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <sstream>
#include <vector>

#include "simulator/engine/run.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/scenario/planned_times.hpp"

namespace conclave {

namespace {

/// With fewer agents, one message between each pair is not enough to slow SimGrid down.
constexpr std::uint32_t kFlowTrialAgentsLeast = 50;
constexpr std::size_t kFlowTrialMessages = 300'000;
constexpr auto kFlowTrialMax = std::chrono::seconds(20);
/// CPU seconds for each pair of flows that overlap in time, on the reference machine of docs/performance.md. The first
/// applies if many flows end at the same instant, the second if each end makes SimGrid solve the sharing again.
constexpr double kOverlapSecondsLeast = 4e-9, kOverlapSecondsMost = 1e-7;
constexpr double kFlowSecondsWarned = 300;

struct FlowLoad {
  double overlaps = 0;  ///< the sum, over all messages, of the messages in flight when it arrives
  std::uint64_t peak = 0;
};

/// Records when messages leave and arrive.
class FlightTimes final : public Observer {
 public:
  EventKinds interests() const override { return {EventKind::delivered}; }
  void observe(const Event& event) override {
    arrivals_.push_back(event.time);
    departures_.push_back(event.time - Duration(static_cast<std::int64_t>(event.amount)));
  }
  std::size_t messages() const { return arrivals_.size(); }

  /// `unfinished` messages were in flight when the trial ended.
  FlowLoad load(std::uint64_t unfinished) {
    std::sort(departures_.begin(), departures_.end());
    FlowLoad load{.overlaps = static_cast<double>(unfinished) * static_cast<double>(unfinished) / 2,
                  .peak = unfinished};
    std::size_t departed = 0;
    for (std::size_t arrived = 0; arrived < arrivals_.size(); arrived++) {
      while (departed < departures_.size() && departures_[departed] <= arrivals_[arrived]) departed++;
      load.overlaps += static_cast<double>(departed - arrived);
      load.peak = std::max<std::uint64_t>(load.peak, departed - arrived);
    }
    return load;
  }

 private:
  std::vector<Time> arrivals_;  ///< ascending, as events are
  std::vector<Time> departures_;
};

/// Runs in a child process.
std::string try_without_flows(const Scenario& scenario) {
  PreparedRun run(scenario);
  FlightTimes times;
  const Time end(nominal_stop_at(scenario));
  const auto is_done = [&](Time now) { return times.messages() >= kFlowTrialMessages || now > end; };
  const Metrics metrics = execute(run, {.observers = {&times}, .poll = is_done}).metrics;
  const FlowLoad load =
      times.load(metrics.messages_sent + metrics.messages_duplicated - metrics.messages_delivered - metrics.dropped());
  return fmt::format("{} {}", load.overlaps, load.peak);
}

std::string rough_duration(double seconds) {
  constexpr double kMinute = 60, kHour = 3600, kDay = 86400;
  if (seconds < 2 * kMinute) return fmt::format("{:.0f} s", seconds);
  if (seconds < 2 * kHour) return fmt::format("{:.0f} minutes", seconds / kMinute);
  return seconds < 2 * kDay ? fmt::format("{:.0f} hours", seconds / kHour) : fmt::format("{:.0f} days", seconds / kDay);
}

}  // namespace

std::optional<std::string> flow_warning(const GivenScenario& given, Overrides overrides, const Scenario& scenario) {
  if (scenario.network.model != NetworkModel::flow || scenario.roster.size() < kFlowTrialAgentsLeast ||
      has_external_programs(scenario))
    return std::nullopt;

  // Without processing costs no message waits for its receiver, where it would no longer be a flow.
  overrides.set.insert(overrides.set.end(), {"network.model=message", "executor=automatic",
                                             "crypto.signatures=modelled", "crypto.sign=0s", "crypto.verify=0s"});
  for (const GroupSection& group : scenario.groups)
    for (const char* cost : {"handling", "handling_per_mb"})
      overrides.set.push_back(fmt::format("agents.{}.{}=0s", group.name, cost));
  const Loaded loaded = given.load(overrides);
  if (!loaded.scenario) return std::nullopt;

  FlowLoad load;
  if (const auto trial = run_job([&] { return try_without_flows(*loaded.scenario); }, {.time_limit = kFlowTrialMax}))
    std::istringstream(trial->output) >> load.overlaps >> load.peak;
  if (load.overlaps * kOverlapSecondsMost < kFlowSecondsWarned) return std::nullopt;

  return fmt::format(
      "this run may not finish in the flow model: about {} messages are in flight at once, and its beginning alone "
      "takes "
      "SimGrid {} to {} (estimated from a trial run)\n"
      "      = use `network: {{ model: message }}`, whose messages share links too",
      load.peak, rough_duration(load.overlaps * kOverlapSecondsLeast),
      rough_duration(load.overlaps * kOverlapSecondsMost));
}

}  // namespace conclave
