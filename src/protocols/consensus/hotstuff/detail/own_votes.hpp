// The latest vote of a HotStuff replica, and the views in which it may no longer vote: the paper's vheight.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

#include "core/assert.hpp"
#include "protocols/consensus/hotstuff/messages.hpp"

namespace conclave {

/// Guarantees that may_vote_in() is false for the view of the latest vote, for every view that has been closed, and for
/// all views before those.
class HotStuffOwnVotes {
 public:
  using VotePtr = std::shared_ptr<const HotStuffVote>;

  bool may_vote_in(std::uint64_t view) const { return view > closed_view_; }
  /// The latest vote, or null before the first.
  const VotePtr& latest() const { return latest_; }
  bool latest_is_in(std::uint64_t view) const { return latest_ && latest_->view == view; }

  /// The replica has signed this vote.
  void note_vote(VotePtr vote) {
    CONCLAVE_ASSERT(vote != nullptr);
    close(vote->view);
    latest_ = std::move(vote);
  }
  /// The replica votes no more in this view or in an earlier one.
  void close(std::uint64_t view) { closed_view_ = std::max(closed_view_, view); }
  /// Takes the latest vote from a record of the disk, which has none before the first vote. Timeouts are not stored.
  void restore(VotePtr vote) {
    latest_ = std::move(vote);
    if (latest_) closed_view_ = latest_->view;
  }

 private:
  std::uint64_t closed_view_ = 0;
  VotePtr latest_;
};

}  // namespace conclave
