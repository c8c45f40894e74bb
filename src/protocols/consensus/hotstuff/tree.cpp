#include "protocols/consensus/hotstuff/tree.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

HotStuffTree::HotStuffTree(std::size_t history) : history_max_(history) {
  static const HotStuffBlockPtr genesis = share(HotStuffBlock{.justify = genesis_certificate()});
  blocks_.push_back(genesis);
}

const HotStuffBlockPtr& HotStuffTree::find(const BlockName& name) const {
  static const HotStuffBlockPtr none;
  if (name.height <= root_.height) return name == root_ ? blocks_.front() : none;
  // A block has an ancestor at every height down to the root's, so it stands no earlier than its height tells.
  for (std::size_t i = name.height - root_.height; i < blocks_.size() && blocks_[i]->height <= name.height; i++)
    if (blocks_[i]->name() == name) return blocks_[i];
  return none;
}

void HotStuffTree::insert(const BlockName& name, HotStuffBlockPtr block, const BlockName& high) {
  auto place = blocks_.end();
  while (std::prev(place) != blocks_.begin() && name < (*std::prev(place))->name()) --place;
  if (std::prev(place) != blocks_.begin() && (*std::prev(place))->name() == name) return;
  blocks_.insert(place, std::move(block));
  forget_strays(high);
}

bool HotStuffTree::extends(BlockName name, const BlockName& ancestor) const {
  while (name.height > ancestor.height) {
    const HotStuffBlockPtr& block = find(name);
    if (!block) return false;
    name = block->justify->block;
  }
  return name == ancestor;
}

std::vector<HotStuffBlockPtr> HotStuffTree::path(const BlockName& name) const {
  std::vector<HotStuffBlockPtr> blocks;
  BlockName at = name;
  while (at.height > root_.height) {
    const HotStuffBlockPtr& block = find(at);
    if (!block) return {};
    blocks.push_back(block);
    at = block->justify->block;
  }
  std::reverse(blocks.begin(), blocks.end());
  return blocks;
}

std::vector<HotStuffBlockPtr> HotStuffTree::commit(const BlockName& name) {
  std::vector<HotStuffBlockPtr> committed = path(name);
  if (committed.empty()) return committed;
  CONCLAVE_ASSERT(committed.front()->justify->block == root_);  // a commit extends the committed branch
  for (const HotStuffBlockPtr& block : committed) history_.push_back(block);
  while (history_.size() > history_max_ + 1) history_.pop_front();
  root_ = name;
  keep_descendants(committed.back());
  return committed;
}

std::vector<HotStuffBlockPtr> HotStuffTree::serve(const BlockName& name, std::uint64_t above, std::size_t most) const {
  std::vector<HotStuffBlockPtr> blocks;
  if (has_discarded(above) || (!find(name) && !remembers(name))) return blocks;
  for (const HotStuffBlockPtr& block : history_)
    if (block->height > above && block->height <= name.height && blocks.size() < most) blocks.push_back(block);
  for (const HotStuffBlockPtr& block : path(name))
    if (block->height > above && blocks.size() < most) blocks.push_back(block);
  return blocks;
}

bool HotStuffTree::has_discarded(std::uint64_t above) const {
  return above < (history_.empty() ? root_.height : history_.front()->height - 1);
}

void HotStuffTree::reset(const BlockName& root, std::uint64_t view) {
  root_ = root;
  // Like the genesis block it has no content, and it is never sent.
  blocks_ = {share(HotStuffBlock{.view = view, .height = root.height, .justify = genesis_certificate()})};
  history_.clear();
}

bool HotStuffTree::remembers(const BlockName& name) const {
  for (const HotStuffBlockPtr& block : history_)
    if (block->height == name.height) return block->name() == name;
  return false;
}

void HotStuffTree::keep_descendants(const HotStuffBlockPtr& root) {
  std::vector<HotStuffBlockPtr> all = std::exchange(blocks_, {root});
  for (HotStuffBlockPtr& block : all)
    if (block->height > root_.height && find(block->justify->block)) blocks_.push_back(std::move(block));
}

void HotStuffTree::forget_strays(const BlockName& high) {
  if (blocks_.size() <= kStrayBlocksMax + 1) return;
  const std::vector<HotStuffBlockPtr> branch = path(high);
  if (blocks_.size() <= kStrayBlocksMax + 1 + branch.size()) return;
  auto lowest = blocks_.end();
  for (auto block = std::next(blocks_.begin()); block != blocks_.end(); ++block) {
    const std::size_t rank = (*block)->height - root_.height - 1;
    if (rank < branch.size() && branch[rank] == *block) continue;
    if (lowest == blocks_.end() || (*block)->view < (*lowest)->view) lowest = block;
  }
  blocks_.erase(lowest);
  keep_descendants(HotStuffBlockPtr(blocks_.front()));
}

}  // namespace conclave
