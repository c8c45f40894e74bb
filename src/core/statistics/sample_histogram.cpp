#include "core/statistics/sample_histogram.hpp"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <span>
#include <utility>

namespace conclave {

namespace {

constexpr std::size_t kExactEntriesMax = 256;
/// More values are thinned in parts, which bounds the memory and the cost of sorting.
constexpr std::size_t kPendingEntriesMax = std::size_t{1} << 16;

int active_histogram_recordings = 0;

SampleHistogram sorted_distinct_entries(std::vector<HistogramEntry> entries) {
  std::ranges::sort(entries, {}, &HistogramEntry::value_ns);
  SampleHistogram distinct;
  for (const HistogramEntry& entry : entries) {
    if (distinct.empty() || distinct.back().value_ns != entry.value_ns) distinct.push_back({entry.value_ns, 0});
    distinct.back().count += entry.count;
  }
  return distinct;
}

HistogramEntry joined_entry(std::span<const HistogramEntry> group, std::uint64_t count) {
  __extension__ __int128 sum = 0;
  for (const HistogramEntry& entry : group) sum += static_cast<decltype(sum)>(entry.value_ns) * entry.count;
  return {static_cast<std::int64_t>(sum / count), count};
}

/// A rank at the distance d from the nearer end has a standard error of about √d. A group has at most half of that.
SampleHistogram thinned_entries(std::vector<HistogramEntry> entries) {
  SampleHistogram exact = sorted_distinct_entries(std::move(entries));
  if (exact.size() <= kExactEntriesMax) return exact;

  std::uint64_t below = 0, above = 0;
  for (const HistogramEntry& entry : exact) above += entry.count;

  SampleHistogram thinned;
  for (std::span<const HistogramEntry> rest = exact; !rest.empty();) {
    std::uint64_t count = rest.front().count;
    std::size_t size = 1;
    for (; size < rest.size(); size++) {
      const std::uint64_t larger = count + rest[size].count;
      if (larger > std::min(below, above - larger) / (4 * larger)) break;
      count = larger;
    }

    thinned.push_back(joined_entry(rest.first(size), count));
    rest = rest.subspan(size);
    below += count;
    above -= count;
  }
  return thinned;
}

/// Removes the number from the front of the text. Returns false if there is none.
template <class Number>
bool take_histogram_number(std::string_view& text, Number& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return error == std::errc();
}

}  // namespace

void HistogramBuilder::add(std::int64_t value_ns) {
  pending_.push_back({value_ns, 1});
  if (pending_.size() == kPendingEntriesMax) thin_pending();
}

void HistogramBuilder::thin_pending() {
  const SampleHistogram part = thinned_entries(std::exchange(pending_, {}));
  thinned_.insert(thinned_.end(), part.begin(), part.end());
}

SampleHistogram HistogramBuilder::finish() && {
  if (thinned_.empty()) return thinned_entries(std::move(pending_));
  thin_pending();
  return thinned_entries(std::move(thinned_));
}

std::string histogram_text(const SampleHistogram& histogram) {
  std::string text;
  std::int64_t last = 0;
  for (const auto& [value_ns, count] : histogram) {
    if (!text.empty()) text += ' ';
    text += std::to_string(value_ns - last);
    if (count > 1) text.append("*").append(std::to_string(count));
    last = value_ns;
  }
  return text;
}

SampleHistogram parse_histogram(std::string_view text) {
  SampleHistogram histogram;
  std::int64_t value_ns = 0;
  while (!text.empty()) {
    std::int64_t distance = 0;
    std::uint64_t count = 1;
    if (!take_histogram_number(text, distance) || (distance < 0 && !histogram.empty())) return {};
    if (text.starts_with('*')) {
      text.remove_prefix(1);
      if (!take_histogram_number(text, count) || count == 0) return {};
    }
    if (text.starts_with(' ')) text.remove_prefix(1);

    if (__builtin_add_overflow(value_ns, distance, &value_ns)) return {};
    histogram.push_back({value_ns, count});
  }
  return histogram;
}

HistogramRecording::HistogramRecording() {
  active_histogram_recordings++;
}

HistogramRecording::~HistogramRecording() {
  active_histogram_recordings--;
}

bool HistogramRecording::is_active() {
  return active_histogram_recordings > 0;
}

}  // namespace conclave
