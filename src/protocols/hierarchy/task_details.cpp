#include "protocols/hierarchy/task_details.hpp"

#include <algorithm>

namespace conclave {

std::string_view text_of(AttemptEnd end) {
  return enumerator_name(end, "failed");
}

std::string_view text_of(TaskOrigin origin) {
  return enumerator_name(origin, "created");
}

std::optional<Duration> TaskDetails::time_on(AgentId worker) const {
  const auto entry = std::ranges::lower_bound(times, worker, {}, &WorkerTime::worker);
  if (entry == times.end() || entry->worker != worker) return std::nullopt;
  return std::clamp(entry->time, Duration(1), kTaskTimeMax);
}

bool TaskDetails::fits(AgentId worker, std::uint32_t worker_cores, std::optional<std::uint64_t> worker_memory) const {
  return cores <= worker_cores && memory <= worker_memory.value_or(UINT64_MAX) && (times.empty() || time_on(worker));
}

}  // namespace conclave
