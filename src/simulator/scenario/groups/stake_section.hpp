// `stake` of a group: its keys, and the part of the loader that turns them into weights.
//
// Amounts can come from distributions, and from tables with 20 or more digits. The loader resolves every form to
// integers, and every selection by share to names, because the search and `conclave shrink` run a loaded scenario with
// other seeds.
//
// Sampled amounts are scaled to a mean of 1,000,000, and rounded to integers of at least 1.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/options/row_filter.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Draft;

enum class StakeLaw : std::uint8_t { equal, uniform, exponential, pareto, lognormal, zipf };
enum class StakeRows : std::uint8_t { all, first, largest };

struct StakeColumnsSection {
  std::optional<std::string> stake, host;
  static const ParamTable& params();
};

/// A list, a distribution or a table. The resolved scenario always has the list of the weights.
struct StakeSection {
  std::optional<StakeLaw> distribution;
  std::optional<Factor> shape;
  std::optional<std::uint64_t> seed;
  std::optional<std::string> file;
  std::optional<std::string> column;
  std::optional<std::string> host_column;
  std::optional<StakeColumnsSection> columns;  ///< reading it sets `column` and `host_column`
  RowFilter where;
  StakeRows rows = StakeRows::all;
  Value written;                       ///< the list, or the map of the keys above
  std::vector<std::uint64_t> weights;  ///< the weight of each rank, which complete_stake() sets
  long exponent = 0;                   ///< a weight is its amount times ten to this power
  static const ParamTable& params();
};

/// Computes the weights of the roster's last group and adds them to it. Reports a protocol that counts no stake.
/// With `host_column`, it also sets the group's `hosts`.
void complete_stake(GroupSection& group, Draft& draft);

/// Writes the weights that were sampled for the scenario, and the members that its faults select by stake, into the
/// document that it was loaded from. The document then has the same ones with any seed.
void pin_stake(Value& document, const Scenario& scenario);

template <>
struct ParamType<std::shared_ptr<const StakeSection>> {
  static std::string name() { return "list of amounts, or section"; }
  static std::string schema();
  static std::optional<std::shared_ptr<const StakeSection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const StakeSection>& stake) {
    return stake ? ParamType<std::vector<std::uint64_t>>::write(stake->weights) : Value();
  }
};

template <>
struct SectionOf<std::shared_ptr<const StakeSection>> : SectionOf<StakeSection> {};

}  // namespace conclave
