// The tasks that a CBBA agent holds. It travels to one after the other and computes it.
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

class BundleWork {
 public:
  /// The name of its timer, which the agent passes to on_arrival().
  static constexpr std::uint32_t kArrival = 1;

  struct Item {
    std::uint64_t task = 0;
    std::uint64_t operations = 0;
    std::optional<Duration> travel;  ///< from the item before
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
  /// After a restart, which has ended the journey or the computation.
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
  bool off_plan_;           ///< a journey was interrupted or left out, so the next may be longer than planned
  Duration travel_left_{};  ///< at the last early timer; it does not shrink for a second twin, which cannot steer
  std::deque<Item> items_;
  bool under_way_ = false;  ///< to the first item, or at work on it
  bool computing_ = false;
  std::uint64_t left_ = 0;  ///< the first items so far, which names the timer and the computation
  std::vector<Ended> ended_;
};

}  // namespace conclave
