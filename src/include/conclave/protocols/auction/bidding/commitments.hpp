// The work that a bidder has promised, and whether it can promise more. It works on one task for each core, and the
// others wait in the order in which they were begun. Any promised task may be begun before another one, and so delay
// it. Each promise therefore includes spare time, and a further promise is made only if all that have not begun can
// bear its work.
//
// A bidder may have thousands of promises, and consults them for each call for bids. The sums are therefore kept up to
// date, and never computed again.
//
// A free core can always start at once. Agents on one host divide its lowest speed among them.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/time.hpp"

namespace conclave {

class Commitments {
 public:
  explicit Commitments(std::uint32_t cores) : cores_(cores) {}

  /// `work` is the longest time that the task takes on a core. Requires that no promise has this number.
  void promise(std::uint64_t number, Duration work, Duration spare);
  /// The task has its place in the queue, so no further promise can delay it.
  void begin(std::uint64_t number) { settle(indexed(number)); }
  void run(std::uint64_t number, Time now);
  void end(std::uint64_t number);
  void clear() { *this = Commitments(cores_); }

  bool contains(std::uint64_t number) const { return position(number) < recent_count_ || all_.contains(number); }
  /// Returns how long a further task may have to wait.
  Duration ahead(Time now) const { return all_work(now) / cores_; }
  /// Returns true if a further task and each promised one have a core to themselves.
  bool has_free_core() const { return all_.size() + recent_count_ < cores_; }
  /// Returns true if all promises that have not begun can wait for this further work.
  bool bears(Time now, Duration work) const;

 private:
  struct Promise {
    Duration work{};
    /// The largest total work of all promises with which this one is still kept. It is absent once this one has begun.
    std::optional<Duration> most;
    /// When a core started to work on the promise, if one has.
    std::optional<Time> since;
  };
  /// Most promises are bids that lose soon. The latest ones therefore stay in an array, and need no allocation.
  struct Recent {
    std::uint64_t number = 0;
    Duration work{};
    Duration most{};
  };
  /// Returns the position in `recent_`, or `recent_count_` if the promise is not there.
  std::uint32_t position(std::uint64_t number) const;
  /// Moves the promise to `all_` if it is recent. Requires that it exists.
  Promise& indexed(std::uint64_t number);
  void settle(Promise& promise);
  Duration all_work(Time now) const;

  std::uint32_t cores_;
  std::uint32_t recent_count_ = 0;
  /// The total work of the promises that no core works on.
  Duration waiting_{};
  std::array<Recent, 6> recent_{};
  std::map<std::uint64_t, Promise> all_;  ///< All promises that are not in `recent_`.
  /// The numbers of the promises that are being worked on, at most one for each core.
  std::set<std::uint64_t> running_;
  /// The `most` of each promise in `all_` that has not begun.
  std::multiset<Duration> most_;
};

}  // namespace conclave
