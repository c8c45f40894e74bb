#include "protocols/consensus/mysticeti/block.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "core/hash.hpp"

namespace conclave {

namespace {

/// No honest validator gets this far, and slot numbers below it do not overflow.
constexpr std::uint64_t kMysticetiRoundMax = std::uint64_t{1} << 40;

std::pair<std::uint64_t, std::uint32_t> round_and_author(const MysticetiRef& ref) {
  return {ref.round, ref.author};
}

const bool mysticeti_laws = Law::add<MysticetiBlock>();

}  // namespace

std::uint64_t mysticeti_ref_hash(const MysticetiRef& ref) {
  const auto words = std::bit_cast<std::array<std::uint64_t, 4>>(ref.digest.bytes);
  return chain({ref.author, 0}, words[0], words[1], words[2], words[3]).low | 1U;
}

MysticetiRef MysticetiBlock::ref() const {
  const auto hash = [this] {
    Encoding content;
    type->encode_unsigned(*this, content);
    return Digest::of(content.bytes);
  };
  return {round, author, digest_memo.get(hash)};
}

bool MysticetiBlock::well_formed(const Stake& stake) const {
  return well_formed_memo.get([&] {
    if (round == 0 || round > kMysticetiRoundMax || !std::ranges::is_sorted(parents, {}, round_and_author))
      return false;
    if (std::ranges::any_of(requests, [](const ClientRequestPtr& request) { return !request; })) return false;

    WeightedVotes previous;
    for (const MysticetiRef& parent : parents) {
      if (parent.round == 0 || parent.round >= round || parent.author >= stake.members()) return false;
      if (parent.round + 1 == round) previous.add(parent.author, stake);
    }
    return round == 1 || previous.weight() >= stake.quorum();
  });
}

std::shared_ptr<const MysticetiParentIndex> MysticetiBlock::parent_index() const {
  return parent_index_memo.get([this] {
    MysticetiParentIndex index;
    index.authors.reserve(parents.size());
    index.hashes.reserve(parents.size());
    for (const MysticetiRef& parent : parents) {
      index.authors.push_back(parent.author);
      index.hashes.push_back(mysticeti_ref_hash(parent));
    }

    for (std::size_t begin = 0; begin < parents.size(); begin = index.rounds.back().end) {
      const std::span<const MysticetiRef> of_round = parents_in(parents[begin].round);
      index.rounds.push_back({parents[begin].round, begin, begin + of_round.size()});
      for (const MysticetiRef& parent : of_round)
        index.rounds.back().authors.add(parent.author, of_round.back().author + 1);
    }
    return std::make_shared<const MysticetiParentIndex>(std::move(index));
  });
}

std::span<const MysticetiRef> MysticetiBlock::parents_in(std::uint64_t of_round) const {
  const auto first = std::partition_point(parents.begin(), parents.end(),
                                          [&](const MysticetiRef& parent) { return parent.round < of_round; });
  return {first, std::partition_point(first, parents.end(),
                                      [&](const MysticetiRef& parent) { return parent.round == of_round; })};
}

std::span<const MysticetiRef> MysticetiBlock::previous_parents_by(std::uint32_t of_author) const {
  const auto index = parent_index();
  const auto [first, last] = index->range_of(index->rounds.back(), of_author);
  return std::span(parents).subspan(first, last - first);
}

std::uint64_t MysticetiBlock::bytes() const {
  std::uint64_t total = kMysticetiBlockOverheadBytes + parents.size() * kMysticetiRefBytes;
  for (const ClientRequestPtr& request : requests) total += request->bytes();
  return total;
}

/// True for a malformed block, or one with a request that its client has not signed.
bool MysticetiBlock::forbidden(AgentId signer, Court& court) const {
  const Group& group = court.roster().group_of(signer);
  if (author != group.agents.rank(signer) || !well_formed(Stake(group))) return true;
  return std::ranges::any_of(requests, [&](const ClientRequestPtr& request) {
    if (request->client == signer) return false;
    return !may_carry(request->client, group.agents) || !court.crypto().verify(*request, request->client);
  });
}

}  // namespace conclave
