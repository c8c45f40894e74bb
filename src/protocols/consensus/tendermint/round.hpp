// What a replica of Tendermint has heard of one round: proposals, votes by phase and value, and who lies.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/quorum.hpp"
#include "protocols/consensus/tendermint/detail/vote_places.hpp"
#include "protocols/consensus/tendermint/messages.hpp"

namespace conclave {

/// The votes of one phase of a round by value. A voter that signs two votes counts for both values, as in the paper:
/// were only its first vote counted, a liar could let one replica see a polka that no other can ever see. Its second
/// vote counts only for a value that somebody else has voted for, so that it cannot fill the memory.
class TendermintTally {
 public:
  struct Ballot {
    std::optional<Digest> value;  ///< none: nil
    VoteSet voters;
    std::uint64_t weight = 0;  ///< of the voters
  };

  /// True if this voter has voted for something.
  bool contains(std::uint32_t rank) const { return voters_.contains(rank); }
  void add(std::uint32_t rank, std::uint32_t n, const TendermintVotePtr& vote, std::uint64_t weight = 1) {
    Ballot* ballot = find(vote->value);
    if (!ballot && contains(rank)) return;
    if (!ballot) ballot = &ballots_.emplace_back(Ballot{vote->value, {}});
    if (voters_.add(rank, n)) weight_ += weight;
    if (!ballot->voters.add(rank, n)) return;
    ballot->weight += weight;
    keep(rank, n, vote);
  }
  /// True if nobody has voted for anything but this, and the votes for it are in this book.
  bool unanimous(const VoteBook<TendermintVote>& book) const {
    return book_.get() == &book && ballots_.size() == 1 && ballots_.front().value == book.digest();
  }
  /// The votes for the book's value, if they stand in this book; else nullptr.
  Ballot* ballot_of(const VoteBook<TendermintVote>& book) {
    return book_.get() == &book ? find(book.digest()) : nullptr;
  }
  /// Returns the ballot for nil if its book has this number (core/absorber.hpp), and otherwise nullptr.
  Ballot* nil_ballot(std::uint32_t tally) {
    return nil_book_ && nil_book_->tally() == tally ? find(std::nullopt) : nullptr;
  }
  /// Keeps the book of the replica's own vote for nil alive until that vote is added.
  void hold_nil_book(const std::shared_ptr<VoteBook<TendermintVote>>& book) {
    if (!nil_book_) nil_book_ = book;
  }
  /// The same as add() for a vote that a book has. Requires the ballot_of() that book, or the nil_ballot().
  void count(Ballot& ballot, std::uint32_t rank, std::uint32_t n, std::uint64_t weight) {
    if (voters_.add(rank, n)) weight_ += weight;
    if (!ballot.voters.add(rank, n)) return;
    ballot.weight += weight;
    votes_.add(place_of(ballot.value ? kInBook : kInNilBook, rank), n);
  }
  /// The same if unanimous().
  void count(std::uint32_t rank, std::uint32_t n, std::uint64_t weight = 1) {
    count(ballots_.front(), rank, n, weight);
  }
  /// The weight of all voters.
  std::uint64_t weight() const { return weight_; }
  /// The weight of the voters for this value.
  std::uint64_t weight(const std::optional<Digest>& value) const {
    for (const Ballot& ballot : ballots_)
      if (ballot.value == value) return ballot.weight;
    return 0;
  }
  /// How many have voted for whatever.
  std::uint32_t count() const { return voters_.count(); }
  /// The number of votes, a voter's second one included.
  std::size_t vote_count() const { return votes_.size(); }
  /// How many have voted for this.
  std::uint32_t count(const std::optional<Digest>& value) const {
    for (const Ballot& ballot : ballots_)
      if (ballot.value == value) return ballot.voters.count();
    return 0;
  }
  /// What so much weight has voted for, or nullptr. With a quorum there is one at most.
  const Ballot* with(std::uint64_t weight) const {
    for (const Ballot& ballot : ballots_)
      if (ballot.weight >= weight) return &ballot;
    return nullptr;
  }
  /// True if this voter has voted for another value.
  bool voted_otherwise(std::uint32_t rank, const std::optional<Digest>& value) const {
    return std::any_of(ballots_.begin(), ballots_.end(),
                       [&](const Ballot& ballot) { return ballot.voters.contains(rank) && ballot.value != value; });
  }
  /// The voter's vote if it is for something else, or nullptr.
  TendermintVotePtr conflicting(const TendermintVote& vote) const {
    TendermintVotePtr found;
    each_vote([&](const TendermintVotePtr& first) {
      if (first->signature.signer == vote.signature.signer && first->value != vote.value) found = first;
      return !found;
    });
    return found;
  }
  /// In the order in which they have come.
  std::vector<TendermintVotePtr> votes() const {
    std::vector<TendermintVotePtr> votes;
    votes.reserve(votes_.size());
    each_vote([&](const TendermintVotePtr& vote) {
      votes.push_back(vote);
      return true;
    });
    return votes;
  }
  /// Calls visit(vote) in the same order until it returns false.
  template <class Visit>
  void each_vote(const Visit& visit) const {
    votes_.each([&](std::uint32_t place) { return visit(at(place)); });
  }
  const std::vector<Ballot>& ballots() const { return ballots_; }
  /// Where all votes are written down, if they are all for one value; null if not.
  std::shared_ptr<VoteBook<TendermintVote>> only_book() const {
    return ballots_.size() == 1 && apart_.empty() ? book_ : nullptr;
  }

