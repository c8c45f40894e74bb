// Stores the actions that a behaviour has postponed, and assigns each the id of the timer that will release it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

namespace conclave {

template <class What>
class PutOff {
 public:
  /// The limit on postponed actions. When full(), the caller must act immediately and record that in the trace.
  static constexpr std::size_t kMost = 65'536;

  /// Ids begin at `first`; they are part of the fingerprint.
  explicit PutOff(std::uint64_t first = 0) : next_(first) {}

  bool full() const { return waiting_.size() >= kMost; }
  /// Stores an action and returns the id for its timer. Requires !full().
  std::uint64_t add(What what) {
    waiting_.emplace(next_, std::move(what));
    return next_++;
  }
  /// Removes and returns the action for this timer id, if it is still stored.
  std::optional<What> take(std::uint64_t id) {
    auto found = waiting_.extract(id);
    return found ? std::optional<What>(std::move(found.mapped())) : std::nullopt;
  }
  /// Call this after a host's outage, in which the timers were lost.
  void clear() { waiting_.clear(); }

 private:
  std::map<std::uint64_t, What> waiting_;
  std::uint64_t next_;
};

}  // namespace conclave
