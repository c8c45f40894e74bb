// The books (vote_book.hpp) of Tendermint's votes for nil. A vote for a value finds its book in the proposal, but a
// round that fails may have none. So the replicas of a group get these books from one table, which they share through
// their options. The table saves memory and allows vote batching. No result depends on it, so replicas to which
// `per_agent` gives other options can have a table of their own.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <tuple>

#include "core/ids.hpp"
#include "protocols/consensus/tendermint/messages.hpp"

namespace conclave {

/// Replicas on several threads may share it. A book lives only as long as a replica holds it.
class TendermintNilBooks {
 public:
  using Book = VoteBook<TendermintVote>;

  /// Returns the book for the height, round and phase of this vote, and opens it if no replica holds one.
  std::shared_ptr<Book> book_for(const TendermintVote& vote, AgentRange replicas) {
    const Key key{replicas.first, replicas.count, vote.height, vote.round, vote.phase};
    const std::scoped_lock lock(mutex_);
    if (std::shared_ptr<Book> known = books_[key].lock()) return known;

    std::erase_if(books_, [](const auto& each) { return each.second.expired(); });
    auto opened = std::make_shared<Book>(Digest{}, replicas.count);
    books_[key] = opened;
    return opened;
  }

 private:
  using Key = std::tuple<AgentId, std::uint32_t, std::uint64_t, std::uint32_t, TendermintPhase>;

  std::mutex mutex_;
  std::map<Key, std::weak_ptr<Book>> books_;
};

}  // namespace conclave
