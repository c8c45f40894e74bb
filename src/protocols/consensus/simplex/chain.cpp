#include "protocols/consensus/simplex/chain.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

SimplexBlockPtr SimplexChain::find(const SimplexBlockName& name) const {
  if (const auto found = open_.find(name); found != open_.end()) return found->second;
  if (name.height > root_.height || root_.height - name.height >= history_.size()) return nullptr;
  const SimplexBlockPtr& block = history_[history_.size() - 1 - (root_.height - name.height)];
  return block->name() == name ? block : nullptr;
}

bool SimplexChain::add(const SimplexBlockPtr& block) {
  return block->view > root_.view && open_.emplace(block->name(), block).second;
}

std::set<RequestName> SimplexChain::under_way(const SimplexBlockName& tip) const {
  std::set<RequestName> requests;
  for (auto next = open_.find(tip); next != open_.end(); next = open_.find(next->second->parent()))
    for (const ClientRequestPtr& request : next->second->batch->requests)
      requests.emplace(request->client, request->number);
  return requests;
}

std::vector<SimplexBlockPtr> SimplexChain::advance(const SimplexBlockName& finalized) {
  SimplexBlockName next = std::exchange(missing_, std::nullopt).value_or(finalized);
  while (next.height > root_.height) {
    const auto found = open_.find(next);
    if (found == open_.end()) {
      missing_ = next;
      return {};
    }
    path_.push_back(found->second);
    next = found->second->parent();
  }

  std::vector<SimplexBlockPtr> blocks = std::exchange(path_, {});
  if (next != root_ || blocks.empty()) return {};  // another branch is finalized only beyond the fault bound
  std::ranges::reverse(blocks);
  CONCLAVE_ASSERT(blocks.front()->parent() == root_ && blocks.back()->height == root_.height + blocks.size());

  history_.insert(history_.end(), blocks.begin(), blocks.end());
  move_root(blocks.back()->name());
  return blocks;
}

std::uint64_t SimplexChain::height_below_missing() const {
  CONCLAVE_ASSERT(missing_.has_value());
  const SimplexBlockName missing = missing_.value_or(root_);
  const auto above = open_.lower_bound({.view = missing.view});
  const std::uint64_t height = above == open_.begin() ? 0 : std::prev(above)->first.height;
  return height < missing.height ? std::max(height, root_.height) : root_.height;
}

void SimplexChain::keep_history(std::uint64_t blocks) {
  while (history_.size() > blocks) history_.pop_front();
}

void SimplexChain::reset(const SimplexBlockName& root) {
  history_.clear();
  path_.clear();
  missing_.reset();
  move_root(root);
}

void SimplexChain::move_root(const SimplexBlockName& root) {
  root_ = root;
  open_.erase(open_.begin(), open_.lower_bound({.view = root.view + 1}));
}

}  // namespace conclave
