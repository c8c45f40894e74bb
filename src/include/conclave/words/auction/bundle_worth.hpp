// The worth of a bundle to an agent that does its tasks one after the other. Without a journey, each task is worth its
// score, whatever else the agent does. With a journey, a task that is reached later is worth less. This is the
// time-discounted reward of Choi, Brunet, How (IEEE Transactions on Robotics 25, 2009), score * 2 ^ -(time /
// half_life). The time is that of the arrival. It includes the agent's backlog, and the travel and the work for the
// earlier tasks.
//
// Greedy algorithms such as CBBA rely on diminishing marginal gain, which means that a task adds less to a larger
// bundle.
//
//   shuttle   The agent returns home after each task. The gain diminishes, because a further task only causes delays.
//   tour      The agent goes from task to task. The gain can grow, because one detour serves all tasks that lie near
//   it.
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

  /// Returns the time from the start at which each task of the route is reached. All times are 0 without a journey.
  std::vector<Duration> arrivals(const TaskRoute& route) const;
  /// Returns the worth of each task at its position in the route.
  std::vector<Millionths> each_of(const TaskRoute& route) const;
  Millionths of(const TaskRoute& route) const;

  struct Insertion {
    /// The position in the route before which the task is inserted, or the route's length for its end.
    std::size_t at = 0;
    Millionths gain = 0;
  };
  /// Returns the best position for a further task, while the others keep their order.
  Insertion best_insertion(const TaskRoute& route, std::size_t task) const;
};

}  // namespace conclave
