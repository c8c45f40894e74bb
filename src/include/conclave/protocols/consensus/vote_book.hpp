// One table of votes for all replicas.
//
// A replica keeps the votes for a proposal, because they prove that it is prepared. Each of n replicas would have a
// table of n votes, though a broadcast vote is one object for all who receive it. So the table is one as well: the
// *book* of the proposal, in which a vote is written down by the first replica that receives it. Each replica still
// knows only what it has heard: it remembers in bits of its own whose votes it has received, and asks the book for no
// others. A vote that the book does not have, for whatever reason, the replica keeps apart.
//
// With 10,000 replicas, separate tables would take 3.2 GB of pointers and two atomic updates of a reference count for
// each message, although there are only 20,000 votes. The price of sharing is that each entry is written with acquire
// and release ordering.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "core/absorber.hpp"
#include "core/digest.hpp"

namespace conclave {

/// The votes for one proposal in one phase, one of each replica at most. Replicas on several threads may share it.
template <class Vote>
class VoteBook {
 public:
  VoteBook(const Digest& digest, std::uint32_t replicas)
      : digest_(digest), tally_(new_tally()), entries_(std::make_unique<Entry[]>(replicas)) {}

  /// What the votes are for.
  const Digest& digest() const { return digest_; }
  /// Its number, see core/absorber.hpp.
  std::uint32_t tally() const { return tally_; }
  /// True if this very vote stands in the book now; false if another vote of its replica does, or nearly so. `share`
  /// gives the pointer to it, and is only asked the first time.
  template <class Share>
  bool keep(std::uint32_t rank, const Vote& vote, const Share& share) {
    Entry& entry = entries_[rank];
    State state = entry.state.load(std::memory_order_acquire);
    if (state == State::empty &&
        entry.state.compare_exchange_strong(state, State::writing, std::memory_order_acquire)) {
      entry.vote = share();
      entry.state.store(State::kept, std::memory_order_release);
      return true;
    }
    return state == State::kept && entry.vote.get() == &vote;
  }
  /// True if this very vote stands in the book.
  bool holds(std::uint32_t rank, const Vote& vote) const {
    const Entry& entry = entries_[rank];
    return entry.state.load(std::memory_order_acquire) == State::kept && entry.vote.get() == &vote;
  }
  /// Requires that keep() was true for this rank.
  const std::shared_ptr<const Vote>& at(std::uint32_t rank) const { return entries_[rank].vote; }

 private:
  enum class State : std::uint8_t { empty, writing, kept };
  struct Entry {
    std::atomic<State> state{State::empty};
    std::shared_ptr<const Vote> vote;
  };
  const Digest digest_;
  const std::uint32_t tally_;
  const std::unique_ptr<Entry[]> entries_;  ///< by rank
};

/// Tells who receives a vote in which book it belongs. Not part of the vote's value: a copy, which may be altered, has
/// none, and neither has what was read from bytes.
template <class Vote>
class BookMark {
 public:
  BookMark() = default;
  BookMark(const BookMark&) {}
  BookMark& operator=(const BookMark&) {
    book_.reset();
    return *this;
  }
  /// For the maker of the vote, before anyone else has it.
  void set(const std::shared_ptr<VoteBook<Vote>>& book) const { book_ = book; }
  std::shared_ptr<VoteBook<Vote>> book() const { return book_.lock(); }

 private:
  mutable std::weak_ptr<VoteBook<Vote>> book_;  // the book has the votes
};

/// The book of a proposal for one phase. Like a mark it is no part of its value.
template <class Vote>
class BookOf {
 public:
  BookOf() = default;
  BookOf(const BookOf&) {}
  BookOf& operator=(const BookOf&) {
    book_.reset();
    return *this;
  }
  /// For the maker of the proposal, before anyone else has it.
  void open(const Digest& digest, std::uint32_t replicas) const {
    book_ = std::make_shared<VoteBook<Vote>>(digest, replicas);
  }
  /// Null for a proposal without books.
  const std::shared_ptr<VoteBook<Vote>>& get() const { return book_; }

 private:
  mutable std::shared_ptr<VoteBook<Vote>> book_;
};

}  // namespace conclave
