// Which workers of a batch system have a free core. A pass of dispatching looks only at these and at the workers that
// have changed, so its cost does not grow with the workers that are busy, or off and not needed.
#pragma once

#include <set>

#include "core/ids.hpp"

namespace conclave {

class BatchIndex {
 public:
  struct Standing {
    /// The worker has joined, and has a free core.
    bool has_room = false;
    bool is_on = false;
    bool accepts_tasks = false;
  };

  /// Replaces the worker's entries in the sets below.
  void file(AgentId worker, Standing standing) {
    keep_if(open_, worker, standing.has_room && standing.accepts_tasks);
    keep_if(on_with_room_, worker, standing.has_room && standing.is_on);
    keep_if(off_with_room_, worker, standing.has_room && !standing.is_on);
  }
  /// The workers that can begin a task now.
  const std::set<AgentId>& open() const { return open_; }
  const std::set<AgentId>& on_with_room() const { return on_with_room_; }
  const std::set<AgentId>& off_with_room() const { return off_with_room_; }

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
};

}  // namespace conclave
