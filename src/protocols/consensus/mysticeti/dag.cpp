#include "protocols/consensus/mysticeti/dag.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

bool MysticetiDag::has_quorum(std::uint64_t number) const {
  if (number <= discarded_ || number > highest()) return number == 0;
  return rounds_[number - discarded_ - 1].authors.weight() >= stake_.quorum();
}

std::span<const MysticetiDag::Vertex> MysticetiDag::round(std::uint64_t number) const {
  if (number <= discarded_ || number > highest()) return {};
  return rounds_[number - discarded_ - 1].vertices;
}

std::vector<MysticetiBlockPtr> MysticetiDag::versions(std::uint64_t number, std::uint32_t author) const {
  const std::span<const Vertex> vertices = round(number);
  if (vertices.empty() || !vertices[author].block) return {};
  std::vector<MysticetiBlockPtr> blocks{vertices[author].block};
  for (const Vertex& further : vertices.subspan(stake_.members()))
    if (further.block->author == author) blocks.push_back(further.block);
  return blocks;
}

std::size_t MysticetiDag::search(std::span<const Vertex> vertices, const MysticetiRef& ref) const {
  if (vertices.empty() || !vertices[ref.author].block) return vertices.size();
  if (vertices[ref.author].digest == ref.digest) return ref.author;
  for (std::size_t at = stake_.members(); at < vertices.size(); at++)
    if (vertices[at].digest == ref.digest && vertices[at].block->author == ref.author) return at;
  return vertices.size();
}

const MysticetiDag::Vertex* MysticetiDag::find(const MysticetiRef& ref) const {
  const std::span<const Vertex> vertices = round(ref.round);
  const std::size_t at = search(vertices, ref);
  return at < vertices.size() ? &vertices[at] : nullptr;
}

std::size_t MysticetiDag::first_missing(const MysticetiBlock& block, std::size_t from) const {
  const std::span<const MysticetiRef> parents = block.parents;
  const auto index = block.parent_index();
  for (; from < index->older; from++)
    if (parents[from].round > collected_ && !find(parents[from])) return from;

  const std::uint64_t previous = block.round - 1;
  if (previous <= collected_) return parents.size();
  if (previous > highest()) return from;

  const std::span<const ParentMark> marks = rounds_[previous - discarded_ - 1].marks;
  for (; from < parents.size(); from++) {
    const std::uint64_t first = marks[index->authors[from]].digest_hash;
    if (first != index->digest_hashes[from] && (first == 0 || !find(parents[from]))) break;
  }
  return from;
}

template <class Visit>
void MysticetiDag::each_parent(const MysticetiBlock& block, VoteSet Round::*settled, const Visit& visit) {
  if (block.round - 1 <= collected_) return;
  const auto visit_at = [&](std::size_t at) {
    const MysticetiRef& parent = block.parents[at];
    Round& kept = rounds_[parent.round - discarded_ - 1];
    visit(parent, kept, position(kept.vertices, parent));
  };

  const auto index = block.parent_index();
  for (std::size_t at = 0; at < index->older; at++)
    if (block.parents[at].round > collected_) visit_at(at);

  const VoteSet& skipped = rounds_[block.round - discarded_ - 2].*settled;
  for (std::size_t at = index->older; at < index->authors.size(); at++)
    if (!skipped.contains(index->authors[at]) || equivocators_.contains(index->authors[at])) visit_at(at);
}

std::vector<std::size_t> MysticetiDag::ancestors_in(std::uint64_t number, const MysticetiBlock& from) const {
  CONCLAVE_ASSERT(number > collected_);
  std::vector<std::size_t> positions;
  std::set<std::pair<std::uint64_t, std::size_t>> seen;
  for (std::vector<const MysticetiBlock*> open{&from}; !open.empty();) {
    const MysticetiBlock& block = *open.back();
    open.pop_back();
    for (const MysticetiRef& parent : block.parents) {
      if (parent.round < number) continue;
      const std::span<const Vertex> vertices = round(parent.round);
      const std::size_t at = position(vertices, parent);
      CONCLAVE_ASSERT(at < vertices.size());
      if (!seen.emplace(parent.round, at).second) continue;
      if (parent.round == number) {
        positions.push_back(at);
      } else {
        open.push_back(vertices[at].block.get());
      }
    }
  }
  return positions;
}

