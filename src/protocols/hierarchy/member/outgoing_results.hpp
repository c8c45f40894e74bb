// The results that a member is transferring in bulk, so that it does not start the same transfer twice.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class OutgoingResults {
 public:
  /// The id of the work key for the next transfer.
  std::uint64_t next_id() const { return last_id_ + 1; }
  /// The transfer with next_id() carries a result to a manager or a peer.
  void add_report(TaskName name) { reports_[++last_id_] = name; }
  /// The transfer with next_id() carries a result to a worker that needs it as an input.
  void add_input(AgentId worker, TaskName name) { inputs_[++last_id_] = {worker, name}; }
  void finish(std::uint64_t id) {
    reports_.erase(id);
    inputs_.erase(id);
  }
  void clear() {
    reports_.clear();
    inputs_.clear();
  }

  bool has_report(TaskName name) const {
    return std::ranges::any_of(reports_, [&](const auto& each) { return each.second == name; });
  }
  bool has_input(AgentId worker, TaskName name) const {
    return std::ranges::any_of(inputs_, [&](const auto& each) { return each.second == std::pair(worker, name); });
  }
  void append_reports(std::vector<TaskName>& names) const {
    for (const auto& [id, name] : reports_) names.push_back(name);
  }

 private:
  std::map<std::uint64_t, TaskName> reports_;
  std::map<std::uint64_t, std::pair<AgentId, TaskName>> inputs_;
  std::uint64_t last_id_ = 0;
};

}  // namespace conclave
