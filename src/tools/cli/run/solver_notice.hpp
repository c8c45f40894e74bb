// Tells the user, early in a run, that SimGrid's solver takes most of its time. The cost depends on how the flows
// overlap and where their bottlenecks are, so it is measured instead of estimated.
#pragma once

#include <cstddef>
#include <ctime>
#include <optional>

#include "simulator/engine/system/solver_watch.hpp"
#include "tools/cli/progress.hpp"

namespace conclave {

class SolverNotice final : public SolverWatch {
 public:
  /// Watches the runs of this process until it has printed its notice. Borrows `line`, which it clears before that.
  explicit SolverNotice(Progress& line);
  SolverNotice(const SolverNotice&) = delete;
  SolverNotice& operator=(const SolverNotice&) = delete;
  ~SolverNotice() override { stop(); }

  /// Call this before any fork, because a child has its own CPU clock.
  static void stop() { current = nullptr; }

  void begin_round(std::size_t flows) override;
  void end_round() override;

 private:
  void print() const;

  Progress& line_;
  std::optional<std::clock_t> round_began_;  ///< It is set only during a round with many flows.
  std::clock_t sample_began_ = 0;
  std::clock_t solver_time_ = 0;  ///< The CPU time of such rounds since `sample_began_`.
  std::size_t peak_flows_ = 0;
};

}  // namespace conclave
