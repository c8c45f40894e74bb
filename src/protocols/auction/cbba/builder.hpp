// The bundle of one CBBA agent (phase 1 of the paper), and the beliefs that it bids against. A task is identified by
// its position.
#pragma once

#include <cstddef>
#include <vector>

#include "protocols/auction/cbba/bundle_consensus.hpp"
#include "words/auction/bundle_worth.hpp"

namespace conclave {

class BundleBuilder {
 public:
  struct Limits {
    std::size_t capacity = 0;
    /// If false, the agent bids only for tasks that have no winner.
    bool outbid = true;
  };

  BundleBuilder(AgentId self, BundleWorth worth, std::size_t agents)
      : self_(self), worth_(std::move(worth)), beliefs_(worth_.scores.size(), agents) {}

  const BundleWorth& worth() const { return worth_; }
  const BundleBeliefs& beliefs() const { return beliefs_; }
  /// Call give_up_lost() after a change.
  BundleBeliefs& beliefs() { return beliefs_; }
  /// Returns the tasks in the order of the agent's bids.
  const std::vector<std::size_t>& bundle() const { return bundle_; }
  /// Returns the same tasks in the order in which the agent would do them.
  const TaskRoute& route() const { return route_; }

  /// Adds the tasks with the highest gain first, as long as the agent's bid is the best that it knows of.
  void build(const Limits& limits);
  /// Drops the first task that is lost and all after it, because their worth may have depended on it.
  void give_up_lost();
  void withdraw();
  /// Removes the first tasks of the bundle and keeps the bids for the others. Returns them in the order of the route.
  TaskRoute take(std::size_t count);

  /// Puts another task, without a bid, at a position or at the end. Call give_up_lost() afterwards.
  void replace(std::size_t task, Millionths score, Place place, Duration work);
  /// Later bids are for routes that begin at `place` after `backlog`. Requires a journey.
  void set_departure(Place place, Duration backlog);

 private:
  Millionths bid_for(Millionths gain) const;
  void trim_route();
  JourneyWork& journey_work();

  AgentId self_;
  BundleWorth worth_;
  BundleBeliefs beliefs_;
  std::vector<std::size_t> bundle_;
  TaskRoute route_;
};

}  // namespace conclave
