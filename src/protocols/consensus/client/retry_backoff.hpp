// Keeps the retries of many clients from overloading the replicas, which would delay more requests and cause more
// retries. Waits grow until the retries of all clients take a tenth of a replica's time, so cheap ones stay periodic.
#pragma once

#include <algorithm>
#include <cstdint>

#include "core/backoff.hpp"
#include "core/estimate.hpp"
#include "core/time.hpp"

namespace conclave {

class RetryBackoff {
 public:
  /// `round_cost` is the time that the busiest replica spends if every client retries one request.
  RetryBackoff(Duration retry, Duration round_cost) : retry_(retry), longest_(repeated(round_cost, 10)) {}

  void set_round_cost(Duration round_cost) {
    longest_ = repeated(round_cost, 10);
    patience_ = std::min(patience_, longest_);
  }

  /// The wait after so many retries of a request, if each client retries `concurrent` requests.
  Duration after_retry(std::uint64_t retries, std::uint64_t concurrent) const {
    return std::min(std::max(backed_off(retry_, retries, kDoublingsMost), patience_), repeated(longest_, concurrent));
  }
  /// The wait after so many retries, if a round of them occupies a link for `link_time`.
  Duration on_link(std::uint64_t retries, Duration link_time) const {
    return std::max(retry_, std::min(backed_off(retry_, retries, kDoublingsMost), repeated(link_time, 10)));
  }
  /// Sessions take turns as the probe, so its retries are counted here.
  Duration after_probe() { return after_retry(++probes_, 1); }

  /// A slow result shows a queue, in which the next request will wait too.
  void on_result(Duration latency) {
    probes_ = 0;
    patience_ = std::min(repeated(latency, 2), longest_);
  }
  /// The age below which a request is taken to be queued, unless there is evidence of its loss.
  Duration patience() const { return patience_; }

 private:
  static constexpr std::uint64_t kDoublingsMost = 30;

  Duration retry_;
  Duration longest_;
  Duration patience_{};
  /// The retries of the probe since the last result.
  std::uint64_t probes_ = 0;
};

}  // namespace conclave
