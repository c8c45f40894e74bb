// What a bundle of tasks is worth to an agent that does one after the other. Without a journey each task has its score,
// whatever else is done. With one it has to be reached, and what is reached later is worth less: the time-discounted
// reward of Choi, Brunet, How (IEEE Transactions on Robotics 25, 2009), score * 2 ^ -(time / half_life). The time is
// that of the arrival: it includes the agent's backlog, and the travel and the work for the earlier tasks of the route.
//
// Greedy algorithms such as CBBA live on diminishing marginal gain: a task adds less to a larger bundle.
//
//   shuttle   home after each task. Holds: a further task takes time, which delays this one or what this one delays.
//   tour      from task to task. Does not: a detour that is made for one task is free for its neighbours.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "words/auction/terms.hpp"

namespace conclave {

/// The time that an agent needs besides its travel.
struct JourneyWork {
  /// The time until the agent can set out.
  Duration backlog{};
  /// The time of the work on each task, in the order of Journey::places.
  std::vector<Duration> tasks;
  static void fields(auto& self, auto& field) {
    field("backlog", self.backlog);
    field("tasks", self.tasks);
  }
};

struct Journey {
  Place home;
  /// The place of each task.
  std::vector<Place> places;
  /// The time to travel one unit of distance.
  Duration crossing{};
  Duration half_life{};  ///< a task that is reached so much later is worth half
  /// True if the agent returns home after each task.
  bool shuttle = false;
  std::optional<JourneyWork> work{};
  static void fields(auto& self, auto& field) {
    field("home", self.home);
    field("places", self.places);
    field("crossing", self.crossing);
    field("half_life", self.half_life);
    field("shuttle", self.shuttle);
    optional_part(field, "work", self.work);
  }
  Duration work_at(std::size_t task) const {
    return work && task < work->tasks.size() ? work->tasks[task] : Duration();
  }
  Duration between(const Place& from, const Place& to) const;
};

/// Tasks by their positions, from 0, in the order in which they are done.
using TaskRoute = std::vector<std::size_t>;

struct BundleWorth {
  /// The worth of each task if it is reached at once. The agent wants only tasks whose score is above 0.
  std::vector<Millionths> scores;
  std::optional<Journey> journey;
  static void fields(auto& self, auto& field) {
    field("scores", self.scores);
    field("journey", self.journey);
  }

  /// When each task of the route is reached, from the start. Zero without a journey.
  std::vector<Duration> arrivals(const TaskRoute& route) const;
  /// What each task of the route is worth in its place.
  std::vector<Millionths> each_of(const TaskRoute& route) const;
  Millionths of(const TaskRoute& route) const;

  struct Insertion {
    /// The position in the route before which the task is inserted, or the route's length for its end.
    std::size_t at = 0;
    Millionths gain = 0;
  };
  /// Where a further task is best done, the others staying in their order.
  Insertion best_insertion(const TaskRoute& route, std::size_t task) const;
};

}  // namespace conclave
