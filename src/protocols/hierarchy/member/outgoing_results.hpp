// The results that a member is sending as transfers, which it must not start twice, and those that it repeats for a new
// root.
#pragma once

#include <algorithm>
#include <cstdint>
#include <list>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "core/estimate.hpp"
#include "protocols/hierarchy/member/labour.hpp"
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

/// The results that a member sends again to a new root. No window limits them, so those of a large job can occupy that
/// root for longer than its lease. They are paced for the next root, which would otherwise fail in the same way.
class ResultReplay {
 public:
  explicit ResultReplay(const AgentsEstimate& members)
      : round_(repeated(members.handling + members.verify, members.count)) {}

  /// Returns all results, or if they are paced, this member's share of what the root can handle within `burst`.
  std::vector<ResultPtr> begin(const Labour& labour, Time now, Duration burst) {
    const bool is_paced = round_ > Duration() && newest_ && labour.done(*newest_);
    waiting_.clear();
    for (const auto& [name, result] : labour.all_done()) waiting_.push_back(name);
    if (!waiting_.empty()) newest_ = waiting_.back();
    paced_until_ = now;
    return take(labour, is_paced ? std::max<std::int64_t>(1, burst / round_) : INT64_MAX);
  }

  /// The further results whose turn has come. A member that was paused catches up for at most `burst`.
  std::vector<ResultPtr> take_due(const Labour& labour, Time now, Duration burst) {
    if (waiting_.empty()) return {};
    const Duration gap = repeated(round_, kHeadroom);
    const std::int64_t turns = (now - paced_until_) / gap;
    paced_until_ += gap * turns;
    return take(labour, std::min(turns, burst / gap + 1));
  }

 private:
  /// The paced results use the inverse of this share of the root's processor.
  static constexpr std::uint64_t kHeadroom = 4;

  std::vector<ResultPtr> take(const Labour& labour, std::int64_t most) {
    std::vector<ResultPtr> results;
    for (; !waiting_.empty() && std::ssize(results) < most; waiting_.pop_front())
      if (const ResultPtr result = labour.done(waiting_.front())) results.push_back(result);
    return results;
  }

  /// The time that the root needs to handle and verify one result of each member.
  Duration round_;
  Time paced_until_{};
  /// The last task whose result an earlier replay included. If its result is still kept, the next replay is paced.
  std::optional<TaskName> newest_;
  std::list<TaskName> waiting_;
};

}  // namespace conclave
