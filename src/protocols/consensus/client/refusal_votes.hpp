// Decides when the refusals of a request make an answer. One honest replica suffices, because all honest ones judge
// alike. The reasons must be equal, so that a Byzantine replica cannot choose the one that is reported.
//
// A replica signs its `consensus_refusal`. An answer takes f + 1 of them, or more than a third of the stake, and frees
// the session.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "protocols/consensus/client/reply_quorum.hpp"
#include "protocols/consensus/client/request_attempt.hpp"

namespace conclave {

class RefusalVotes {
 public:
  /// With `first`, the request has its first refusal, which does not suffice.
  enum class Tally : std::uint8_t { first, pending, accepted };

  explicit RefusalVotes(ReplyQuorum witnesses) : witnesses_(std::move(witnesses)) {}

  /// Counts an authentic refusal of an open request by the replica with this rank. Only its first one counts.
  Tally add(const RequestAttempt& attempt, std::uint32_t replica, std::string_view reason) {
    const auto [place, is_new] = sessions_.try_emplace(attempt.session);
    Refused& request = place->second;
    const bool is_first = is_new || request.number != attempt.number;
    if (is_first) request = {.number = attempt.number};

    if (witnesses_.add(request.votes, replica, Digest::of(reason)) == ReplyQuorum::Tally::accepted)
      return Tally::accepted;
    return is_first ? Tally::first : Tally::pending;
  }

 private:
  struct Refused {
    std::uint64_t number = 0;
    ReplyVotes votes{};
  };

  ReplyQuorum witnesses_;
  /// The latest request of each session that any replica has refused.
  std::map<std::uint32_t, Refused> sessions_;
};

}  // namespace conclave
