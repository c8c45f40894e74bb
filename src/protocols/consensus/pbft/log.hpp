// What a PBFT replica remembers of the slots between its watermarks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/quorum.hpp"
#include "core/time.hpp"
#include "protocols/consensus/pbft/messages.hpp"
#include "protocols/consensus/vote_book.hpp"

namespace conclave {

/// The votes of one phase of a slot: the first of each replica counts, for the digest that it names.
template <class Vote>
class Ballots {
 public:
  using VotePtr = std::shared_ptr<const Vote>;
  using BookPtr = std::shared_ptr<VoteBook<Vote>>;

  /// Counts a vote, which `body` holds; false if its replica has voted before.
  bool add(std::uint32_t rank, std::uint32_t n, const Vote& vote, const RecordPtr& body) {
    if (has_voted(rank)) return false;
    keep(rank, vote, body);
    for (Ballot& ballot : ballots_)
      if (ballot.digest == vote.digest) return ballot.voters.add(rank, n);
    ballots_.push_back({vote.digest, {}});
    return ballots_.back().voters.add(rank, n);
  }
  bool add(std::uint32_t rank, std::uint32_t n, const VotePtr& vote) { return add(rank, n, *vote, vote); }
  /// True if nobody has voted for anything but this digest.
  bool unanimous(const Digest& digest) const {
    return apart_.empty() && (ballots_.empty() || (ballots_.size() == 1 && ballots_[0].digest == digest));
  }
  /// The book, if somebody has voted; else nullptr.
  const VoteBook<Vote>* book() const { return ballots_.empty() ? nullptr : book_.get(); }
  /// The voters for the book's digest, to add those whose votes stand in the book; nullptr if there is none yet.
  /// Requires book().
  VoteSet* book_voters() {
    const auto ballot = std::ranges::find(ballots_, book_->digest(), &Ballot::digest);
    return ballot == ballots_.end() ? nullptr : &ballot->voters;
  }
  /// True if the replica has voted for anything but the digest of these voters, which voters() has returned.
  bool dissents(std::uint32_t rank, const VoteSet& voters) const {
    for (const Ballot& ballot : ballots_)
      if (&ballot.voters != &voters && ballot.voters.contains(rank)) return true;
    return false;
  }
  /// Keeps votes in this book from now on, if it has none yet. It may be null.
  void use(const BookPtr& book) {
    if (!book_) book_ = book;
  }
  /// Who has voted for this digest.
  const VoteSet& voters(const Digest& digest) const {
    for (const Ballot& ballot : ballots_)
      if (ballot.digest == digest) return ballot.voters;
    static const VoteSet nobody;
    return nobody;
  }
  /// The number of votes for the digest that has the most.
  std::uint32_t most_votes() const {
    std::uint32_t most = 0;
    for (const Ballot& ballot : ballots_) most = std::max(most, ballot.voters.count());
    return most;
  }
  /// The votes for this digest, in order of rank.
  std::vector<VotePtr> votes(const Digest& digest) const {
    std::vector<VotePtr> chosen;
    for (std::uint32_t rank = 0; rank < 64 * voters(digest).words().size(); rank++)
      if (const VotePtr& vote = of(rank); vote && vote->digest == digest) chosen.push_back(vote);
    return chosen;
  }
  /// The vote of one replica, or nullptr.
  const VotePtr& of(std::uint32_t rank) const {
    static const VotePtr none;
    if (!keeps(rank)) return none;
    if (!apart_.empty()) {
      const auto vote = apart_.find(rank);
      if (vote != apart_.end()) return vote->second;
    }
    return book_->at(rank);
  }
  /// True if the replica's vote is for another digest.
  bool contradict(std::uint32_t rank, const Digest& digest) const {
    for (const Ballot& ballot : ballots_)
      if (ballot.voters.contains(rank)) return !forgotten_.contains(rank) && ballot.digest != digest;
    return false;
  }
  /// Lets the votes go that prove who voted, keeps the count.
  void forget_votes() {
    for (const Ballot& ballot : ballots_) {
      if (&ballot == &ballots_.front()) {
        forgotten_ = ballot.voters;
        continue;
      }
      const auto n = static_cast<std::uint32_t>(64 * ballot.voters.words().size());
      for (std::uint32_t rank = 0; rank < n; rank++)
        if (ballot.voters.contains(rank)) forgotten_.add(rank, n);
    }
    apart_.clear();
    book_.reset();
  }

