#include "simulator/process/jobs.hpp"

#include <stdexcept>
#include <utility>

#include "simulator/process/interrupt.hpp"

namespace conclave {

bool run_jobs(std::size_t count, const JobOptions& options, const std::function<std::string(std::size_t)>& job,
              const std::function<void(JobResult&&)>& collect) {
  Workers workers(options.parallel, options.time_limit);
  const auto stopping = [&] { return options.on_interrupt != OnInterrupt::ignore && interrupt_asked; };
  bool forwarded = false;
  std::size_t next = 0;
  while (true) {
    for (; next < count && !workers.full() && !stopping(); next++) workers.start(next, [&] { return job(next); });
    if (workers.idle()) return next == count;
    if (stopping() && options.on_interrupt == OnInterrupt::kill) return false;
    if (stopping() && !std::exchange(forwarded, true)) workers.interrupt();
    for (JobResult& result : workers.wait()) collect(std::move(result));
  }
}

std::optional<JobResult> run_job(const Workers::Job& job, const JobOptions& options) {
  std::optional<JobResult> result;
  run_jobs(
      1, options, [&](std::size_t) { return job(); }, [&](JobResult&& ended) { result = std::move(ended); });
  return result;
}

std::optional<std::string> in_child(const Workers::Job& job) {
  std::optional<JobResult> result = run_job(job, {.on_interrupt = OnInterrupt::forward});
  if (result && result->crash.empty()) return std::move(result->output);
  if (interrupt_asked) return std::nullopt;
  throw std::runtime_error(result->crash);
}

}  // namespace conclave
