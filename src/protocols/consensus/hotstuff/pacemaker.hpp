// The pacemaker of chained HotStuff (section 4.4 and algorithm 5 of the paper leave it open): who leads a view, how
// long a replica waits for it, and who has given up on it. It decides nothing about safety.
//
// A leader leads `reign` views in a row. A reign matters: the votes of a view go to the leader of the next, so a block
// needs four views in a row with honest leaders to commit. Were leaders to change in every view, one silent replica of
// four would stop all progress. A view that a quorum gives up on ends the reign. Reigns go round by rank, by stake,
// or in an order that the scenario gives.
//
//   view    1  2  3  4 | 5  6        | 9  10 11 12 |
//   leader  0  0  0  0 | 1  1        | 2  2  2  2  |        reign = 4; view 6 is given up
//
// A view lasts `timeout`, times `backoff` for each view given up since the last commit, to `timeout_max` at most: so
// the waits outgrow any message delay, which is all that liveness needs, and stay bounded.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "core/backoff.hpp"
#include "core/quorum.hpp"
#include "core/stake.hpp"
#include "core/time.hpp"
#include "protocols/consensus/hotstuff/messages.hpp"
#include "protocols/consensus/pacing.hpp"

namespace conclave {

/// Who leads when. Views count from 1.
struct HotStuffReigns {
  std::uint64_t length = 1;            ///< in views
  std::vector<std::uint32_t> order{};  ///< ranks of those who lead one after the other, over and over; empty for all
  std::uint32_t first = 0;             ///< rank of the first leader if all lead

  std::uint32_t leader(std::uint64_t view, std::uint32_t n) const {
    const std::uint64_t reign = (view - 1) / length;
    return order.empty() ? static_cast<std::uint32_t>((first + reign) % n) : order[reign % order.size()];
  }
  /// The same for a group that may have stake.
  std::uint32_t leader(std::uint64_t view, const Stake& stake) const {
    return stake.weighted() && order.empty() ? stake.leader((view - 1) / length) : leader(view, stake.members());
  }
  /// The first view of the next reign.
  std::uint64_t after(std::uint64_t view) const { return ((view - 1) / length + 1) * length + 1; }
};

class HotStuffPacemaker {
 public:
  HotStuffPacemaker(const HotStuffReigns& reigns, std::uint32_t n, Duration timeout, Duration timeout_max)
      : HotStuffPacemaker(reigns, Stake(n), timeout, timeout_max) {}
  HotStuffPacemaker(const HotStuffReigns& reigns, Stake stake, Duration timeout, Duration timeout_max,
                    Factor backoff = Factor::of(2))
      : reigns_(reigns), stake_(std::move(stake)), timeout_(timeout), timeout_max_(timeout_max), backoff_(backoff) {}

  std::uint64_t view() const { return view_; }
  /// The timeout certificate by which the view was entered; nullptr if it was by a block's certificate.
  const HotStuffTimeoutCertificatePtr& after() const { return after_; }
  /// The rank of a view's leader.
  std::uint32_t leader(std::uint64_t view) const { return reigns_.leader(view, stake_); }
  /// The view that follows when `view` is given up: the first of the next reign.
  std::uint64_t after_timeout(std::uint64_t view) const { return reigns_.after(view); }

  /// Enters a view that a certificate justifies. False if it is not above the current one.
  bool enter(std::uint64_t view, HotStuffTimeoutCertificatePtr after) {
    if (view <= view_) return false;
    if (after && !skipped_) given_up_++;
    skipped_ = false;
    view_ = view;
    after_ = std::move(after);
    timeouts_.clear();
    voters_ = {};
    return true;
  }

  /// How long to wait for the current view.
  Duration patience() const { return std::min(grown_timeout(timeout_, backoff_, given_up_), timeout_max_); }
  /// The replica has not waited for this view, so its failure says nothing about the timeout.
  void skip() { skipped_ = true; }
  /// A block has been committed.
  void progressed() { given_up_ = 0; }

  /// Counts one who has given up on the current view; false if it was counted before.
  bool add(std::uint32_t rank, std::shared_ptr<const HotStuffTimeout> timeout) {
    if (!voters_.add(rank, stake_)) return false;
    timeouts_.push_back(std::move(timeout));
    return true;
  }
  /// The weight of those who have given up on the current view.
  std::uint64_t timeouts_weight() const { return voters_.weight(); }
  bool has_given_up(std::uint32_t rank) const { return voters_.contains(rank); }
  const std::vector<std::shared_ptr<const HotStuffTimeout>>& timeouts() const { return timeouts_; }

 private:
  const HotStuffReigns reigns_;
  const Stake stake_;
  const Duration timeout_;
  const Duration timeout_max_;
  const Factor backoff_;
  std::uint64_t view_ = 1;
  bool skipped_ = false;
  std::uint64_t given_up_ = 0;  ///< views given up since the last commit
  HotStuffTimeoutCertificatePtr after_;
  WeightedVotes voters_;
  std::vector<std::shared_ptr<const HotStuffTimeout>> timeouts_;  ///< for the current view, one per voter
};

}  // namespace conclave
