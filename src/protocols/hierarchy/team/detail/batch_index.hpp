// Which workers of a batch system have a free core. A pass of dispatching looks only at these and at the workers that
// have changed, so its cost does not grow with the workers that are busy, or off and not needed.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "core/ids.hpp"

namespace conclave {

class BatchIndex {
 public:
  struct Standing {
    /// The worker has joined, and has a free core.
    bool has_room = false;
    bool is_on = false;
    bool accepts_tasks = false;
    std::int64_t free_cores = 0;
  };

  /// Replaces the worker's entries in the sets below.
  void file(AgentId worker, Standing standing) {
    keep_if(open_, worker, standing.has_room && standing.accepts_tasks);
    keep_if(on_with_room_, worker, standing.has_room && standing.is_on);
    keep_if(off_with_room_, worker, standing.has_room && !standing.is_on);

    const std::int64_t cores = standing.has_room && standing.is_on ? standing.free_cores : 0;
    free_cores_on_ += cores - std::exchange(counted_cores_[worker], cores);
  }
  /// The workers that can begin a task now.
  const std::set<AgentId>& open() const { return open_; }
  const std::set<AgentId>& on_with_room() const { return on_with_room_; }
  const std::set<AgentId>& off_with_room() const { return off_with_room_; }
  /// The free cores of all workers that are on.
  std::int64_t free_cores_on() const { return free_cores_on_; }

 private:
  static void keep_if(std::set<AgentId>& workers, AgentId worker, bool belongs) {
    if (belongs) {
      workers.insert(worker);
    } else {
      workers.erase(worker);
    }
  }

  std::set<AgentId> open_;
  std::set<AgentId> on_with_room_;
  std::set<AgentId> off_with_room_;
  /// Each worker's part of `free_cores_on_`.
  std::map<AgentId, std::int64_t> counted_cores_;
  std::int64_t free_cores_on_ = 0;
};

}  // namespace conclave
