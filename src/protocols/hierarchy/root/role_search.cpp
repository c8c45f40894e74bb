#include "protocols/hierarchy/root/role_search.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <limits>
#include <map>
#include <numeric>
#include <queue>
#include <utility>

namespace conclave {

namespace {

/// The schedule ignores messages and data, so a small gain may be none.
constexpr double kClearlyFaster = 0.92;
/// The search rates at most so many splits, and compares a task with a class of workers at most so often.
constexpr std::size_t kSplitsMax = 1000, kComparisonsMax = 4'000'000;
constexpr double kNeverEnds = std::numeric_limits<double>::infinity();

/// Candidates with equal powers and cores form a class. Times are in operations per power.
class SplitSearch {
 public:
  /// The number of holders, indexed by role and then by class.
  using Counts = std::vector<std::vector<std::size_t>>;
  struct Split {
    Counts counts;
    std::vector<double> ends;  ///< When the roles end, latest first. Splits are compared by these times.
  };

  SplitSearch(const std::vector<JobTask>& tasks, const std::vector<RoleLoad>& roles,
              const std::vector<RoleCandidate>& classes)
      : tasks_(tasks), roles_(roles), classes_(classes), order_(tasks.size()) {
    std::vector<double> rank(tasks.size());
    for (std::size_t task = tasks.size(); task-- > 0;) {
      rank[task] += static_cast<double>(tasks[task].flops);
      for (const std::uint32_t before : tasks[task].after)
        if (before < task) rank[before] = std::max(rank[before], rank[task]);
    }

    std::iota(order_.begin(), order_.end(), 0);
    std::ranges::stable_sort(order_, std::greater(), [&](std::size_t task) { return rank[task]; });
    span_ = std::ranges::max(rank);
  }

  /// The time of the busiest role if work could be divided freely.
  double load(const Counts& counts) const {
    double most = 0;
    for (std::size_t role = 0; role < roles_.size(); role++) {
      double power = 0;
      for (std::size_t i = 0; i < classes_.size(); i++)
        power += static_cast<double>(counts[role][i] * classes_[i].power[role]);
      most = std::max(most, power > 0 ? static_cast<double>(roles_[role].work) / power : kNeverEnds);
    }
    return most;
  }

  /// Returns a clearly faster split whose load is at most `load_most`. Requires a holder of each role.
  std::optional<Counts> improve(const Counts& first, double load_most) {
    if (tasks_.size() * classes_.size() > kComparisonsMax) return std::nullopt;
    Split current = rated(first);
    const double wanted = kClearlyFaster * current.ends.front();
    if (lower_bound(first) >= wanted) return std::nullopt;

    load_most_ = load_most;
    best_ = current;
    descend(current, {});

    // One fast worker may be worth several slow ones. So force a move, and let the other classes make up for it.
    for (Counts start; start != best_.counts;) {
      start = best_.counts;
      for (const Move& move : moves(start))
        if (!exhausted()) descend(rated(moved(start, move)), move.of_class);
    }
    return best_.ends.front() < wanted ? std::optional(best_.counts) : std::nullopt;
  }

 private:
  struct Move {
    std::size_t of_class, from, to, count;
  };
  /// The cores of one class in one role.
  struct Pool {
    std::size_t role;
    double speed;
    std::priority_queue<double, std::vector<double>, std::greater<>> free_at;
  };

  bool exhausted() const { return splits_ >= kSplitsMax || comparisons_ >= kComparisonsMax; }
  static std::size_t total(const std::vector<std::size_t>& counts) { return std::reduce(counts.begin(), counts.end()); }

  double lower_bound(const Counts& counts) const {
    double work = 0, power = 0, fastest = 0;
    for (const JobTask& task : tasks_) work += static_cast<double>(task.flops);
    for (std::size_t i = 0; i < classes_.size(); i++) {
      const auto own = static_cast<double>(std::ranges::max(classes_[i].power));
      for (const auto& holders : counts) power += own * static_cast<double>(holders[i]);
      fastest = std::max(fastest, own / classes_[i].cores);
    }
    return std::max(work / power, span_ / fastest);
  }

  /// Each task, by upward rank, goes to the holder of its role that finishes it first.
  Split rated(Counts counts) {
    std::vector<Pool> pools;
    for (std::size_t role = 0; role < roles_.size(); role++)
      for (std::size_t i = 0; i < classes_.size(); i++)
        if (const std::size_t cores = std::min(counts[role][i] * classes_[i].cores, tasks_.size()); cores > 0)
          pools.push_back({role, static_cast<double>(classes_[i].power[role]) / classes_[i].cores,
                           decltype(Pool::free_at)(std::greater<>(), std::vector<double>(cores))});
    splits_++;
    comparisons_ += tasks_.size() * pools.size();

    std::vector<double> ends(roles_.size()), done(tasks_.size(), kNeverEnds);
    for (const std::size_t number : order_) {
      const JobTask& task = tasks_[number];
      double ready = 0;
      for (const std::uint32_t before : task.after)
        if (before < number) ready = std::max(ready, done[before]);
      Pool* chosen = nullptr;
      for (Pool& pool : pools) {
        if (task.kind != kNoSkill && task.kind != roles_[pool.role].kind) continue;
        const double end = std::max(ready, pool.free_at.top()) + static_cast<double>(task.flops) / pool.speed;
        if (end < done[number]) {
          chosen = &pool;
          done[number] = end;
        }
      }
      if (!chosen) return {std::move(counts), {kNeverEnds}};
      chosen->free_at.pop();
      chosen->free_at.push(done[number]);
      ends[chosen->role] = std::max(ends[chosen->role], done[number]);
    }

    std::ranges::sort(ends, std::greater());
    return {std::move(counts), std::move(ends)};
  }

