// The root's record of the members that are about to join or leave the organisation, and of its last redesign.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <utility>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class Staffing {
 public:
  /// `calm` is the minimum time between two changes that are not forced.
  explicit Staffing(Duration calm) : calm_(calm) {}

  /// True if the time for the first profiles is over.
  bool registration_closed() const { return registered_; }
  void close_registration() { registered_ = true; }

  /// Members that register close together get their places in one revision. Returns true for the first of them.
  bool add_newcomer(AgentId member) {
    const bool first = newcomers_.empty();
    newcomers_.insert(member);
    return first;
  }
  bool has_newcomers() const { return !newcomers_.empty(); }
  std::set<AgentId> take_newcomers() { return std::exchange(newcomers_, {}); }

  /// The members for which no team has room.
  const std::set<AgentId>& waiting() const { return waiting_; }
  void set_waiting(AgentId member, bool waits) {
    if (waits) {
      waiting_.insert(member);
    } else {
      waiting_.erase(member);
    }
  }
  void clear_waiting() { waiting_.clear(); }

  /// There is no role for this member. Returns false if that has been reported already.
  bool decline(AgentId member) { return declined_.insert(member).second; }
  void accept(AgentId member) { declined_.erase(member); }

  /// Members that have had a place ask for a new one without a roll call.
  bool was_placed(AgentId member) const { return once_placed_.contains(member); }
  void note_placed(AgentId member) { once_placed_.insert(member); }

  /// Removals are collected for one reorganisation. Returns true for the first of them. Any other reason replaces
  /// `silent`, because it dismisses the member, and the reorganisation must report that.
  bool add_removal(AgentId member, LossReason reason) {
    const bool first = removals_.empty();
    LossReason& pending = removals_.try_emplace(member, reason).first->second;
    if (pending == LossReason::silent) pending = reason;
    return first;
  }
  void cancel_removal(AgentId member) { removals_.erase(member); }
  bool has_removals() const { return !removals_.empty(); }
  /// The members to remove, which no longer wait for a place.
  std::map<AgentId, LossReason> take_removals() {
    for (const auto& [member, reason] : removals_) {
      newcomers_.erase(member);
      waiting_.erase(member);
    }
    return std::exchange(removals_, {});
  }

  /// The time until the next change that is not forced; zero if one is allowed now.
  Duration calm_left(Time now) const {
    return changed_at_ && now - *changed_at_ < calm_ ? *changed_at_ + calm_ - now : Duration::zero();
  }
  void note_change(Time now) { changed_at_ = now; }

  /// Members or jobs have gone or returned, so the division of roles may no longer fit the remaining work.
  /// No single division may fit, so reviews recur until as many jobs have ended as are open now.
  void request_review(std::size_t open_jobs) {
    review_due_ = true;
    disturbed_jobs_ = open_jobs;
  }
  void repeat_review() { review_due_ = review_due_ || disturbed_jobs_ > 0; }
  bool review_due() const { return review_due_; }
  /// If the roles were `divided` for the remaining work, the next job that begins or ends makes another review due.
  void note_review(bool divided) {
    review_due_ = false;
    divided_ = divided_ || divided;
  }
  void note_job() { review_due_ = std::exchange(divided_, false) || review_due_; }
  void note_job_end() {
    note_job();
    if (disturbed_jobs_ > 0) disturbed_jobs_--;
  }

  /// Drops all pending changes, because the member is no longer the root.
  void resign() {
    newcomers_.clear();
    waiting_.clear();
    removals_.clear();
    declined_.clear();  // another root may give these members places
  }

 private:
  Duration calm_;
  bool registered_ = false;
  bool review_due_ = false;
  bool divided_ = false;
  std::size_t disturbed_jobs_ = 0;
  std::optional<Time> changed_at_;
  std::set<AgentId> newcomers_;
  std::set<AgentId> waiting_;
  std::set<AgentId> declined_;
  std::set<AgentId> once_placed_;
  std::map<AgentId, LossReason> removals_;
};

}  // namespace conclave
