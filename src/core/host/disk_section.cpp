#include "core/host/disk_section.hpp"

#include <algorithm>
#include <vector>

#include "core/estimate.hpp"

namespace conclave {

const ParamTable& DiskSection::params() {
  static const auto table =
      Params<DiskSection>()
          .add("sync", &DiskSection::sync, "minimum time of a sync")
          .add("jitter", &DiskSection::jitter, "random extra time of each sync")
          .add("bandwidth", &DiskSection::bandwidth, "rate at which a sync stores bytes; unlimited if not given",
               {.least = Bandwidth{1}});
  return table;
}

DiskSection DiskSection::read(const Value& written, Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  DiskSection section;
  params().read(written, &section, diagnostics);
  if (section.jitter && diagnostics.count() == errors_before)
    section.jitter->check(*written.find("jitter"), diagnostics);
  return section;
}

Duration DiskSection::sync_time(std::uint64_t bytes, const Stream& draws) const {
  Duration time = sync;
  if (jitter) time += DelayDistribution(*jitter).sample(draws);
  if (bandwidth) time += AgentsEstimate{.bandwidth = *bandwidth}.transmission(bytes);
  return std::min(time, kLongestDuration);
}

Duration DiskSection::slow_sync_time(std::uint64_t bytes) const {
  constexpr std::size_t kSamples = 2000;
  const Stream draws(0, "disk percentile");
  std::vector<Duration> times(jitter ? kSamples : 1);
  for (std::size_t i = 0; i < times.size(); i++) times[i] = sync_time(bytes, draws.child(i));
  const auto percentile = times.begin() + static_cast<std::ptrdiff_t>(times.size() * 99 / 100);
  std::nth_element(times.begin(), percentile, times.end());
  return *percentile;
}

}  // namespace conclave
