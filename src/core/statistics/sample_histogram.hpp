// The durations behind a run's percentiles, in a form that can be merged with those of other runs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace conclave {

/// The member of a summary in the results that holds the text of its histogram.
inline constexpr std::string_view kHistogramKey = "histogram";

struct HistogramEntry {
  std::int64_t value_ns = 0;
  std::uint64_t count = 0;
  bool operator==(const HistogramEntry&) const = default;
};

/// Its values ascend.
using SampleHistogram = std::vector<HistogramEntry>;

/// Keeps up to 256 different values exactly. Of more, it replaces neighbours by their mean, in groups that are smaller
/// than the sampling error of their rank. So it adds no error that more runs could reveal, however narrow the
/// distribution is, and n values take about 6 √n entries.
class HistogramBuilder {
 public:
  void add(std::int64_t value_ns);
  SampleHistogram finish() &&;

 private:
  void thin_pending();

  std::vector<HistogramEntry> pending_;
  std::vector<HistogramEntry> thinned_;
};

/// Gives each value as its distance from the one before, and each count above 1: `5000*3 20 7*2`.
std::string histogram_text(const SampleHistogram& histogram);
/// The result is empty if the text is damaged.
SampleHistogram parse_histogram(std::string_view text);

/// While one exists, the summaries of durations in the results have their histograms. Create it before the run starts.
class HistogramRecording {
 public:
  HistogramRecording();
  ~HistogramRecording();
  HistogramRecording(const HistogramRecording&) = delete;
  HistogramRecording& operator=(const HistogramRecording&) = delete;

  static bool is_active();
};

}  // namespace conclave
