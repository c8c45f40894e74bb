#include "protocols/hierarchy/team/branch_silence.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

namespace {

// A lossy network can explain fewer missing answers than these.
constexpr std::uint32_t kUnansweredRecallsMin = 6;
constexpr std::uint32_t kUnansweredRetransmissionsMin = 16;

}  // namespace

void BranchSilence::Occasions::add(Time now) {
  if (std::exchange(last, now) != now) count++;
}

void BranchSilence::note_busy(Time now, TaskName task, Duration transfer) {
  if (!checked_) excuse(now);
  busy_ += now - checked_.value_or(now);
  checked_ = now;
  task_ = task;
  transfer_ = std::max(transfer_, transfer);
}

void BranchSilence::excuse(Time until) {
  excused_until_ = std::max(excused_until_, until);
}

void BranchSilence::note_heartbeat(Time now, const std::vector<TaskName>& held, bool has_order) {
  receives_ = receives_ || has_order;
  if (!suspected_ || (pending_ && pending_->empty())) return;
  if (!pending_) pending_ = held;
  std::erase_if(*pending_, [&](TaskName name) { return !std::ranges::binary_search(held, name); });
  pending_until_ = now;
}

bool BranchSilence::loses_tasks(Time now, Duration allowed, Duration grace) {
  const bool often = recalls_.count >= kUnansweredRecallsMin || retransmissions_.count >= kUnansweredRetransmissionsMin;
  suspected_ = suspected_ || (receives_ && often && busy_ > allowed + transfer_);
  return pending_ && pending_->empty() && now - pending_until_ > grace;
}

bool BranchSilence::keeps_tasks(Time until, Duration allowed) const {
  return receives_ && until - excused_until_ > allowed + transfer_;
}

}  // namespace conclave
