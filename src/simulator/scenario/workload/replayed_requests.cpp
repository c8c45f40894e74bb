#include "simulator/scenario/workload/replayed_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>
#include <vector>

#include "core/text/wording.hpp"

namespace conclave {

namespace {

struct ReplayedRequest {
  Duration time;
  std::uint32_t row;
};

Duration scaled_time(Duration time, std::uint64_t numerator, std::uint64_t denominator) {
  __extension__ using Wide = __int128;
  return Duration(static_cast<std::int64_t>(
      std::min(Wide{time.count()} * numerator / denominator, Wide{kLongestDuration.count()})));
}

Duration interval_of_rows(const ReplaySection& replay, FileReport& report) {
  const ArrivalTable& table = replay.table;
  if (table.counts.empty()) {
    if (replay.interval) report.notes.emplace_back("`interval` has no effect, because each row is one request");
    return {};
  }

  if (!table.sizes.empty() || !table.tokens.empty())
    report.notes.emplace_back("the size or the tokens of a row are read as those of each of its requests");
  if (replay.interval) return *replay.interval;
  report.notes.push_back(fmt::format(
      "the rows count {}; those of a row are spread over {}, the smallest gap between rows, unless `interval` is set",
      counted(std::accumulate(table.counts.begin(), table.counts.end(), std::uint64_t{0}), "request"),
      text(table.gap)));
  return table.gap;
}

/// The first `most` requests before `end`, in the order of their times.
std::vector<ReplayedRequest> first_requests(const ReplaySection& replay, Duration interval, Duration end,
                                            std::uint64_t most) {
  const ArrivalTable& table = replay.table;
  const auto count_of = [&](std::uint32_t row) -> std::uint64_t {
    return table.counts.empty() ? 1 : table.counts[row];
  };
  const auto time_of = [&](std::uint32_t row, std::uint64_t i) {
    return scaled_time(table.times[row] + (i == 0 ? Duration() : scaled_time(interval, i, count_of(row))), Factor::kOne,
                       replay.speed.millionths);
  };

  std::vector<std::uint64_t> wanted;  // the requests of each row, which are counted before any memory is taken
  std::uint64_t total = 0;
  Duration latest{};
  for (std::uint32_t row = 0; row < table.times.size() && (total < most || time_of(row, 0) < latest); row++) {
    std::uint64_t low = 0, high = std::min(count_of(row), most);
    while (low < high) {
      const std::uint64_t middle = std::midpoint(low, high);
      if (time_of(row, middle) < end) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    if (low > 0 && total < most) latest = std::max(latest, time_of(row, low - 1));
    total += wanted.emplace_back(low);
  }

  if (total > kListedRequestsMax)
    throw TableError(
        fmt::format("the rows count {} requests, and the limit is {}; set the workload's `duration` or `requests`",
                    total, kListedRequestsMax));

  std::vector<ReplayedRequest> requests;
  requests.reserve(total);
  for (std::uint32_t row = 0; row < wanted.size(); row++)
    for (std::uint64_t i = 0; i < wanted[row]; i++) requests.push_back({time_of(row, i), row});
  if (!std::ranges::is_sorted(requests, {}, &ReplayedRequest::time))
    std::ranges::stable_sort(requests, {}, &ReplayedRequest::time);
  requests.resize(std::min(total, most));
  return requests;
}

template <class Item>
void list_by_request(std::vector<Item>& by_row, const std::vector<ReplayedRequest>& requests) {
  if (by_row.empty()) return;
  const std::vector<Item> rows = std::exchange(by_row, {});
  for (const ReplayedRequest& request : requests) by_row.push_back(rows[request.row]);
}

}  // namespace

void select_requests(ReplaySection& replay, const WorkloadSection& workload, std::uint32_t agents, FileReport& report) {
  const std::vector<ReplayedRequest> requests =
      first_requests(replay, interval_of_rows(replay, report), workload.duration.value_or(Duration::max()),
                     workload.requests_max ? *workload.requests_max * agents : UINT64_MAX);

  ArrivalTable& table = replay.table;
  std::vector<bool> used(table.times.size());
  table.times.clear();
  for (const ReplayedRequest& request : requests) {
    table.times.push_back(request.time);
    used[request.row] = true;
  }

  const auto empty = std::ranges::count(table.counts, 0);
  report.drop(empty, "a count of 0");
  report.drop(std::count(used.begin(), used.end(), false) - empty, "beyond `duration` or `requests`");

  table.counts.clear();
  list_by_request(table.sizes, requests);
  list_by_request(table.tokens, requests);
  list_by_request(table.jobs, requests);
}

}  // namespace conclave
