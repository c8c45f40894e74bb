#include "core/overlay.hpp"

#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include "core/random.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

/// Distances are exact for overlays up to this size.
constexpr std::uint32_t kExactDistancesMax = 1024;
constexpr std::uint32_t kSourcesPerSearch = 64;

/// Breadth-first search from up to 64 sources at once, with one bit per source. Adds the distances to `statistics`.
/// Returns the rank of a member that was reached last.
std::uint32_t search_distances(const Overlay& overlay, std::vector<std::uint32_t> frontier,
                               OverlayStatistics& statistics) {
  struct Sources {
    std::uint64_t seen = 0;
    std::uint64_t arriving = 0;
  };
  std::vector<Sources> sources(overlay.size());
  std::vector<std::uint64_t> spreading;  // parallel to `frontier`
  for (std::size_t i = 0; i < frontier.size(); i++)
    spreading.push_back(sources[frontier[i]].seen = std::uint64_t{1} << i);

  std::vector<std::uint32_t> next;
  for (std::uint32_t distance = 1;; distance++) {
    next.clear();
    for (std::size_t i = 0; i < frontier.size(); i++) {
      for (const AgentId neighbour : overlay.neighbours(overlay.member(frontier[i]))) {
        const std::uint32_t rank = overlay.rank(neighbour);
        const std::uint64_t fresh = spreading[i] & ~sources[rank].seen;
        if (fresh != 0 && sources[rank].arriving == 0) next.push_back(rank);
        sources[rank].arriving |= fresh;
      }
    }
    if (next.empty()) return frontier.front();

    statistics.diameter = std::max(statistics.diameter, distance);
    spreading.clear();
    for (const std::uint32_t rank : next) {
      const std::uint64_t arrived = std::exchange(sources[rank].arriving, 0);
      sources[rank].seen |= arrived;
      spreading.push_back(arrived);
      const auto pairs = static_cast<std::uint64_t>(std::popcount(arrived));
      statistics.distance_pairs += pairs;
      statistics.distance_sum += pairs * distance;
    }
    frontier.swap(next);
  }
}

void measure_all_distances(const Overlay& overlay, OverlayStatistics& statistics) {
  for (std::uint32_t first = 0; first < overlay.size(); first += kSourcesPerSearch) {
    std::vector<std::uint32_t> sources(std::min(kSourcesPerSearch, overlay.size() - first));
    std::iota(sources.begin(), sources.end(), first);
    search_distances(overlay, std::move(sources), statistics);
  }
}

/// Samples one source from each of 64 equal ranges of ranks. A second search, from a member that the first reached
/// last, improves only the diameter.
void measure_sampled_distances(const Overlay& overlay, OverlayStatistics& statistics) {
  Random random(Stream(0, "overlay distances"));
  const auto bound = [&](std::uint64_t part) { return part * overlay.size() / kSourcesPerSearch; };
  std::vector<std::uint32_t> sources;
  sources.reserve(kSourcesPerSearch);
  for (std::uint32_t part = 0; part < kSourcesPerSearch; part++)
    sources.push_back(static_cast<std::uint32_t>(bound(part) + random.below(bound(part + 1) - bound(part))));

  const std::uint32_t farthest = search_distances(overlay, std::move(sources), statistics);
  OverlayStatistics second;
  search_distances(overlay, {farthest}, second);
  statistics.diameter = std::max(statistics.diameter, second.diameter);
  statistics.sampled = true;
}

OverlayStatistics measure_overlay(const Overlay& overlay) {
  OverlayStatistics statistics{.members = overlay.size(), .edges = overlay.edges()};
  const std::vector<std::uint32_t> components = overlay.components();
  std::vector<std::uint32_t> sizes(overlay.size());

  for (std::uint32_t rank = 0; rank < overlay.size(); rank++) {
    const auto degree = static_cast<std::uint32_t>(overlay.neighbours(overlay.member(rank)).size());
    statistics.degree_min = rank == 0 ? degree : std::min(statistics.degree_min, degree);
    statistics.degree_max = std::max(statistics.degree_max, degree);
    if (components[rank] == rank) statistics.components++;
    statistics.largest_component = std::max(statistics.largest_component, ++sizes[components[rank]]);
  }

  if (overlay.size() <= kExactDistancesMax) {
    measure_all_distances(overlay, statistics);
  } else {
    measure_sampled_distances(overlay, statistics);
  }
  return statistics;
}

}  // namespace

