#include "tools/explorer/generation/generators.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "simulator/scenario/explore_section.hpp"
#include "tools/explorer/generation/application_faults.hpp"
#include "tools/explorer/generation/consistent_splits.hpp"
#include "tools/explorer/generation/forgeries.hpp"
#include "tools/explorer/generation/hidden_steps.hpp"
#include "tools/explorer/generation/lasting_faults.hpp"
#include "tools/explorer/generation/power_failures.hpp"
#include "tools/explorer/generation/sampler.hpp"
#include "tools/explorer/generation/timed_faults.hpp"
#include "tools/explorer/generation/variations.hpp"
#include "tools/explorer/generation/view_by_view.hpp"

namespace conclave {

namespace {

struct Generator {
  std::string_view name;
  /// Returns nothing if it does not apply.
  std::optional<Schedule> (*draw)(const GeneratorInput&);
  std::vector<std::pair<Mix, std::uint32_t>> weights;
};

/// Each function is described at its declaration. `analysis/search_times.py --parts generators` measures the weights'
/// effect, and `--parts finders` searches each known bug without the generator that found it. With seed 1, these bugs
/// are missed within the limit if a generator is left out:
///
/// - `isolated_leaders`: chained HotStuff
/// - `race`: `restart_clears_vote`
/// - `permanent_crash`: `no_timeout` and `waits_for_all`
/// - `long_outage`: `expires`
/// - `consistent_split`: `majority`
/// - `collusion`: the mutant `hotstuff_counts_heads`
/// - `hidden_step`: the mutant `tendermint_votes_before_sync`
/// - `concealment`: Zyzzyva
/// - `fork`, `twin_at_message` or `fault_sequence`: hBFT, which is close to the limit, so these misses can be chance
///
/// The two mutants were measured with version 0.6.0, and the others with a build between 0.7.0 and 0.8.0. The last two
/// rows come from `--parts published --schedules 15000 --without-generator NAME`. Without `noise`, `fault_at_step` or
/// `forgery`, some bugs take about 2 to 4 times the schedules. The others are kept for these reasons:
///
/// - `variation`, `link_fault`, `views` and `twin_partitions` are the methods `varied`, `by_view` and `twins`.
/// - `disk_fault`, `kill_at_write` and `clock_skew` combine process kills and clock errors with other faults.
/// - Only `segmentation` cuts streams.
/// - `twin_at_message` gives the method `varied` its twins.
/// - `later_views` can produce hBFT's counterexample, which some seeds miss without it.
/// - `late_delivery` finds the three planted bugs in C++ that `fault_at_step` finds, if that is left out.
/// - `fork` gives the method `by_view` its attack with several Byzantine agents.
const std::vector<Generator>& generator_table() {
  using enum Mix;
  static const std::vector<Generator> table{
      {"noise", draw_noise, {{random, 51}}},
      {"fault_sequence", draw_fault_sequence, {{random, 24}}},
      {"race", draw_race, {{random, 25}}},
      {"fault_at_step",
       with_fault_at_step,
       {{timed, 75}, {timed_byzantine, 42}, {walk_start, 21}, {walk, 15}, {walk_held, 15}}},
      {"late_delivery", with_late_delivery, {{timed, 25}, {walk, 6}, {walk_held, 6}}},
      {"variation",
       draw_variation,
       {{varied, 100}, {varied_or_by_view, 33}, {timed_byzantine, 33}, {walk_start, 14}, {walk, 14}, {walk_held, 14}}},
      {"link_fault", with_link_fault, {{addition, 88}, {addition_byzantine, 44}}},
      {"disk_fault", with_disk_fault, {{addition, 100}, {addition_byzantine, 100}}},
      {"twin_at_message", with_twin_at_message, {{addition_byzantine, 24}}},
      {"views", draw_views, {{by_view, 40}, {varied_or_by_view, 27}}},
      {"later_views", with_later_views, {{by_view, 50}, {varied_or_by_view, 33}}},
      {"isolated_leaders", draw_isolated_leaders, {{by_view, 20}, {varied_or_by_view, 20}}},
      {"fork", draw_fork, {{by_view, 18}, {varied_or_by_view, 12}}},
      {"twin_partitions", draw_twin_partitions, {{twins, 100}}},
      {"concealment", draw_concealment, {{timed_byzantine, 17}}},
      {"hidden_step", with_hidden_step, {{walk_start, 65}, {walk, 65}, {walk_held, 65}}},
      {"forgery", with_forgery, {{walk_start, 11}, {walk, 54}, {walk_held, 186}}},
      {"collusion", with_collusion, {{walk_start, 20}}},
      {"clock_skew", with_clock_skew, {{clocks, 100}}},
      {"permanent_crash", with_permanent_crash, {{crashes, 100}}},
      {"long_outage", draw_long_outage, {{outages, 100}}},
      {"consistent_split", draw_consistent_split, {{splits, 100}}},
      {"kill_at_write", with_kill_at_write, {{writes, 100}}},
      {"segmentation", with_segmentation, {{segments, 100}}},
      {"repetition", draw_repetition, {{repeats, 100}}},
  };
  CONCLAVE_ASSERT(std::ranges::equal(table, kSearchGenerators, {}, &Generator::name));
  return table;
}

}  // namespace

Generated generate(Mix mix, const GeneratorInput& input) {
  const std::vector<std::string>& left_out = input.adversary.without_generators;
  std::vector<std::pair<const Generator*, std::uint32_t>> left;
  std::uint64_t total = 0;
  for (const Generator& generator : generator_table()) {
    for (const auto& [in, weight] : generator.weights) {
      if (in != mix || std::ranges::find(left_out, generator.name) != left_out.end()) continue;
      left.emplace_back(&generator, weight);
      total += weight;
    }
  }

  while (total > 0) {
    auto chosen = left.begin();
    for (std::uint64_t rest = input.random.below(total); rest >= chosen->second; ++chosen) rest -= chosen->second;
    if (std::optional<Schedule> drawn = chosen->first->draw(input)) return {std::move(*drawn), chosen->first->name};
    total -= chosen->second;
    left.erase(chosen);
  }
  return {input.parent, {}};
}

}  // namespace conclave
