#include "words/hierarchy/scheduler.hpp"

#include <fmt/core.h>

#include <algorithm>

namespace conclave {

bool SchedulingProblem::qualified(std::size_t task, std::size_t worker) const {
  const std::uint32_t kind = tasks[task].kind;
  return kind >= 32 || (workers[worker].skills >> kind & 1) != 0;
}

Duration SchedulingProblem::duration(std::size_t task, std::size_t worker) const {
  const SchedulingWorker& own = workers[worker];
  const std::uint32_t kind = tasks[task].kind;
  const std::uint64_t pace = kind < own.paces.size() ? own.paces[kind] : 1000;
  const std::uint64_t speed = std::max<std::uint64_t>(1, own.speed / 1000 * pace + own.speed % 1000 * pace / 1000);
  const double seconds = static_cast<double>(tasks[task].flops) / static_cast<double>(speed);
  return Duration(static_cast<std::int64_t>(std::min(seconds * 1e9, 1e18)));
}

Duration SchedulingProblem::communication(std::uint64_t bytes) const {
  const double bits = static_cast<double>(bytes) * 8;
  const Duration transfer(static_cast<std::int64_t>(bits * 1e9 / static_cast<double>(bandwidth.bits_per_second)));
  return transfer * (direct_data ? 1 : 2) + (latency + message_cost) * 2;
}

std::string ParamType<SchedulerChoice>::name() {
  return "scheduler";
}

std::string ParamType<SchedulerChoice>::schema() {
  return R"({"anyOf":[{"type":"string"},{"type":"object","minProperties":1,"maxProperties":1}]})";
}

std::optional<SchedulerChoice> ParamType<SchedulerChoice>::read(const Value& value, Diagnostics& diagnostics) {
  const bool with_options = value.is_map() && value.entries.size() == 1;
  if (!value.is_scalar() && !with_options) {
    params_detail::wrong_type(value, "a scheduler such as `heft` or `heft: { insertion: false }`", diagnostics);
    return std::nullopt;
  }
  const std::string& wanted = with_options ? value.entries[0].key : value.text;
  const Location at = with_options ? value.entries[0].at : value.at;
  if (!SchedulerCatalog::has(wanted)) {
    diagnostics.error(at, fmt::format("unknown scheduler `{}`", wanted), suggestion(wanted, SchedulerCatalog::names()));
    return std::nullopt;
  }
  const Value options = with_options ? value.entries[0].value : Value::map(at);
  return SchedulerChoice{SchedulerCatalog::configure(wanted, options, diagnostics)};
}

Value ParamType<SchedulerChoice>::write(const SchedulerChoice& choice) {
  if (choice.chosen.options.entries.empty()) return Value::scalar(choice.chosen.name);
  Value written = Value::map();
  written.set(choice.chosen.name, choice.chosen.options);
  return written;
}

template class Catalog<SchedulerKind>;

}  // namespace conclave
