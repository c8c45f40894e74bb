#include "words/auction/ability.hpp"

#include <algorithm>
#include <cmath>

#include "core/distribution.hpp"
#include "core/text/utf8.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

std::optional<std::size_t> cost_column(const std::vector<std::string>& columns, std::string_view task) {
  const auto same_letter = [](char a, char b) { return a == b || (is_letter(a) && (a ^ 0x20) == b); };
  auto found = std::find(columns.begin(), columns.end(), task);
  if (found == columns.end())
    found = std::find_if(columns.begin(), columns.end(), [&](const std::string& column) {
      return std::equal(column.begin(), column.end(), task.begin(), task.end(), same_letter);
    });
  return found == columns.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found - columns.begin()));
}

namespace {

std::optional<Millionths> listed_value(const std::vector<std::string>& columns,
                                       const std::vector<std::optional<Millionths>>& row, const std::string& name,
                                       std::uint64_t number) {
  if (columns.empty() || name == kUnnamedTask) return row[(number - 1) % row.size()];
  const std::optional<std::size_t> column = cost_column(columns, name);
  return column ? row[*column] : std::nullopt;
}

}  // namespace

std::optional<Millionths> KnownCosts::of(const std::string& name, std::uint64_t number) const {
  return listed_value(tasks, costs, name, number);
}

std::optional<Millionths> BidderAbility::quality_at(const AuctionTask& task) const {
  return by_task ? listed_value(by_task->tasks, by_task->qualities, task.name, task.number) : quality;
}

std::optional<Millionths> BidderAbility::cost(const Stream& draws, std::uint64_t auctioneer_key,
                                              const AuctionTask& task) const {
  if (task.calls || (resources && !resources->suffice_for(task.needed()))) return std::nullopt;
  if (by_task && !quality_at(task)) return std::nullopt;
  const auto range = static_cast<std::uint64_t>(cost_most - cost_least);
  std::optional<Millionths> own = known.any()
                                      ? known.of(task.name, task.number)
                                      : cost_least + static_cast<Millionths>(draw_below(
                                                         draws.child(1).child(auctioneer_key).at(task.number), range));
  if (own && place && task.place)
    *own += static_cast<Millionths>(Place::distance(*place, *task.place) * static_cast<double>(way_cost));
  return own;
}

Stream bidder_draws(std::uint64_t seed, std::uint64_t bidder_key) {
  return Stream(seed, "bidder types").child(bidder_key);
}

DoneSo best_done(const AuctionTerms& terms, Millionths cost, Millionths quality) {
  const auto chosen = std::find_if(terms.criteria.begin(), terms.criteria.end(), [](const Criterion& criterion) {
    return criterion.of == Measure::quality && criterion.curve == Curve::root && criterion.worth > 0;
  });
  if (chosen == terms.criteria.end() || cost <= 0 ||
      !make_by_name<MechanismCatalog>(terms.mechanism)->needs_quasi_linear())
    return {cost, quality};
  const auto units = [](Millionths value) { return static_cast<double>(value) / 1e6; };
  const auto rounded = [](double value) { return static_cast<Millionths>(std::floor(value * 1e6 + 0.5)); };
  const double theta = units(cost), root = units(chosen->worth) / (2 * theta);
  const Millionths best = std::clamp(rounded(root * root), chosen->least, chosen->most);
  return {rounded(theta * units(best)), best};
}

}  // namespace conclave