Overlay::Overlay(std::string name, std::vector<AgentRange> groups, std::span<const OverlayEdge> edges)
    : name_(std::move(name)), groups_(std::move(groups)) {
  std::uint32_t members = 0;
  for (const AgentRange& group : groups_) members += group.count;

  offsets_.assign(std::size_t{members} + 1, 0);
  for (const OverlayEdge& edge : edges) {
    offsets_[edge.from + 1]++;
    offsets_[edge.to + 1]++;
  }
  std::partial_sum(offsets_.begin(), offsets_.end(), offsets_.begin());

  // Each end of an edge is one sort key: the neighbour, the edge's position, and whether this end dialled.
  std::vector<std::uint64_t> ends(offsets_.back());
  std::vector<std::uint32_t> filled(offsets_.begin(), offsets_.end() - 1);
  for (std::size_t i = 0; i < edges.size(); i++) {
    ends[filled[edges[i].from]++] = std::uint64_t{edges[i].to} << 32 | i << 1 | 1;
    ends[filled[edges[i].to]++] = std::uint64_t{edges[i].from} << 32 | i << 1;
  }

  neighbours_.reserve(ends.size());
  dialled_.reserve(ends.size());
  for (std::uint32_t own = 0; own < members; own++) {
    const std::span<std::uint64_t> keys(ends.data() + offsets_[own], ends.data() + filled[own]);
    std::sort(keys.begin(), keys.end());
    offsets_[own] = static_cast<std::uint32_t>(neighbours_.size());
    for (const std::uint64_t key : keys) {
      const AgentId neighbour = member(static_cast<std::uint32_t>(key >> 32));
      if (neighbours_.size() > offsets_[own] && neighbours_.back() == neighbour) continue;
      neighbours_.push_back(neighbour);
      dialled_.push_back((key & 1) != 0);
    }
  }
  offsets_.back() = static_cast<std::uint32_t>(neighbours_.size());
}

Overlay::Overlay(std::string name, std::vector<AgentRange> groups, Generator generate, std::uint64_t seed)
    : Overlay(std::move(name), std::move(groups), generate(seed)) {
  generate_ = std::move(generate);
  seed_ = seed;
}

std::uint32_t Overlay::rank(AgentId id) const {
  std::uint32_t before = 0;
  for (const AgentRange& group : groups_) {
    if (group.contains(id)) return before + group.rank(id);
    before += group.count;
  }
  return before;
}

AgentId Overlay::member(std::uint32_t rank) const {
  for (const AgentRange& group : groups_) {
    if (rank < group.count) return group[rank];
    rank -= group.count;
  }
  return kNobody;
}

std::span<const AgentId> Overlay::neighbours(AgentId id) const {
  const std::uint32_t own = rank(id);
  if (own == size()) return {};
  return {neighbours_.data() + offsets_[own], neighbours_.data() + offsets_[own + 1]};
}

std::size_t Overlay::position(AgentId from, AgentId to) const {
  const std::span<const AgentId> all = neighbours(from);
  const auto found = std::lower_bound(all.begin(), all.end(), to);
  if (found == all.end() || *found != to) return neighbours_.size();
  return static_cast<std::size_t>(&*found - neighbours_.data());
}

bool Overlay::connected(AgentId a, AgentId b) const {
  return position(a, b) < neighbours_.size();
}

bool Overlay::dialled(AgentId from, AgentId to) const {
  const std::size_t at = position(from, to);
  return at < dialled_.size() && dialled_[at];
}

const OverlayStatistics& Overlay::statistics() const {
  std::call_once(statistics_.once, [this] { statistics_.value = measure_overlay(*this); });
  return statistics_.value;
}

const OverlayStatistics& Overlay::estimate() const {
  if (!generate_) return statistics();
  std::call_once(estimate_->once,
                 [this] { estimate_->value = measure_overlay(Overlay(name_, groups_, generate_(0))); });
  return estimate_->value;
}

std::vector<std::uint32_t> Overlay::components() const {
  std::vector<std::uint32_t> smallest(size(), size());
  std::vector<std::uint32_t> pending;
  for (std::uint32_t first = 0; first < size(); first++) {
    if (smallest[first] != size()) continue;
    smallest[first] = first;
    pending.assign(1, first);
    for (std::size_t i = 0; i < pending.size(); i++) {
      for (const AgentId neighbour : neighbours(member(pending[i]))) {
        const std::uint32_t reached = rank(neighbour);
        if (std::exchange(smallest[reached], first) == size()) pending.push_back(reached);
      }
    }
  }
  return smallest;
}

std::shared_ptr<const Overlay> Overlay::reseeded(std::uint64_t seed) const {
  if (!generate_ || seed == seed_) return nullptr;
  auto other = std::make_shared<Overlay>(name_, groups_, generate_, seed);
  other->estimate_ = estimate_;
  return other;
}

const Overlay* Overlays::of(AgentId id) const {
  for (const std::shared_ptr<const Overlay>& overlay : all_)
    if (overlay->contains(id)) return overlay.get();
  return nullptr;
}

const Overlay* overlay_of(const Roster& roster, AgentId id) {
  return roster.overlays() ? roster.overlays()->of(id) : nullptr;
}

void reseed_overlays(Roster& roster, std::uint64_t seed) {
  if (!roster.overlays()) return;
  std::vector<std::shared_ptr<const Overlay>> all = roster.overlays()->all();
  for (std::shared_ptr<const Overlay>& overlay : all)
    if (auto other = overlay->reseeded(seed)) overlay = std::move(other);
  roster.set_overlays(std::make_shared<const Overlays>(std::move(all)));
}

}  // namespace conclave