 private:
  enum Store : std::uint32_t { kInBook, kInNilBook, kApart, kStores };

  static std::uint32_t place_of(Store store, std::size_t position) {
    return static_cast<std::uint32_t>(position) * kStores + store;
  }
  const TendermintVotePtr& at(std::uint32_t place) const {
    if (place % kStores == kApart) return apart_[place / kStores];
    return (place % kStores == kInNilBook ? nil_book_ : book_)->at(place / kStores);
  }
  void keep(std::uint32_t rank, std::uint32_t n, const TendermintVotePtr& vote) {
    std::shared_ptr<VoteBook<TendermintVote>>& book = vote->value ? book_ : nil_book_;
    if (!book) book = vote->mark.book();

    if (book && vote->value.value_or(Digest{}) == book->digest() && book->keep(rank, *vote, [&vote] { return vote; })) {
      votes_.add(place_of(vote->value ? kInBook : kInNilBook, rank), n);
    } else {
      votes_.add(place_of(kApart, apart_.size()), n);
      apart_.push_back(vote);
    }
  }
  Ballot* find(const std::optional<Digest>& value) {
    for (Ballot& known : ballots_)
      if (known.value == value) return &known;
    return nullptr;
  }

  VoteSet voters_;
  std::uint64_t weight_ = 0;
  std::vector<Ballot> ballots_;
  /// The votes in the order of arrival. A place names a rank in `book_` or `nil_book_`, or an index in `apart_`.
  TendermintVotePlaces votes_;
  std::shared_ptr<VoteBook<TendermintVote>> book_;  ///< the book of the first vote for a value that had one
  std::shared_ptr<VoteBook<TendermintVote>> nil_book_;
  std::vector<TendermintVotePtr> apart_;
};

struct TendermintRound {
  struct Proposed {
    Digest digest;
    std::string fault;  ///< why the value is not acceptable; empty if it is
    TendermintProposalPtr proposal;
    /// The paper's valid(v).
    bool valid() const { return fault.empty(); }
    /// Where the votes for it are written down; null if nowhere.
    const std::shared_ptr<VoteBook<TendermintVote>>& book(TendermintPhase phase) const {
      return (phase == TendermintPhase::prevote ? proposal->prevotes : proposal->precommits).get();
    }
    /// The number under which they go, see core/absorber.hpp; 0 if they have none.
    std::uint32_t tally(TendermintPhase phase) const { return book(phase) ? book(phase)->tally() : 0; }
  };

  std::vector<Proposed> proposals;  ///< more than one means that the proposer lies
  TendermintTally prevotes, precommits;
  VoteSet heard;                  ///< whose messages of this round have arrived
  bool polka_handled = false;     ///< line 36: for the first time
  bool prevote_waited = false;    ///< line 34: for the first time
  bool precommit_waited = false;  ///< line 47: for the first time
  std::uint64_t heard_weight = 0;

  void hear(std::uint32_t rank, std::uint32_t n, std::uint64_t weight) {
    if (heard.add(rank, n)) heard_weight += weight;
  }
  TendermintTally& tally(TendermintPhase phase) { return phase == TendermintPhase::prevote ? prevotes : precommits; }
  const TendermintTally& tally(TendermintPhase phase) const {
    return phase == TendermintPhase::prevote ? prevotes : precommits;
  }
  const Proposed* find(const Digest& digest) const {
    const auto found =
        std::find_if(proposals.begin(), proposals.end(), [&](const Proposed& known) { return known.digest == digest; });
    return found == proposals.end() ? nullptr : &*found;
  }
};

/// A height that is over. Few ever ask for its proof, so it is made when somebody does.
struct TendermintPast {
  std::uint32_t round = 0;
  TendermintValuePtr value;
  VoteSet voters;  ///< a quorum, whose precommits stand in this book
  std::shared_ptr<VoteBook<TendermintVote>> precommits;
  TendermintDecisionPtr decision;  ///< null until it is asked for
};

/// The rounds of one height.
using TendermintRounds = std::map<std::uint32_t, TendermintRound>;

}  // namespace conclave
