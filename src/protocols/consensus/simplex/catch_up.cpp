// Catching up. A replica needs only certificates to vote, but it needs the blocks to execute. It fetches a missing
// finalized block and its ancestors from one peer at a time, the highest first, so that each digest authenticates the
// next block. A peer that has discarded them refers it to a snapshot (state_transfer.hpp).

#include <algorithm>
#include <optional>
#include <utility>

#include "protocols/consensus/simplex/replica.hpp"

namespace conclave {

namespace {

constexpr std::size_t kBlocksPerFetch = 64;

}  // namespace

/// Starts or stops the search for a missing block. Votes can overtake a large block, but by less than a quarter of
/// `timeout`, so the replica first waits that long.
void Simplex::keep_fetching(const View& view, bool at_once, Outbox& out) {
  const bool wanted = chain_.missing() && replicas_.count > 1;
  if (wanted == block_fetch_.running()) return;
  if (!wanted) {
    block_fetch_.stop();
    return out.cancel_timer({kFetchTimer});
  }

  block_fetch_.start();
  if (at_once) {
    on_fetch_timer(view, out);
  } else {
    out.set_timer({kFetchTimer}, options_.timeout / 4);
  }
}

void Simplex::on_fetch_timer(const View& view, Outbox& out) {
  block_fetch_.forget_refusals();
  fetch(view, next_peer(view), out);
}

void Simplex::fetch(const View& view, AgentId from, Outbox& out) {
  const std::optional<SimplexBlockName>& missing = chain_.missing();
  if (!missing || from == view.self) return;
  block_fetch_.note_request(from);
  out.send(from, share(SimplexFetch{.block = *missing, .above = chain_.height_below_missing()}));
  pacing_.set_timer({kFetchTimer}, std::max(pacing_.period() / 2, round_trip_) + round_trip_, out);
}

void Simplex::on_fetch(const View& view, AgentId from, const SimplexFetch& fetch, Outbox& out) const {
  SimplexBlocks answer;
  if (chain_.has_discarded(fetch.above)) {
    transfer_.refer(from, out);
  } else if (!pacing_.congested_to(view, from)) {
    transfer_.refer_if_faster(from, fetch.above, out);
    ByteBudget budget(pacing_.answer_bytes() / 2);
    for (SimplexBlockPtr block = chain_.find(fetch.block); block; block = chain_.find(block->parent())) {
      if (block->height <= fetch.above || answer.blocks.size() == kBlocksPerFetch) break;
      if (!budget.take(block->batch->bytes())) break;
      answer.blocks.push_back(block);
    }
  }
  out.send(from, share(std::move(answer)));
}

void Simplex::on_blocks(const View& view, AgentId from, const SimplexBlocks& answer, Outbox& out) {
  std::optional<SimplexBlockName> next = chain_.missing();
  if (!next || answer.blocks.size() > kBlocksPerFetch) return;

  bool helped = false;
  for (const SimplexBlockPtr& block : answer.blocks) {
    if (!block || !block->well_formed() || block->name() != *next) continue;
    if (chain_.add(block)) {
      Disk(view, out).write(block);
      helped = true;
    }
    next = block->parent();
  }

  if (helped) {
    block_fetch_.forget_refusals();
    execute(view, out);
    fetch(view, from, out);
  } else if (block_fetch_.note_refusal(from)) {
    fetch(view, next_peer(view), out);
  }
}

void Simplex::install(const View& view, const StateSnapshot& snapshot, Outbox& out) {
  service_.restore(*snapshot.state);
  chain_.reset({snapshot.view, snapshot.height, snapshot.decision});
  enter(snapshot.view + 1, out);
  close_views(chain_.root());
  if (view.disk) compact_log(view, true, out);
  execute(view, out);
  block_fetch_.forget_refusals();
  fetch(view, next_peer(view), out);
}

}  // namespace conclave
