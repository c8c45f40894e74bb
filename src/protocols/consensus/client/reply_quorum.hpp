// Decides when the replies to a request make a result.
#pragma once

#include <cstdint>
#include <map>
#include <memory>

#include "core/digest.hpp"
#include "core/member_plan.hpp"
#include "core/stake.hpp"

namespace conclave {

/// The replies to one request.
struct ReplyVotes {
  WeightedVotes replied;
  std::map<Digest, WeightedVotes> by_result;
};

class ReplyQuorum {
 public:
  enum class Tally : std::uint8_t {
    pending,
    accepted,
    /// The remaining replicas cannot give any result enough weight.
    split
  };
  struct Rules {
    std::uint32_t f = 0;
    /// A result needs a quorum, and not only one honest witness.
    bool needs_quorum = false;
    /// The replicas can only crash, so one reply suffices whatever the configuration is.
    bool trusts_replicas = false;
  };

  /// `plan` is null unless the members change. A result then needs its share of any planned configuration.
  ReplyQuorum(const Stake& stake, std::shared_ptr<const MemberPlan> plan, Rules rules);

  /// Counts an authentic reply of the replica with this rank. Only its first reply counts.
  Tally add(ReplyVotes& votes, std::uint32_t replica, const Digest& result) const;

 private:
  bool suffice(const WeightedVotes& replies) const;

  Stake stake_;
  std::shared_ptr<const MemberPlan> plan_;
  Rules rules_;
  /// The weight of the equal replies that a result needs if there is no plan.
  std::uint64_t witnesses_;
};

}  // namespace conclave
