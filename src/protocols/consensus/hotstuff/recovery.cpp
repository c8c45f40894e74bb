// What a replica lacks: requests that a short proposal names, blocks that a certificate names, and the
// state if its peers have discarded those blocks (state_transfer.hpp).

#include <algorithm>
#include <utility>

#include "protocols/consensus/hotstuff/replica.hpp"

namespace conclave {

namespace {

/// Blocks in one answer to a replica that has fallen behind.
constexpr std::size_t kBlocksPerAnswer = 64;
/// Proposals that are kept while their ancestors are being fetched.
constexpr std::size_t kOrphansMax = 128;

/// True if an answer with this many bytes takes no more blocks.
bool fills_answer(std::uint64_t bytes, const RetransmitPacing& pacing) {
  return bytes > pacing.answer_bytes() / 2;
}

bool is_large_answer(const HotStuffBlocks& answer, const RetransmitPacing& pacing) {
  std::uint64_t bytes = 0;
  for (const HotStuffBlockPtr& block : answer.blocks)
    if (block && block->well_formed()) bytes += block->batch->bytes();
  return !pacing.small(bytes) && !pacing.fits_packet(bytes);
}

}  // namespace

// A short proposal waits for requests that are on their way from the clients, but not for ever: then it is fetched.

void HotStuff::on_short_proposal(const View& view, AgentId from,
                                 const std::shared_ptr<const HotStuffShortProposal>& proposal, Outbox& out) {
  if (!proposal->justify || proposal->view < pacemaker_.view() || from != leader(view, proposal->view)) return;
  if (proposal->requests.size() > batch_max_ || !learn(view, proposal->justify, from, out)) return;
  enter_after(view, from, proposal->after, out);
  awaited_.emplace(from, proposal, service_);
  if (awaited_->complete()) return complete_awaited(view, out);
  out.set_timer({kAwaitTimer}, pacemaker_.patience() / 4);
}

void HotStuff::complete_awaited(const View& view, Outbox& out) {
  const HotStuffAwaited awaited = *std::exchange(awaited_, std::nullopt);
  out.cancel_timer({kAwaitTimer});
  if (const HotStuffBlockPtr block = awaited.block(service_))
    on_proposal(view, awaited.from(), {.block = block, .after = awaited.proposal().after}, out);
}

// Fetch: who misses a certified block asks for it and its ancestors, one peer after the other.

void HotStuff::fetch(const View& view, const BlockName& wanted, AgentId from, Outbox& out) {
  if (fetch_) return;
  const std::uint64_t held = height_of_large_blocks();
  // TCP is probably still delivering a large block that is missing.
  const bool waits = held > 0 && view.has_connections();
  fetch_ = Fetch{.wanted = wanted, .asked = from, .asked_count = waits ? 0U : 1U};
  if (held < wanted.height) fetch_->received = held;
  waits ? out.set_timer({kFetchTimer}, pacing_.period() / 4) : ask(out);
}

/// The height of its latest vote, if the uncommitted blocks up to there are too large to be sent again; otherwise 0.
/// Should they be on another branch, the answer does not help, and the next peer is asked for all blocks.
std::uint64_t HotStuff::height_of_large_blocks() const {
  const auto& vote = own_votes_.latest();
  if (!vote || !tree_.find(vote->block)) return 0;
  std::uint64_t bytes = 0;
  for (const HotStuffBlockPtr& block : tree_.path(vote->block)) bytes += block->batch->bytes();
  return pacing_.small(bytes) || pacing_.fits_packet(bytes) ? 0 : vote->block.height;
}

void HotStuff::ask(Outbox& out) {
  const std::uint64_t above = std::max(tree_.root().height, fetch_->received);
  out.send(fetch_->asked, share(HotStuffFetch{.block = fetch_->wanted, .above = above}));
  pacing_.set_timer({kFetchTimer}, pacing_.period(), out);
}

void HotStuff::ask_next(const View& view, Outbox& out) {
  if (!fetch_) return;
  if (fetch_->asked_count == 0) {
    fetch_->asked_count = 1;
    return ask(out);
  }
  if (fetch_->asked_count++ == n_) {  // everyone was asked: the next certificate will ask again
    out.emit(PhaseTimedOut{.phase = "fetch", .view = pacemaker_.view(), .sequence = fetch_->wanted.height});
    fetch_.reset();
    return out.cancel_timer({kFetchTimer});
  }
  do fetch_->asked = view.peers[(view.peers.rank(fetch_->asked) + 1) % n_];
  while (fetch_->asked == view.self);
  fetch_->received = 0;
  ask(out);
}

/// Somebody else lacks a block.
void HotStuff::on_fetch(const View& view, AgentId from, const HotStuffFetch& fetch, Outbox& out) const {
  tree_.has_discarded(fetch.above) ? transfer_.refer(from, out) : transfer_.refer_if_faster(from, fetch.above, out);
  HotStuffBlocks answer;
  // An empty answer makes the requester ask the next peer at once.
  if (!pacing_.congested_to(view, from)) answer.blocks = tree_.serve(fetch.block, fetch.above, kBlocksPerAnswer);
  std::size_t fitting = 0;
  for (std::uint64_t bytes = 0; fitting < answer.blocks.size() && !fills_answer(bytes, pacing_); fitting++)
    bytes += answer.blocks[fitting]->batch->bytes();
  answer.blocks.resize(fitting);
  out.send(from, share(std::move(answer)));
}

void HotStuff::on_blocks(const View& view, AgentId from, const HotStuffBlocks& answer, Outbox& out) {
  if (!fetch_ || answer.blocks.size() > kBlocksPerAnswer) return;
  // On slow connections every large answer can outlast the timer, so discarding late ones would prevent all progress.
  const bool late = from != fetch_->asked;
  if (late && !is_large_answer(answer, pacing_)) return;
  bool helped = false;
  std::uint64_t bytes = 0;
  for (const HotStuffBlockPtr& block : answer.blocks) {
    if (!block || !block->well_formed()) break;
    const BlockName name = block->name();
    bytes += block->batch->bytes();
    if (block->height <= tree_.root().height || tree_.find(name)) continue;
    if (!accusations_.verify(view, from, block, leader(view, block->view), out) ||
        !learn(view, block->justify, from, out))
      break;
    if (!tree_.find(block->justify->block)) break;
    add_block(view, name, block, out);
    helped = true;
  }
  const BlockName wanted = fetch_->wanted;
  if (!tree_.find(wanted) && wanted.height > tree_.root().height) {
    // A few blocks may commit nothing. Asking above the root again would then bring the same ones.
    const HotStuffBlockPtr last = fills_answer(bytes, pacing_) ? answer.blocks.back() : nullptr;
    if (last && last->well_formed() && last->height > fetch_->received && last->height < wanted.height &&
        tree_.find(last->name())) {
      fetch_->received = last->height;
      helped = true;
    }
    if (!late) return helped ? ask(out) : ask_next(view, out);
    // The timer keeps running, so a Byzantine sender cannot keep this replica from asking others.
    const std::uint64_t above = std::max(tree_.root().height, fetch_->received);
    if (helped) out.send(from, share(HotStuffFetch{.block = wanted, .above = above}));
    return;
  }
  end_fetch(view, from, out);
}

/// A certificate has overtaken this proposal. If it is large, keeping it saves an answer.
void HotStuff::on_late_proposal(const View& view, AgentId from, const HotStuffBlockPtr& block, Outbox& out) {
  if (!fetch_ || block->view > pacemaker_.view() || block->height <= tree_.root().height) return;
  const std::uint64_t bytes = block->batch->bytes();
  if (fetch_->asked_count > 0 && (pacing_.small(bytes) || pacing_.fits_packet(bytes))) return;
  if (!tree_.find(block->justify->block)) return;
  add_block(view, block->name(), block, out);
  if (tree_.find(fetch_->wanted)) return end_fetch(view, from, out);
  if (block->height < fetch_->wanted.height) fetch_->received = std::max(fetch_->received, block->height);
}

void HotStuff::end_fetch(const View& view, AgentId from, Outbox& out) {
  fetch_.reset();
  out.cancel_timer({kFetchTimer});
  const HotStuffBlockPtr orphan = adopt_orphans(view, from, out);
  update(view, *high_, from, out);
  // The certificate in a proposal binds who votes for it, also where its block has only come now.
  const auto vote_for = [&](const HotStuffBlockPtr& block) {
    update(view, *block->justify, from, out);
    accept(view, block->name(), block, out);
  };
  if (const HotStuffBlockPtr fetched = awaited_ ? tree_.find(awaited_->proposal().name()) : nullptr) {
    awaited_.reset();
    if (fetched->view == pacemaker_.view()) vote_for(fetched);
  }
  if (orphan && tree_.find(orphan->justify->block)) vote_for(orphan);
}

// A fetch takes as long as a view. A replica that kept only the latest proposal would always lack its parent, and would
// never vote again under load.

void HotStuff::keep_orphan(const HotStuffBlockPtr& block) {
  if (!orphans_.empty() && orphans_.back()->view == block->view) return;
  if (orphans_.size() == kOrphansMax) orphans_.erase(orphans_.begin());
  orphans_.push_back(block);
}

/// Adds the proposals of past views to the tree, as if they had been fetched. Returns that of this view, or nullptr.
HotStuffBlockPtr HotStuff::adopt_orphans(const View& view, AgentId from, Outbox& out) {
  HotStuffBlockPtr current;
  for (const HotStuffBlockPtr& block : std::exchange(orphans_, {})) {
    if (!tree_.find(block->justify->block)) {
      if (block->height > tree_.root().height + 1) orphans_.push_back(block);
    } else if (block->view == pacemaker_.view()) {
      current = block;
    } else {
      update(view, *block->justify, from, out);
      add_block(view, block->name(), block, out);
    }
  }
  return current;
}

/// Continues from a committed block above the root. Votes stay as they are, and the lock can only rise.
void HotStuff::install(const View& view, const StateSnapshot& snapshot, AgentId from, Outbox& out) {
  service_.restore(*snapshot.state);
  tree_.reset({snapshot.height, snapshot.decision}, snapshot.view);
  lock_.raise(tree_.root(), snapshot.view);
  pacemaker_.progressed();
  enter(view, snapshot.view + 1, nullptr, out);
  awaited_.reset();
  fetch_.reset();
  out.cancel_timer({kFetchTimer});
  if (view.disk) compact_log(view, true, out);
  update(view, *high_, from, out);
}

}  // namespace conclave
