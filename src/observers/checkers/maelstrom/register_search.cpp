#include "observers/checkers/maelstrom/register_search.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

namespace conclave {

namespace {

using Kind = RegisterOperation::Kind;

/// Equal operations that never end are interchangeable, so only the number of those that have had their effect matters.
using Used = std::vector<std::uint16_t>;

struct Configuration {
  std::uint32_t value = 0;
  std::vector<std::uint32_t> placed;  ///< operations that have had their effect and have not ended, ascending
  Used used;                          ///< the count for each class of operations that never end
};

/// The configurations to visit, by the number of unfinished operations that they have used.
using Waiting = std::multimap<unsigned, Configuration>;

/// Bounds the time for one step of the search.
constexpr std::size_t kComparisonsMax = 200'000'000;

/// A set of configurations in which none dominates another. One that has used a subset of the unfinished operations,
/// and is otherwise equal, can do everything that the other can.
class Frontier {
 public:
  /// Returns false if the configuration is dominated. Requires that all have the same number of classes.
  bool insert(const Configuration& added) {
    std::vector<Used>& kept = minimal_[{added.value, added.placed}];
    comparisons_ += kept.size();
    if (std::any_of(kept.begin(), kept.end(), [&](const Used& used) { return is_within(used, added.used); }))
      return false;
    std::erase_if(kept, [&](const Used& used) { return is_within(added.used, used); });
    kept.push_back(added.used);
    return true;
  }
  void each(const auto& visit) const {
    for (const auto& [state, kept] : minimal_)
      for (const Used& used : kept) visit(Configuration{state.first, state.second, used});
  }
  bool empty() const { return minimal_.empty(); }
  std::size_t comparisons() const { return comparisons_; }

 private:
  static bool is_within(const Used& less, const Used& more) {
    return std::equal(less.begin(), less.end(), more.begin(), [](auto a, auto b) { return a <= b; });
  }

  std::map<std::pair<std::uint32_t, std::vector<std::uint32_t>>, std::vector<Used>> minimal_;
  std::size_t comparisons_ = 0;
};

/// The value that the operation leaves in a register that holds `value`; nothing if it cannot happen there.
std::optional<std::uint32_t> effect(const RegisterOperation& operation, std::uint32_t value) {
  switch (operation.kind) {
    case Kind::read: return operation.value == value ? std::optional(value) : std::nullopt;
    case Kind::write: return operation.value;
    case Kind::compare_and_set: return operation.expected == value ? std::optional(operation.value) : std::nullopt;
  }
  return std::nullopt;
}

class Search {
 public:
  explicit Search(const std::vector<RegisterOperation>& operations) : operations_(operations) {}

  RegisterVerdict run() {
    /// At equal times beginnings come first, so that such operations overlap.
    std::vector<std::tuple<Time, bool, std::uint32_t>> moments;
    for (std::uint32_t i = 0; i < operations_.size(); i++) {
      if (operations_[i].ended == kNever && operations_[i].kind == Kind::read) continue;  // it has no result
      moments.emplace_back(operations_[i].begun, false, i);
      if (operations_[i].ended != kNever) moments.emplace_back(operations_[i].ended, true, i);
    }
    std::sort(moments.begin(), moments.end());

    possible_.insert(Configuration{});
    for (const auto& [time, ends, operation] : moments) {
      if (!ends) {
        begin(operation);
      } else if (!end(operation)) {
        return verdict_;
      }
    }
    return verdict_;
  }

 private:
  void begin(std::uint32_t operation) {
    const RegisterOperation& begun = operations_[operation];
    if (begun.ended != kNever) {
      open_.push_back(operation);
      return;
    }

    const auto [place, fresh] = classes_.try_emplace({begun.kind, begun.value, begun.expected}, counts_.size());
    if (fresh) {
      counts_.push_back(0);
      examples_.push_back(operation);
    }
    counts_[place->second]++;
  }

  /// Keeps the configurations in which the operation has had its effect; false if there is none. Configurations that
  /// have used fewer unfinished operations come first, so that they can displace those that have used more.
  bool end(std::uint32_t operation) {
    Frontier next, seen;
    Waiting waiting;
    possible_.each([&](Configuration each) { add(std::move(each), waiting); });

    for (std::size_t visited = 0; !waiting.empty();) {
      Configuration at = std::move(waiting.extract(waiting.begin()).mapped());
      at.used.resize(counts_.size());
      if (!seen.insert(at)) continue;
      if (++visited > kConfigurationsMax || seen.comparisons() > kComparisonsMax) {
        verdict_ = {.linearizable = false, .gave_up = true};
        return false;
      }

      const auto placed = std::lower_bound(at.placed.begin(), at.placed.end(), operation);
      if (placed != at.placed.end() && *placed == operation) {
        at.placed.erase(placed);
        next.insert(at);
        continue;
      }
      place_another(at, waiting);
    }

    if (next.empty()) {
      std::set<std::uint32_t> values;
      seen.each([&](const Configuration& each) { values.insert(each.value); });
      verdict_ = {.linearizable = false, .operation = operation, .values = {values.begin(), values.end()}};
      return false;
    }

    open_.erase(std::find(open_.begin(), open_.end(), operation));
    possible_ = std::move(next);
    return true;
  }

  static void add(Configuration configuration, Waiting& waiting) {
    const unsigned used = std::accumulate(configuration.used.begin(), configuration.used.end(), 0u);
    waiting.emplace(used, std::move(configuration));
  }

  void place_another(const Configuration& at, Waiting& waiting) const {
    if (place_reads(at, waiting)) return;
    for (const std::uint32_t each : open_) {
      const auto place = std::lower_bound(at.placed.begin(), at.placed.end(), each);
      if (place != at.placed.end() && *place == each) continue;
      const std::optional<std::uint32_t> value = effect(operations_[each], at.value);
      if (!value) continue;
      Configuration further = at;
      further.placed.insert(further.placed.begin() + (place - at.placed.begin()), each);
      further.value = *value;
      add(std::move(further), waiting);
    }

    for (std::size_t kind = 0; kind < counts_.size(); kind++) {
      if (at.used[kind] >= counts_[kind]) continue;
      const std::optional<std::uint32_t> value = effect(operations_[examples_[kind]], at.value);
      if (!value || *value == at.value) continue;  // an operation without an effect need not be used
      Configuration further = at;
      further.used[kind]++;
      further.value = *value;
      add(std::move(further), waiting);
    }
  }

  /// Places the open reads that fit now, because that changes nothing for the other operations.
  bool place_reads(const Configuration& at, Waiting& waiting) const {
    Configuration further = at;
    for (const std::uint32_t each : open_) {
      if (operations_[each].kind != Kind::read || operations_[each].value != at.value) continue;
      const auto place = std::lower_bound(further.placed.begin(), further.placed.end(), each);
      if (place == further.placed.end() || *place != each) further.placed.insert(place, each);
    }
    if (further.placed.size() == at.placed.size()) return false;
    add(std::move(further), waiting);
    return true;
  }

  const std::vector<RegisterOperation>& operations_;
  std::vector<std::uint32_t> open_;  ///< the operations that have begun and will end later
  std::map<std::tuple<Kind, std::uint32_t, std::uint32_t>, std::size_t> classes_;
  std::vector<std::uint16_t> counts_;    ///< the operations of each class that have begun so far
  std::vector<std::uint32_t> examples_;  ///< one operation of each class
  Frontier possible_;
  RegisterVerdict verdict_;
};

}  // namespace

RegisterVerdict search_register(const std::vector<RegisterOperation>& operations) {
  return Search(operations).run();
}

}  // namespace conclave
