#include "protocols/consensus/mysticeti/dag.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

bool MysticetiDag::has_quorum(std::uint64_t number) const {
  if (number <= discarded_ || number > highest()) return number == 0;
  return kept(number).authors.weight() >= stake_.quorum();
}

std::span<const MysticetiDag::Vertex> MysticetiDag::round(std::uint64_t number) const {
  if (number <= discarded_ || number > highest()) return {};
  return kept(number).vertices;
}

std::vector<MysticetiBlockPtr> MysticetiDag::versions(std::uint64_t number, std::uint32_t author) const {
  const std::span<const Vertex> vertices = round(number);
  if (vertices.empty() || !vertices[author].block) return {};
  std::vector<MysticetiBlockPtr> blocks{vertices[author].block};
  for (const Vertex& further : vertices.subspan(stake_.members()))
    if (further.block->author == author) blocks.push_back(further.block);
  return blocks;
}

std::size_t MysticetiDag::search(const Round& round, std::uint32_t author, std::uint64_t hash) const {
  if (round.hashes[author] == hash) return author;
  if (round.hashes[author] == 0) return kAbsent;
  for (std::size_t at = stake_.members(); at < round.hashes.size(); at++)
    if (round.hashes[at] == hash) return at;
  return kAbsent;
}

const MysticetiDag::Vertex* MysticetiDag::find(const MysticetiRef& ref) const {
  if (ref.round <= discarded_ || ref.round > std::min(latest_[ref.author], highest())) return nullptr;
  const std::size_t at = search(kept(ref.round), ref.author, mysticeti_ref_hash(ref));
  return at == kAbsent ? nullptr : &kept(ref.round).vertices[at];
}

std::size_t MysticetiDag::first_missing(const MysticetiBlock& block, std::size_t from) const {
  const auto index = block.parent_index();
  for (const MysticetiParentIndex::Round& parents : index->rounds) {
    if (parents.end <= from || parents.number <= collected_) continue;
    from = std::max(from, parents.begin);
    if (parents.number > highest()) return from;

    const Round& stored = kept(parents.number);
    const std::span<const std::uint32_t> authors = index->authors;
    const std::span<const std::uint64_t> hashes = index->hashes, stored_hashes = stored.hashes;
    for (const std::size_t end = parents.end; from < end; from++)
      if (stored_hashes[authors[from]] != hashes[from] && search(stored, authors[from], hashes[from]) == kAbsent)
        return from;
  }
  return block.parents.size();
}

template <class Visit>
void MysticetiDag::each_parent(const MysticetiBlock& block, VoteSet Round::*settled, const Visit& visit) {
  const auto index = block.parent_index();
  for (const MysticetiParentIndex::Round& parents : index->rounds) {
    if (parents.number <= collected_) continue;
    each_unskipped(parents.authors, kept(parents.number).*settled, equivocators_, [&](std::uint32_t author) {
      if (!equivocators_.contains(author)) return visit(parents.number, author, author);
      const auto [first, last] = index->range_of(parents, author);
      for (std::size_t at = first; at < last; at++) visit(parents.number, author, position(parents.number, *index, at));
    });
  }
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
      const std::size_t at = position(parent);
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
      if (vertices[at].block && kept(earlier).first_child_rounds[at] >= number)
        parents.push_back(vertices[at].block->ref());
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

  each_parent(*block, &Round::with_next_child, [&](std::uint64_t earlier, std::uint32_t author, std::size_t at) {
    Round& parents = kept(earlier);
    parents.first_child_rounds[at] = std::min(parents.first_child_rounds[at], number);
    if (earlier + 1 == number) parents.with_next_child.add(author, stake_.members());
  });

  while (highest() < number) rounds_.emplace_back().resize(stake_.members());
  Round& own = kept(number);
  std::size_t at = block->author;
  if (!own.authors.add(block->author, stake_)) {
    equivocators_.add(block->author, stake_.members());
    at = own.vertices.size();
    own.resize(at + 1);
  }
  own.vertices[at] = {.block = block, .arrival = ++arrivals_};
  own.hashes[at] = mysticeti_ref_hash(block->ref());

  covered_ = std::min(covered_, number - 1);
  latest_[block->author] = std::max(latest_[block->author], number);
  unordered_with_requests_ += !block->requests.empty();
}

const MysticetiDag::Vertex* MysticetiDag::mark_ordered(const MysticetiRef& ref) {
  return mark_ordered(kept(ref.round), ref.author, position(ref));
}

const MysticetiDag::Vertex* MysticetiDag::mark_ordered(Round& round, std::uint32_t author, std::size_t position) {
  Vertex& vertex = round.vertices[position];
  if (vertex.ordered) return nullptr;
  CONCLAVE_ASSERT(unordered_with_requests_ > 0 || vertex.block->requests.empty());
  vertex.ordered = true;
  round.ordered.add(author, stake_.members());
  unordered_with_requests_ -= !vertex.block->requests.empty();
  return &vertex;
}

void MysticetiDag::mark_parents_ordered(const MysticetiBlock& block, std::vector<MysticetiBlockPtr>& marked) {
  each_parent(block, &Round::ordered, [&](std::uint64_t number, std::uint32_t author, std::size_t at) {
    if (const Vertex* vertex = mark_ordered(kept(number), author, at)) marked.push_back(vertex->block);
  });
}

void MysticetiDag::mark_executed(const MysticetiRef& ref, std::uint64_t slot) {
  std::uint64_t& executed_in = kept(ref.round).vertices[position(ref)].executed_in;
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
