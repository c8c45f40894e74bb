// The tasks that a CBBA agent holds. It travels to each in turn and computes it.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/auction/cbba/tasks.hpp"

namespace conclave {

/// The names in the keys of a CBBA agent's timers.
struct CbbaTimer {
  enum : std::uint32_t {
    kRound,     ///< The next round begins.
    kArrival,   ///< A journey ends. The agent must pass this timer to BundleWork::on_arrival().
    kLinkFree,  ///< The link has sent the tables of the last round.
  };
};

class BundleWork {
 public:
  struct Item {
    std::uint64_t task = 0;
    std::uint64_t operations = 0;
    /// The planned time of the journey from the previous item, or nothing if the work begins without a journey.
    std::optional<Duration> travel;
  };
  struct Ended {
    std::uint64_t task = 0;
    bool executed = false;
  };

  /// Borrows the source. An agent that has `restarted` without its state may be anywhere.
  BundleWork(const BundleTaskSource& source, bool restarted) : source_(source), off_plan_(restarted) {}

  /// Puts the task on the map, if the agent travels.
  void mark(const View& view, std::uint64_t task, bool done, Outbox& out) const;
  /// Holds the task from now on. Call proceed() afterwards.
  void add(const Item& item, Outbox& out);
  /// Releases a task. Requires that it is held. Call proceed() afterwards.
  void drop(const View& view, std::uint64_t task, std::string_view reason, Outbox& out);
  /// Sets out for the first task, unless it has already.
  void proceed(const View& view, Outbox& out);

  void on_arrival(const View& view, Outbox& out);
  void on_finished(const View& view, const WorkFinished& work, Outbox& out);
  /// Call this after a restart, which has ended the journey or the computation.
  void begin_again(const View& view, Outbox& out);

  const std::deque<Item>& items() const { return items_; }
  /// The tasks whose work has ended since the last call.
  std::vector<Ended> take_ended() { return std::exchange(ended_, {}); }

 private:
  static constexpr Duration kRounding = std::chrono::microseconds(1);

  bool moves(const View& view) const { return view.body && source_.travel() != Travel::none; }
  /// Moves towards the first item, and returns the time until its work begins.
  Duration set_out(const View& view, Duration planned, Outbox& out) const;
  void work(const View& view, Outbox& out);
  void end_first(const View& view, bool executed, Outbox& out);

  const BundleTaskSource& source_;
  /// True once a journey may have been interrupted or left out, so that a later one may take longer than planned.
  bool off_plan_;
  /// The travel time that was left when the arrival timer last fired early. The agent waits again only if it shrinks,
  /// which it does not for a second twin, because that twin cannot steer.
  Duration travel_left_{};
  std::deque<Item> items_;
  /// True while the agent travels to the first item or works on it.
  bool under_way_ = false;
  bool computing_ = false;
  /// The number of items that were begun and have ended or been dropped. It is the `id` of the current timer and
  /// computation.
  std::uint64_t left_ = 0;
  std::vector<Ended> ended_;
};

}  // namespace conclave
