#include "protocols/hierarchy/forecast/job_backlog.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// A double holds every whole number below 2^53. The margin is for results that correct the later tasks of a script.
constexpr std::uint64_t kInexactJobSize = std::uint64_t{1} << 52;

void add_totals(TaskTotals& sum, const TaskTotals& part) {
  for (const auto& [kind, flops] : part.flops) sum.flops[kind] += flops;
  sum.bytes += part.bytes;
  sum.tasks += part.tasks;
}

void subtract_totals(TaskTotals& sum, const TaskTotals& part) {
  for (const auto& [kind, flops] : part.flops) sum.flops[kind] -= flops;
  sum.bytes -= part.bytes;
  sum.tasks -= part.tasks;
}

}  // namespace

void JobBacklog::begin(std::uint64_t job, double size) {
  CONCLAVE_ASSERT(!sizes_.contains(job));
  sizes_[job] = static_cast<std::uint64_t>(std::min(size, static_cast<double>(kInexactJobSize)));
  total_size_ += sizes_[job];
  visited_.insert(job);
  newcomer_ = job;
}

void JobBacklog::queue_newcomer(const QueuedWork& work) {
  CONCLAVE_ASSERT(newcomer_.has_value());
  const std::uint64_t job = *std::exchange(newcomer_, std::nullopt);
  if (!has_exact_sums()) return;

  visited_.erase(job);
  queued_.emplace(job, work);
  add_totals(existing_, work.existing);
  add_totals(expected_, work.expected);
  chains_.insert(work.chain_flops);
  precedences_.insert(work.least);
}

void JobBacklog::note_started(std::uint64_t job) {
  if (newcomer_ == job) newcomer_.reset();
  const auto queued = queued_.extract(job);
  if (queued.empty()) return;

  const QueuedWork& work = queued.mapped();
  subtract_totals(existing_, work.existing);
  subtract_totals(expected_, work.expected);
  chains_.erase(chains_.find(work.chain_flops));
  precedences_.erase(precedences_.find(work.least));
  visited_.insert(job);
}

void JobBacklog::end(std::uint64_t job) {
  note_started(job);
  visited_.erase(job);
  if (const auto size = sizes_.extract(job); !size.empty()) total_size_ -= size.mapped();
  CONCLAVE_ASSERT(sizes_.size() == visited_.size() + queued_.size());
}

std::optional<QueuedWork> JobBacklog::queued_before(const TaskPrecedence& least) const {
  if (queued_.empty()) return QueuedWork();
  if (*precedences_.begin() < least || !has_exact_sums()) return std::nullopt;
  return QueuedWork{existing_, expected_, *chains_.rbegin(), *precedences_.begin()};
}

bool JobBacklog::has_exact_sums() const {
  return total_size_ < kInexactJobSize;
}

}  // namespace conclave
