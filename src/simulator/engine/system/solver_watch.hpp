// Lets a command measure the time that SimGrid spends while many flows share links. It has no effect on a run.
#pragma once

#include <cstddef>

namespace conclave {

class SolverWatch {
 public:
  /// The watch of this process; null if there is none.
  inline static SolverWatch* current = nullptr;

  virtual ~SolverWatch() = default;
  /// The executor hands control to SimGrid, which has this many flows.
  virtual void begin_round(std::size_t flows) = 0;
  /// SimGrid hands control to the executor. The first call precedes any begin_round().
  virtual void end_round() = 0;
};

}  // namespace conclave