  /// Returns the moves to another role of all of a class's holders of a role, of half of them, and so on.
  std::vector<Move> moves(const Counts& counts) const {
    std::vector<Move> all;
    for (std::size_t i = 0; i < classes_.size(); i++)
      for (std::size_t from = 0; from < roles_.size(); from++)
        for (std::size_t to = 0; to < roles_.size(); to++)
          for (std::size_t count = counts[from][i]; count > 0 && to != from && classes_[i].power[to] > 0; count /= 2)
            all.push_back({i, from, to, count});
    return all;
  }

  static Counts moved(Counts counts, const Move& move) {
    counts[move.from][move.of_class] -= move.count;
    counts[move.to][move.of_class] += move.count;
    return counts;
  }

  bool keeps_limits(const Counts& counts) const {
    for (std::size_t role = 0; role < roles_.size(); role++)
      if (total(counts[role]) < roles_[role].fewest || total(counts[role]) > roles_[role].most) return false;
    return true;
  }

  /// Makes every move that helps, except those of the `fixed` class, until none does.
  void descend(Split current, std::optional<std::size_t> fixed) {
    if (!keeps_limits(current.counts)) current.ends = {kNeverEnds};
    for (bool improved = true; std::exchange(improved, false);)
      for (const Move& move : moves(current.counts)) {
        if (current.ends < best_.ends && load(current.counts) <= load_most_) best_ = current;
        if (exhausted()) return;
        if (move.of_class == fixed || current.counts[move.from][move.of_class] < move.count) continue;
        Counts counts = moved(current.counts, move);
        if (!keeps_limits(counts)) {
          comparisons_ += roles_.size() * classes_.size();
        } else if (Split next = rated(std::move(counts)); next.ends < current.ends) {
          current = std::move(next);
          improved = true;
        }
      }
  }

  const std::vector<JobTask>& tasks_;
  const std::vector<RoleLoad>& roles_;
  const std::vector<RoleCandidate>& classes_;
  std::vector<std::size_t> order_;  ///< The tasks in the order of their upward ranks.
  double span_ = 0;                 ///< The operations of the longest chain.
  double load_most_ = kNeverEnds;
  Split best_;
  std::size_t splits_ = 0, comparisons_ = 0;
};

}  // namespace

std::optional<FasterSplit> find_faster_split(const std::vector<JobTask>& tasks, const std::vector<RoleLoad>& roles,
                                             const std::vector<RoleCandidate>& candidates,
                                             const std::vector<std::uint32_t>& held, bool keep_throughput) {
  const auto has_other_needs = [](const JobTask& task) {
    return details_of(task).constrained() || details_of(task).calls;
  };
  if (tasks.empty() || std::ranges::any_of(tasks, has_other_needs)) return std::nullopt;

  std::map<std::pair<std::vector<std::uint64_t>, std::uint32_t>, std::vector<std::size_t>> alike;
  for (std::size_t i = 0; i < candidates.size(); i++) {
    if (std::popcount(held[i]) > 1) return std::nullopt;
    if (held[i] != 0) alike[{candidates[i].power, candidates[i].cores}].push_back(i);
  }
  std::vector<RoleCandidate> classes;
  SplitSearch::Counts first(roles.size(), std::vector<std::size_t>(alike.size()));
  for (const auto& [key, members] : alike) {
    for (const std::size_t i : members) first[std::countr_zero(held[i])][classes.size()]++;
    classes.push_back(candidates[members.front()]);
  }

  SplitSearch search(tasks, roles, classes);
  const double load = search.load(first);
  if (load == kNeverEnds) return std::nullopt;
  const std::optional<SplitSearch::Counts> counts = search.improve(first, keep_throughput ? load : kNeverEnds);
  if (!counts) return std::nullopt;

  FasterSplit faster{held, search.load(*counts) > load};
  std::size_t of_class = 0;
  for (const auto& [key, members] : alike) {
    auto next = members.begin();
    for (std::size_t role = 0; role < roles.size(); role++)
      for (std::size_t left = (*counts)[role][of_class]; left > 0; left--) faster.held[*next++] = 1u << role;
    of_class++;
  }
  return faster;
}

}  // namespace conclave
