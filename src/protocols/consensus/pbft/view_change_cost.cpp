#include "protocols/consensus/pbft/view_change_cost.hpp"

#include <algorithm>

namespace conclave {

namespace {

/// The size of a signed proposal, prepare or commit.
constexpr std::uint64_t kStatementBytes = 120;

}  // namespace

PbftViewChangeCost PbftViewChangeCost::of(const PbftViewChange& change) {
  std::uint64_t signatures = 1 + (change.stable ? change.stable->proof.signatures.size() : 0);
  for (const PbftPreparedPtr& prepared : change.prepared) signatures += 1 + prepared->prepares.signatures.size();
  return {.change = {.bytes = change.bytes(), .signatures = signatures}, .slots = change.prepared.size()};
}

PbftViewChangeCost PbftViewChangeCost::of(const std::vector<PbftViewChangePtr>& changes) {
  const auto largest = std::max_element(
      changes.begin(), changes.end(), [](const auto& one, const auto& other) { return one->bytes() < other->bytes(); });
  return largest == changes.end() ? PbftViewChangeCost{} : of(**largest);
}

PbftViewChangeCost PbftViewChangeCost::predicted(std::uint64_t slots, std::uint64_t signatures,
                                                 std::uint32_t replicas) {
  const std::uint64_t certificate_bytes = kStatementBytes + replicas / 8 + signatures * sizeof(Signature);
  return {.change = {.bytes = kStatementBytes + slots * certificate_bytes, .signatures = 1 + slots * (1 + signatures)},
          .slots = slots};
}

Duration PbftViewChangeCost::exchange(const PathEstimate& peers) const {
  return peers.all_to_all(change);
}

Duration PbftViewChangeCost::new_view(const PathEstimate& peers, std::uint32_t quorum, bool shortened) const {
  const MessageEstimate each = shortened ? MessageEstimate{.bytes = sizeof(PbftViewChangeName)} : change;
  const Duration sending = peers.broadcast(
      {.bytes = quorum * each.bytes + slots * kStatementBytes, .signatures = 1 + quorum * each.signatures + slots});
  return shortened ? sending + peers.round_trip({}, change) : sending;
}

Duration PbftViewChangeCost::repeated_votes(const PathEstimate& peers) const {
  const MessageEstimate votes{.bytes = slots * (kStatementBytes + peers.header_bytes), .signatures = slots};
  return slots == 0 ? Duration::zero() : repeated(peers.all_to_all(votes) + repeated(peers.senders.sign, slots), 2);
}

}  // namespace conclave
