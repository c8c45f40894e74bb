#include "protocols/consensus/mysticeti/block_server.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/estimate.hpp"
#include "core/hash.hpp"

namespace conclave {

namespace {

/// This number limits an answer where the bandwidth does not.
constexpr std::size_t kBlocksPerAnswerMax = 4096;
/// A whole answer takes about a round. At 75% load, a quarter of that is spare.
constexpr std::uint64_t kBackloggedAnswerDivisor = 4;
/// A replaying validator asks its peers in turn, and waits up to this many retry periods for each.
constexpr std::uint64_t kReplayPeriodsPerPeer = 8;

/// Returns false if the peer has not reached the stored rounds, so that it could accept none of their blocks.
bool add_newer_blocks(const MysticetiDag& dag, const MysticetiFetch& fetch,
                      std::vector<const MysticetiDag::Vertex*>& found) {
  if (fetch.reached < dag.discarded()) return false;
  const std::uint64_t floor = std::max(std::ranges::min(fetch.above), dag.discarded());
  for (std::uint64_t round = dag.highest(); round > floor; round--)
    for (const MysticetiDag::Vertex& vertex : dag.round(round))
      if (vertex.block && fetch.spans(round, vertex.block->author)) found.push_back(&vertex);
  return true;
}

/// Returns a hash that is equal for a fetch and its repetitions.
std::uint64_t subject_of(MysticetiFetch fetch) {
  fetch.asked_ns = 0;
  return hash64(fetch.encode().bytes, 0);
}

}  // namespace

MysticetiBlockServer::Remainder MysticetiBlockServer::answer(const View& view, const MysticetiDag& dag, AgentId peer,
                                                             const MysticetiFetch& fetch, std::uint64_t executed,
                                                             bool backlogged, Outbox& out) {
  const std::uint64_t request = subject_of(fetch);
  if (answers_.withholds(view, peer, request, pacing_)) return {};

  std::vector<const MysticetiDag::Vertex*> found;
  const bool ranges = fetch.above.size() == view.peers.count && fetch.below.size() == view.peers.count;
  bool kept = !ranges || add_newer_blocks(dag, fetch, found);
  for (const MysticetiRef& ref : fetch.blocks) {
    kept = kept && ref.round > dag.discarded();
    if (const auto* vertex = ref.author < view.peers.count ? dag.find(ref) : nullptr) found.push_back(vertex);
  }

  // In the order of acceptance, every block can be accepted after those before it, wherever the answer is cut off.
  std::ranges::sort(found, {}, &MysticetiDag::Vertex::arrival);
  found.erase(std::unique(found.begin(), found.end()), found.end());

  MysticetiBlocks answer;
  answer.asked_ns = fetch.asked_ns;
  std::vector<MysticetiHeader> headers;
  Remainder remainder{.discarded = !kept};
  ByteBudget budget(pacing_.answer_bytes() / (ranges && backlogged ? kBackloggedAnswerDivisor : 1));
  for (const MysticetiDag::Vertex* vertex : found) {
    const MysticetiBlock& block = *vertex->block;
    const bool whole = vertex->executed_in > executed;
    if (whole && block.header_only) {
      remainder.discarded = true;
      continue;
    }

    const std::uint64_t bytes = whole ? block.bytes() : MysticetiHeader::bytes_of(block);
    answer.more = answer.more || answer.blocks.size() + headers.size() == kBlocksPerAnswerMax || !budget.take(bytes);
    if (answer.more) {
      remainder.bytes += whole ? bytes : 0;
    } else if (whole) {
      answer.blocks.push_back(vertex->block);
    } else {
      headers.push_back(MysticetiHeader::of(block));
    }
  }

  // The peer will ask for the rest of the gap, so these rounds must not be discarded meanwhile.
  if (ranges && kept && answer.more) {
    const Duration turn = repeated(pacing_.period(), kReplayPeriodsPerPeer * view.peers.count);
    const auto* oldest = std::ranges::min(found, {}, [](const auto* vertex) { return vertex->block->round; });
    replays_[peer] = {std::min(fetch.reached, oldest->block->round - 1), view.now + turn};
  }

  RecordPtr message = share(std::move(answer));
  if (!headers.empty()) message = share(MysticetiHeaders{.headers = std::move(headers), .body = message});
  out.send(peer, message);
  answers_.note(view, peer, request, budget.taken(), pacing_);
  return remainder;
}

void MysticetiBlockServer::repeat(const View& view, AgentId peer, const MysticetiBlockPtr& block, Time sent_at,
                                  Outbox& out) {
  if (block->header_only) return;
  // The status of a peer can cross the block, and says nothing about it then.
  const Duration crossing = round_trip_ + repeated(pacing_.transmission(block->bytes()), view.peers.count - 1);
  if (pacing_.paced() && view.now >= sent_at && view.now - sent_at < crossing) return;
  if (pacing_.queued(view, peer, sent_at) || repetitions_.withholds(view, peer, block->round, pacing_)) return;

  out.send(peer, block);
  repetitions_.note(view, peer, block->round, block->bytes(), pacing_);
}

std::uint64_t MysticetiBlockServer::discardable(Time now, std::uint64_t wanted, std::uint64_t lag_max) {
  std::erase_if(replays_, [&](const auto& entry) {
    return entry.second.abandoned_at < now || entry.second.reached + lag_max < wanted;
  });
  for (const auto& [peer, replay] : replays_) wanted = std::min(wanted, replay.reached);
  return wanted;
}

}  // namespace conclave