std::vector<MysticetiRef> MysticetiDag::take_parents(std::uint64_t number, std::uint64_t floor) {
  CONCLAVE_ASSERT(number > 0);
  std::vector<MysticetiRef> parents;
  for (std::uint64_t earlier = std::max({floor, collected_, covered_}) + 1; earlier < number; earlier++) {
    const std::span<const Vertex> vertices = round(earlier);
    for (std::size_t at = 0; at < vertices.size(); at++)
      if (vertices[at].block && rounds_[earlier - discarded_ - 1].marks[at].first_child_round >= number)
        parents.push_back({earlier, vertices[at].block->author, vertices[at].digest});
  }

  covered_ = number - 1;
  std::ranges::stable_sort(parents, {}, [](const MysticetiRef& ref) { return std::tuple(ref.round, ref.author); });
  return parents;
}

std::vector<MysticetiBlockPtr> MysticetiDag::uncollected_blocks() const {
  std::vector<const Vertex*> vertices;
  for (std::uint64_t number = collected_ + 1; number <= highest(); number++)
    for (const Vertex& vertex : round(number))
      if (vertex.block) vertices.push_back(&vertex);
  std::ranges::sort(vertices, {}, &Vertex::arrival);

  std::vector<MysticetiBlockPtr> blocks;
  blocks.reserve(vertices.size());
  for (const Vertex* vertex : vertices) blocks.push_back(vertex->block);
  return blocks;
}

void MysticetiDag::add(const MysticetiBlockPtr& block) {
  const std::uint64_t number = block->round;
  CONCLAVE_ASSERT(number > collected_ && block->author < stake_.members());

  each_parent(*block, &Round::with_next_child, [&](const MysticetiRef& parent, Round& kept, std::size_t at) {
    kept.marks[at].first_child_round = std::min(kept.marks[at].first_child_round, number);
    if (parent.round + 1 == number) kept.with_next_child.add(parent.author, stake_.members());
  });

  while (highest() < number)
    rounds_.push_back({std::vector<Vertex>(stake_.members()), std::vector<ParentMark>(stake_.members()), {}});
  Round& own = rounds_[number - discarded_ - 1];
  const bool first = own.authors.add(block->author, stake_);
  if (!first) equivocators_.add(block->author, stake_.members());
  Vertex& vertex = first ? own.vertices[block->author] : own.vertices.emplace_back();
  vertex.digest = block->ref().digest;
  vertex.block = block;
  vertex.arrival = ++arrivals_;
  ParentMark& mark = first ? own.marks[block->author] : own.marks.emplace_back();
  mark.digest_hash = mysticeti_digest_hash(vertex.digest);

  covered_ = std::min(covered_, number - 1);
  latest_[block->author] = std::max(latest_[block->author], number);
  unordered_with_requests_ += !block->requests.empty();
}

const MysticetiDag::Vertex* MysticetiDag::mark_ordered(const MysticetiRef& ref) {
  Vertex& vertex = stored(ref);
  if (vertex.ordered) return nullptr;
  CONCLAVE_ASSERT(unordered_with_requests_ > 0 || vertex.block->requests.empty());
  vertex.ordered = true;
  rounds_[ref.round - discarded_ - 1].ordered.add(ref.author, stake_.members());
  unordered_with_requests_ -= !vertex.block->requests.empty();
  return &vertex;
}

void MysticetiDag::mark_parents_ordered(const MysticetiBlock& block, std::vector<MysticetiBlockPtr>& marked) {
  each_parent(block, &Round::ordered, [&](const MysticetiRef& ref, const Round& kept, std::size_t at) {
    if (!kept.vertices[at].ordered) marked.push_back(mark_ordered(ref)->block);
  });
}

void MysticetiDag::mark_executed(const MysticetiRef& ref, std::uint64_t slot) {
  std::uint64_t& executed_in = stored(ref).executed_in;
  executed_in = std::min(executed_in, slot);
}

std::vector<MysticetiBlockPtr> MysticetiDag::collect(std::uint64_t through) {
  std::vector<MysticetiBlockPtr> unordered;
  for (std::uint64_t number = collected_ + 1; number <= std::min(through, highest()); number++)
    for (const Vertex& vertex : round(number))
      if (vertex.block && !vertex.ordered && !vertex.block->requests.empty()) unordered.push_back(vertex.block);
  CONCLAVE_ASSERT(unordered_with_requests_ >= unordered.size());
  unordered_with_requests_ -= unordered.size();

  collected_ = std::max(collected_, through);
  if (collected_ > highest()) discard(collected_);
  return unordered;
}

void MysticetiDag::discard(std::uint64_t through) {
  CONCLAVE_ASSERT(through <= collected_);
  if (through <= discarded_) return;
  const std::uint64_t count = std::min<std::uint64_t>(through - discarded_, rounds_.size());
  rounds_.erase(rounds_.begin(), rounds_.begin() + static_cast<std::ptrdiff_t>(count));
  discarded_ = through;
}

}  // namespace conclave
