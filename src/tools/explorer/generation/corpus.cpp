#include "tools/explorer/generation/corpus.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

namespace conclave {

Corpus::Corpus(SearchState& state) : state_(state), claimed_(kStateFeatures) {
  for (std::size_t position = 0; position < state.entries.size(); position++) add_to_index(position);
}

void Corpus::offer(SearchState::Entry entry, bool by_kind) {
  std::erase_if(entry.features, [this](StateFeature feature) { return claimed_[feature]; });
  if (entry.features.empty() && (!by_kind || knows(entry.kind))) return;
  state_.entries.push_back(std::move(entry));
  add_to_index(state_.entries.size() - 1);
}

void Corpus::add_to_index(std::size_t position) {
  const SearchState::Entry& entry = state_.entries[position];
  // Variations by view would inherit random faults, which are slow to execute and upset their exact steps.
  const bool exact = std::ranges::all_of(entry.schedule, [](const Deviation& each) { return each.percent == 100; });
  if (exact && entry.workload == SearchWorkload::concurrent && kinds_.insert(entry.kind).second)
    by_fitness_[entry.fitness].push_back(position);
  if (!entry.features.empty()) by_conflict_[index(entry.workload)][entry.conflict].push_back(position);
  for (const StateFeature feature : entry.features) claimed_[feature] = true;
}

/// Chooses `count` entries, each by a tournament within one stratum. `cost` gets a position and the number of times
/// that this call has chosen it.
template <class Cost>
std::vector<std::size_t> Corpus::choose(const Strata& strata, std::size_t count, Random& random, Cost cost) {
  constexpr std::size_t kRivals = 4;
  std::vector<std::size_t> chosen;
  if (std::ranges::all_of(strata, &std::vector<std::size_t>::empty)) return chosen;

  std::map<std::size_t, std::uint64_t> times;
  for (std::size_t i = 0; i < count; i++) {
    constexpr std::array<std::size_t, 6> kTurns{3, 0, 2, 1, 3, 2};
    std::size_t stratum = kTurns[random.below(kTurns.size())];
    while (strata[stratum].empty()) stratum = (stratum + strata.size() - 1) % strata.size();

    const auto any = [&] { return strata[stratum][random.below(strata[stratum].size())]; };
    std::size_t best = any();
    for (std::size_t rival = 1; rival < kRivals; rival++)
      if (const std::size_t other = any(); cost(other, times[other]) < cost(best, times[best])) best = other;
    times[best]++;
    chosen.push_back(best);
  }
  return chosen;
}

std::vector<std::size_t> Corpus::choose_by_kind(std::size_t count, Random& random) const {
  return choose(by_fitness_, count, random,
                [this](std::size_t position, std::uint64_t times) { return state_.entries[position].chosen + times; });
}

std::vector<std::size_t> Corpus::choose_by_feature(SearchWorkload workload, std::size_t count, Random& random) const {
  /// A choice of an entry counts as this many hits, because about as many of its children reach its features again.
  constexpr std::uint64_t kHitsOfChoice = 6;
  return choose(by_conflict_[index(workload)], count, random, [this](std::size_t position, std::uint64_t times) {
    const SearchState::Entry& entry = state_.entries[position];
    std::uint64_t rarest = std::numeric_limits<std::uint32_t>::max();
    for (const StateFeature feature : entry.features)
      if (const auto hits = state_.hits.find(feature); hits != state_.hits.end())
        rarest = std::min(rarest, hits->second);
    return rarest + kHitsOfChoice * (entry.chosen + times);
  });
}

}  // namespace conclave
