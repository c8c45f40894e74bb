#include "words/auction/ability.hpp"

#include <algorithm>
#include <cmath>

#include "core/distribution.hpp"
#include "core/text/text_forms.hpp"
#include "words/auction/joined_columns.hpp"
#include "words/auction/rules.hpp"

namespace conclave {

namespace {

bool is_same_column_name(std::string_view first, std::string_view second) {
  return normalised(first, TextForm::caseless) == normalised(second, TextForm::caseless);
}

/// FNV-1a of the name without letter case.
std::uint32_t column_name_hash(std::string_view name) {
  std::uint32_t hash = 2'166'136'261;
  for (const char letter : normalised(name, TextForm::caseless))
    hash = (hash ^ static_cast<unsigned char>(letter)) * 16'777'619U;
  return hash;
}

std::optional<Millionths> listed_value(const std::vector<std::string>& columns, const CostColumnIndex& column_index,
                                       const std::vector<std::optional<Millionths>>& row, const std::string& name,
                                       std::uint64_t number) {
  if (columns.empty() || name == kUnnamedTask) return row[(number - 1) % row.size()];
  const std::optional<std::size_t> column = column_index.find(columns, name);
  return column ? row[*column] : std::nullopt;
}

}  // namespace

std::optional<std::size_t> cost_column(const std::vector<std::string>& columns, std::string_view task) {
  auto found = std::find(columns.begin(), columns.end(), task);
  if (found == columns.end())
    found = std::ranges::find_if(columns, [&](const std::string& column) { return is_same_column_name(column, task); });
  return found == columns.end() ? std::nullopt : std::optional(static_cast<std::size_t>(found - columns.begin()));
}

CostColumnIndex::CostColumnIndex(const std::vector<std::string>& columns) {
  entries_.reserve(columns.size());
  for (std::uint32_t column = 0; column < columns.size(); column++)
    entries_.emplace_back(column_name_hash(columns[column]), column);
  std::ranges::sort(entries_);
}

std::optional<std::size_t> CostColumnIndex::find(const std::vector<std::string>& columns, std::string_view task) const {
  if (entries_.size() != columns.size()) return cost_column(columns, task);

  const std::uint32_t hash = column_name_hash(task);
  std::optional<std::size_t> similar;
  auto entry = std::ranges::lower_bound(entries_, std::pair(hash, std::uint32_t{0}));
  for (; entry != entries_.end() && entry->first == hash; ++entry) {
    if (columns[entry->second] == task) return entry->second;
    if (!similar && is_same_column_name(columns[entry->second], task)) similar = entry->second;
  }

  return similar ? similar : cost_column(columns, task);  // A caller may have renamed columns since.
}

std::optional<Millionths> KnownCosts::of(const std::string& name, std::uint64_t number) const {
  return listed_value(tasks, task_index, costs, name, number);
}

Millionths TimeCost::of(std::uint64_t operations) const {
  constexpr double kSecondsPerHour = 3600;
  const double hours = static_cast<double>(operations) / static_cast<double>(performance) / kSecondsPerHour;
  return std::llround(std::min(hours * static_cast<double>(price), static_cast<double>(kMillionthsMax)));
}

std::optional<Millionths> BidderAbility::quality_at(const AuctionTask& task) const {
  if (!by_task) return quality;

  if (task.name == kUnnamedTask && !known.tasks.empty()) {
    const std::size_t of_cost = (task.number - 1) % known.tasks.size();
    if (const auto column =
            joined_quality_column(known.tasks, known.task_index, of_cost, by_task->tasks, by_task->task_index))
      return by_task->qualities[*column];
  }
  return listed_value(by_task->tasks, by_task->task_index, by_task->qualities, task.name, task.number);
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

  if (own && time_cost) *own += time_cost->of(task.operations);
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
