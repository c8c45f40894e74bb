// The proposals that leaders have made for one slot, and the honest votes for each of them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/quorum.hpp"
#include "words/consensus/events.hpp"

namespace conclave {

class SlotAttempts {
 public:
  struct Attempt {
    std::uint64_t view;
    Digest digest;
    AgentId by;
    Time at;
    std::map<std::string, VoteSet> votes{};  ///< The voters in each phase. Only an undecided slot's first has any.
  };

  void propose(AgentId leader, Time at, const Proposed& proposed);
  /// Takes the vote of the replica with this rank, in a group of `replicas`.
  void vote(const Voted& voted, std::uint32_t rank, std::uint32_t replicas);
  /// Takes the slot's first decision.
  void decide(const Decided& decided);

  /// Returns the attempt that describes the slot, or null if there is none. For an undecided slot, it is the first.
  /// Otherwise it is the one with the decided value, preferably in the deciding view.
  const Attempt* shown() const;
  /// The view of the decision, or else that of the first attempt.
  std::optional<std::uint64_t> view() const;

 private:
  struct Decision {
    std::uint64_t view;
    Digest digest;
  };

  std::vector<Attempt> attempts_;
  std::optional<Decision> decision_;
};

}  // namespace conclave
