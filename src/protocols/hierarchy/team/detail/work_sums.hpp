// The work of a changing set of tasks, summed by priority and kind.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

/// Invariant: each sum has at least one task. A sum ends with its last task, so rounding errors do not accumulate.
class WorkSums {
 public:
  /// A priority and a kind of task.
  using Class = std::pair<std::uint32_t, std::uint32_t>;
  struct Task {
    Class of_class;
    std::uint64_t flops = 0;
    /// The size of the result that reaches the root.
    std::uint64_t bytes = 0;
    /// The longest time for which it keeps a task of a higher priority from its core, in seconds.
    double blocking_s = 0;
  };
  struct Sum {
    double flops = 0;
    double bytes = 0;
    double blocking_s = 0;
    std::int64_t tasks = 0;
  };

  /// Adds the task if `change` is 1, and removes it if that is -1.
  void count(const Task& task, int change) {
    Sum& sum = sums_[task.of_class];
    sum.flops += change * static_cast<double>(task.flops);
    sum.bytes += change * static_cast<double>(task.bytes);
    sum.blocking_s += change * task.blocking_s;
    sum.tasks += change;
    CONCLAVE_ASSERT(sum.tasks >= 0);
    if (sum.tasks == 0) sums_.erase(task.of_class);
  }

  const std::map<Class, Sum>& all() const { return sums_; }
  Sum of(Class of_class) const { return sums_.contains(of_class) ? sums_.at(of_class) : Sum(); }

 private:
  std::map<Class, Sum> sums_;
};

}  // namespace conclave
