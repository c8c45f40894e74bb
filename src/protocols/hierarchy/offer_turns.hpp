// Decides which overdue jobs an owner offers again. An owner cannot tell a queued job from a lost one, and if each job
// of a backlog were repeated by a timer of its own, the offers would grow with the square of the backlog. So after its
// first repeats a job needs a turn. Only a limited number of jobs have a turn and a timer, and the others wait in line.
//
// The timer is the owner's `retry`, so at most kTurns jobs are offered in each such period, and more as jobs end.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>

namespace conclave {

class OfferTurns {
 public:
  /// The repeats of each job that need no turn. They make up for a lost offer.
  static constexpr std::uint32_t kFreeRepeats = 2;
  static constexpr std::size_t kTurns = 100;

  /// The job's timer has expired. Returns true if the owner offers it at once. Otherwise next_turn() will name it.
  bool on_timeout(std::uint64_t job) {
    if (std::uint32_t& repeats = free_repeats_[job]; repeats < kFreeRepeats) {
      repeats++;
      return true;
    }

    holders_.erase(job);
    line_.push_back(job);
    return false;
  }

  /// A root keeps a limited number of jobs, and now has room for another. The further turns let the offers keep pace
  /// with any rate of ends, although some of them repeat a job that the root has.
  void on_end(std::uint64_t job) {
    constexpr std::size_t kTurnsPerEnd = 2;
    free_repeats_.erase(job);
    holders_.erase(job);
    further_turns_ += kTurnsPerEnd;
  }

  /// A new root may lack any job, so all get a turn.
  void on_new_root() { further_turns_ = line_.size(); }

  /// Returns a job that the owner must offer now. Call it after each step until it returns nothing.
  std::optional<std::uint64_t> next_turn() {
    while (!line_.empty() && !free_repeats_.contains(line_.front())) line_.pop_front();
    further_turns_ = std::min(further_turns_, line_.size());
    if (line_.empty() || (holders_.size() >= kTurns && further_turns_ == 0)) return std::nullopt;

    const std::uint64_t job = line_.front();
    line_.pop_front();
    holders_.insert(job);
    if (further_turns_ > 0) further_turns_--;
    return job;
  }

 private:
  std::map<std::uint64_t, std::uint32_t> free_repeats_;  ///< The repeats that each overdue job has used.
  std::set<std::uint64_t> holders_;                      ///< The jobs that have a turn.
  std::deque<std::uint64_t> line_;                       ///< It can still list jobs that have ended.
  std::size_t further_turns_ = 0;
};

}  // namespace conclave
