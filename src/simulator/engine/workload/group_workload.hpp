// The requests of one group: when each is offered to which agent, and its size.
//
// Observers need the time of any request, including those that a busy or crashed agent never takes up. So random times
// and sizes are listed before the run, in up to 12 bytes for each request. Sampling them on demand would make each
// observer repeat the sum of all earlier intervals. Fixed intervals need no list.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <span>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/work/offered_jobs.hpp"
#include "core/work/offered_tokens.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/scenario/workload/rate_profile.hpp"

namespace conclave {

/// Random times and sizes are sampled in advance, from streams that are keyed by the group's name and the agent's rank.
/// So they depend on no other group, and raising `count` leaves those of the first agents as they were.
class GroupWorkload final : public OfferedLoad, public OfferedJobs {
 public:
  /// Borrows the group, which must have a workload with requests.
  GroupWorkload(const GroupSection& group, std::uint64_t seed, Time stop_at);

  OfferSchedule schedule(std::uint32_t rank) const {
    OfferSchedule schedule = periodic_;
    schedule.until = declared_end_;
    if (agents_.empty()) return schedule;
    const Listed& own = agents_[rank];
    if (lists_times_) schedule.requests = own.times.size();
    schedule.times = own.times;
    schedule.sizes = own.sizes;
    return schedule;
  }
  /// Level 0 starts loading an agent's lists, and level 1 the items that the engine reads at the request `number`.
  void prefetch(int level, std::uint32_t rank, std::uint64_t number) const {
    if (agents_.empty()) return;
    const Listed& own = agents_[rank];
    if (level == 0) return prefetch_bytes(&own, sizeof own.times + sizeof own.sizes);  // NOLINT(*-sizeof-container)
    if (number < own.times.size()) prefetch_bytes(&own.times[number]);
    if (number - 1 < own.sizes.size()) prefetch_bytes(&own.sizes[number - 1]);
  }
  /// The size of one request. An unpaced workload lists no sizes, because the number of its requests is unknown.
  std::uint32_t sample_payload_bytes(std::uint32_t rank, std::uint64_t number) const;
  /// For random sizes, the largest of a sample of up to 1,000 that does not depend on the seed.
  /// Requests after the end of the run do not count.
  std::uint64_t largest_payload_bytes() const { return largest_payload_bytes_; }
  /// The mean time between two requests of one agent while the rate is highest.
  Duration peak_interval() const;

  std::uint64_t most_within(Duration window) const override;
  std::uint64_t most_for_one_agent(Duration window) const override;
  std::uint64_t mean_payload_bytes() const override { return mean_payload_bytes_; }
  Time last_offer() const override { return last_offer_; }
  bool open_loop() const override { return lists_times_; }
  std::span<const RecordedTokens> tokens(std::uint32_t rank) const override;
  Duration time_until_end() const override { return until_end_; }
  std::span<const RecordedJob> jobs() const override;

 private:
  struct Listed {
    std::vector<Time> times;
    std::vector<std::uint32_t> sizes;
    std::vector<RecordedTokens> tokens;
  };

  void deal_rows();
  /// The times of a replay's rows until the end of the run.
  std::span<const Duration> offered_rows() const;
  /// Requires the listed times.
  Duration declared_length() const;
  void sample_sizes(Time stop_at);

  const WorkloadSection& section_;
  const std::uint32_t count_;
  const bool lists_times_;
  const OfferSchedule periodic_;
  const Stream size_draws_;
  const Duration until_end_;
  const RateProfile offered_profile_;  ///< the part of the profile before the end of the workload and of the run
  std::vector<Listed> agents_;         ///< the listed requests of each rank; empty if all agents follow `periodic_`
  std::uint64_t largest_payload_bytes_;
  std::uint64_t mean_payload_bytes_;
  Time last_offer_;
  Time declared_end_;

  mutable std::mutex mutex_;
  /// A cache of the most requests within each window, because every agent's constructor asks for the same windows.
  mutable std::map<Duration, std::uint64_t> most_within_;
};

}  // namespace conclave