 private:
  struct Ballot {
    Digest digest;
    VoteSet voters;
  };

  bool has_voted(std::uint32_t rank) const {
    for (const Ballot& ballot : ballots_)
      if (ballot.voters.contains(rank)) return true;
    return false;
  }
  /// True if the replica's vote is still known.
  bool keeps(std::uint32_t rank) const { return has_voted(rank) && !forgotten_.contains(rank); }

  void keep(std::uint32_t rank, const Vote& vote, const RecordPtr& body) {
    const auto share = [&body] { return std::static_pointer_cast<const Vote>(body); };
    if constexpr (requires { vote.mark; }) {
      if (!book_) book_ = vote.mark.book();
      if (book_ && book_->digest() == vote.digest && book_->keep(rank, vote, share)) return;
    }
    apart_[rank] = share();
  }

  std::vector<Ballot> ballots_;             ///< more than one means that somebody lies
  BookPtr book_;                            ///< where the votes stand; null before the first
  std::map<std::uint32_t, VotePtr> apart_;  ///< or here, by rank
  VoteSet forgotten_;                       ///< whose vote counts, but is known no more
};

/// Which replicas attest that they have executed which digest in a slot. Only the first attestation of each counts.
class PbftAttestations {
 public:
  /// Returns the number of replicas that attest this digest, or 0 if this replica has attested before.
  std::uint32_t add(std::uint32_t rank, std::uint32_t n, const Digest& digest) {
    for (const auto& [known, replicas] : by_digest_)
      if (replicas.contains(rank)) return 0;
    auto entry = std::ranges::find(by_digest_, digest, &Entry::first);
    if (entry == by_digest_.end()) entry = by_digest_.insert(entry, {digest, {}});
    entry->second.add(rank, n);
    return entry->second.count();
  }

 private:
  using Entry = std::pair<Digest, VoteSet>;
  std::vector<Entry> by_digest_;
};

/// One sequence number.
struct PbftSlot {
  /// True if nobody has proposed or voted for anything but this digest, as mostly.
  bool unanimous(const Digest& digest) const {
    return (!proposal || proposal->digest == digest) && prepares.unanimous(digest) && commits.unanimous(digest);
  }

  /// True if the slot needs no further prepare, or would need none with its proposal, which counts as one.
  bool has_prepares(std::uint32_t quorum) const {
    return (proposal ? prepares.voters(proposal->digest).count() : prepares.most_votes()) + 1 >= quorum;
  }
  /// True if the slot needs no further commit, or would need none with its proposal.
  bool has_commits(std::uint32_t quorum) const {
    return (proposal ? commits.voters(proposal->digest).count() : commits.most_votes()) >= quorum;
  }

  // In the current view.
  PbftProposalPtr proposal;  ///< the accepted one; a new view can name a batch that the replica has yet to see
  RecordPtr told_again;      ///< that with its batch, for whoever has missed it
  Ballots<PbftPrepare> prepares;
  Ballots<PbftCommit> commits;
  std::shared_ptr<const PbftCommit> own_commit;
  Time stated_at{};  ///< when the replica last sent its proposal or a vote
  bool prepared = false;
  bool committed = false;

  // Over all views.
  PbftPreparedPtr certificate;    ///< of the latest view in which it was prepared
  std::vector<BatchPtr> batches;  ///< of every proposal that was accepted, see keep()
  std::optional<Digest> decided;
  PbftAttestations attestations;

  /// Forgets the view that ends, but for the batches.
  void leave_view() {
    proposal.reset();
    told_again.reset();
    prepares = {};
    commits = {};
    own_commit.reset();
    prepared = committed = false;
  }
  /// Keeps a batch until the slot is stable, one a view at most. Whoever has sent a prepare must be able to show its
  /// batch for so long: a certificate that nobody knows of yet may rest on it, and a later view bring its digest back.
  void keep(BatchPtr batch) {
    if (!find_batch(batch->digest())) batches.push_back(std::move(batch));
  }
  /// Null unless the slot is decided and that batch is known.
  BatchPtr decided_batch() const { return decided ? find_batch(*decided) : nullptr; }

  /// The batch with this digest, if it is known from this view or one before.
  BatchPtr find_batch(const Digest& digest) const {
    for (const BatchPtr& known : batches)
      if (known->digest() == digest) return known;
    return nullptr;
  }
};

}  // namespace conclave
