#include "words/hierarchy/replayed_jobs.hpp"

#include <algorithm>

#include "core/offers.hpp"
#include "core/value.hpp"

namespace conclave {

ReplayedJobs::ReplayedJobs(const NetworkEstimate& estimate, const Roster& roster, const Group& owners)
    : owners_(owners.agents) {
  if (const auto* offered = dynamic_cast<const OfferedJobs*>(offered_load(estimate, owners.agents)))
    jobs_ = offered->jobs();
  if (jobs_.empty()) return;

  const auto option = [&](const Group& group, std::string_view key) {
    const Value* options = estimate.options(group.name, group.protocol);
    const Value* value = options ? options->find(key) : nullptr;
    return value ? value->text : "";
  };
  const Group* members = roster.find(option(owners, "members"));
  if (members && option(*members, "all_cores") == "true")
    worker_cores_ = std::max(estimate.of(members->agents).host_cores, 1u);
}

std::uint32_t ReplayedJobs::parts(const RecordedJob& job) const {
  const double fitting = kRecordedFlopsMax / std::max(job.flops, 1.0);
  const auto cores = static_cast<std::uint32_t>(std::clamp(fitting, 1.0, static_cast<double>(worker_cores_)));
  return (job.cores + cores - 1) / cores;
}

const RecordedJob* ReplayedJobs::find(AgentId owner, std::uint64_t number) const {
  const std::uint64_t row = (number - 1) * owners_.count + owners_.rank(owner);
  return row < jobs_.size() ? &jobs_[row] : nullptr;
}

std::uint64_t ReplayedJobs::tasks(AgentId owner, std::uint64_t first, std::uint64_t count) const {
  std::uint64_t sum = 0;
  for (std::uint64_t number = first; number < first + count; number++)
    if (const RecordedJob* job = find(owner, number)) sum += tasks(*job);
  return sum;
}

}  // namespace conclave
