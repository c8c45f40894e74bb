#include "words/hierarchy/scheduler.hpp"

#include <algorithm>

#include "words/hierarchy/component_choice.hpp"

namespace conclave {

bool SchedulingProblem::qualified(std::size_t task, std::size_t worker) const {
  const SchedulingTask& wanted = tasks[task];
  const SchedulingWorker& own = workers[worker];
  if (wanted.cores > own.cores || wanted.memory > own.memory.value_or(UINT64_MAX)) return false;
  if (!wanted.times.empty() && !wanted.times[worker]) return false;
  return wanted.kind >= 32 || (own.skills >> wanted.kind & 1) != 0;
}

Duration SchedulingProblem::duration(std::size_t task, std::size_t worker) const {
  if (const auto& times = tasks[task].times; !times.empty() && times[worker]) return *times[worker];
  if (const auto& time = tasks[task].call_time) return *time;

  const SchedulingWorker& own = workers[worker];
  const std::uint32_t kind = tasks[task].kind;
  const std::uint64_t pace = kind < own.paces.size() ? own.paces[kind] : 1000;
  const std::uint64_t speed = std::max<std::uint64_t>(1, own.speed / 1000 * pace + own.speed % 1000 * pace / 1000);
  const double seconds = static_cast<double>(tasks[task].flops) / static_cast<double>(speed) / tasks[task].cores;
  return Duration(static_cast<std::int64_t>(std::min(seconds * 1e9, 1e18)));
}

Duration SchedulingProblem::communication(std::uint64_t bytes) const {
  const double bits = static_cast<double>(bytes) * 8;
  const double time_ns = bits * 1e9 / static_cast<double>(bandwidth.bits_per_second);
  const Duration transfer(static_cast<std::int64_t>(std::min(time_ns, static_cast<double>(kLongestDuration.count()))));
  return transfer * (direct_data ? 1 : 2) + (latency + message_cost) * 2;
}

std::string ParamType<SchedulerChoice>::name() {
  return "scheduler";
}

std::string ParamType<SchedulerChoice>::schema() {
  return std::string(kComponentChoiceSchema);
}

std::optional<SchedulerChoice> ParamType<SchedulerChoice>::read(const Value& value, Diagnostics& diagnostics) {
  return read_component_choice<SchedulerChoice, SchedulerKind>(
      value, "a scheduler such as `heft` or `heft: { insertion: false }`", diagnostics);
}

Value ParamType<SchedulerChoice>::write(const SchedulerChoice& choice) {
  return write_component_choice(choice.chosen);
}

template class Catalog<SchedulerKind>;

}  // namespace conclave
