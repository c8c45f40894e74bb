#include "core/statistics/duration_histogram.hpp"

#include "core/statistics/sample_histogram.hpp"

namespace conclave {

void DurationHistogram::merge(const DurationHistogram& other) {
  for (std::size_t i = 0; i < buckets_.size(); i++) buckets_[i] += other.buckets_[i];
  count_ += other.count_;
  sum_ += other.sum_;
  least_ = std::min(least_, other.least_);
  most_ = std::max(most_, other.most_);
}

std::uint64_t DurationHistogram::upper_end(std::size_t bucket) {
  if (bucket < (1u << (kSubBits + 1))) return bucket;
  const std::size_t exponent = (bucket >> kSubBits) - 1;
  const std::uint64_t mantissa = bucket - (exponent << kSubBits);
  return ((mantissa + 1) << exponent) - 1;
}

Duration DurationHistogram::percentile(std::uint32_t percent) const {
  if (count_ == 0) return Duration::zero();

  const std::uint64_t rank = (count_ * percent + 99) / 100;
  std::uint64_t seen = 0;
  for (std::size_t i = 0; i < buckets_.size(); i++) {
    seen += buckets_[i];
    if (seen >= rank) return Duration(static_cast<std::int64_t>(std::min(upper_end(i), most_)));
  }
  return most();
}

std::string DurationHistogram::recorded_text() const {
  if (!HistogramRecording::is_active()) return {};
  SampleHistogram entries;
  for (std::size_t i = 0; i < buckets_.size(); i++)
    if (buckets_[i] > 0) entries.push_back({static_cast<std::int64_t>(std::min(upper_end(i), most_)), buckets_[i]});
  return histogram_text(entries);
}

}  // namespace conclave
