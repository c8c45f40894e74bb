#include "observers/checkers/auction/lot_optimum.hpp"

#include <algorithm>
#include <limits>

#include "core/assert.hpp"

namespace conclave {

namespace {

/// A row for each task, and a column for each bidder. No entry is negative.
using SavingsByTask = std::vector<std::vector<Millionths>>;

/// Returns the task of each column, or the number of tasks if it has none. Requires at least as many columns as tasks.
std::vector<std::size_t> hungarian_assignment(const SavingsByTask& savings, std::size_t columns) {
  constexpr Millionths kUnreached = std::numeric_limits<Millionths>::max();
  const std::size_t none = savings.size(), start = columns;
  std::vector<std::size_t> task_of(columns + 1, none), previous(columns + 1);
  std::vector<Millionths> task_price(savings.size()), column_price(columns + 1);

  for (std::size_t added = 0; added < savings.size(); added++) {
    // Dijkstra's search on the reduced costs ends at the nearest free column.
    std::vector<Millionths> slack(columns + 1, kUnreached);
    std::vector<bool> is_reached(columns + 1);
    std::size_t at = start;
    task_of[start] = added;
    while (task_of[at] != none) {
      is_reached[at] = true;
      const std::size_t task = task_of[at];
      std::size_t nearest = start;
      for (std::size_t column = 0; column < columns; column++) {
        if (is_reached[column]) continue;
        const Millionths reduced = task_price[task] + column_price[column] - savings[task][column];
        if (reduced < slack[column]) {
          slack[column] = reduced;
          previous[column] = at;
        }
        if (slack[column] < slack[nearest]) nearest = column;
      }

      const Millionths step = slack[nearest];
      for (std::size_t column = 0; column <= columns; column++) {
        if (is_reached[column]) {
          task_price[task_of[column]] -= step;
          column_price[column] += step;
        } else {
          slack[column] -= step;
        }
      }
      at = nearest;
    }

    for (; at != start; at = previous[at]) task_of[at] = task_of[previous[at]];
  }

  task_of.pop_back();
  return task_of;
}

/// Returns for each task the most that a chain of moves gains if that task is vacant. Requires an optimal assignment.
std::vector<Millionths> refill_gains(const SavingsByTask& savings, const std::vector<std::size_t>& task_of) {
  const std::size_t tasks = savings.size();
  std::vector<Millionths> gains(tasks);
  std::vector<std::size_t> holders(tasks);
  for (std::size_t column = 0; column < task_of.size(); column++) {
    if (task_of[column] < tasks) {
      holders[task_of[column]] = column;
      continue;
    }
    for (std::size_t task = 0; task < tasks; task++) gains[task] = std::max(gains[task], savings[task][column]);
  }

  bool has_grown = true;
  for (std::size_t pass = 0; has_grown; pass++) {
    CONCLAVE_ASSERT(pass <= tasks);  // A longer chain would contain a cycle that improves the optimum.
    has_grown = false;
    for (std::size_t to = 0; to < tasks; to++)
      for (std::size_t from = 0; from < tasks; from++) {
        const Millionths gain = gains[from] - savings[from][holders[from]] + savings[to][holders[from]];
        has_grown = has_grown || gain > gains[to];
        gains[to] = std::max(gains[to], gain);
      }
  }
  return gains;
}

}  // namespace

LotOptimum::LotOptimum(const LotSavings& savings, std::size_t tasks) {
  // A column without a bidder stands for leaving a task unassigned.
  const std::size_t columns = std::max(savings.size(), tasks);
  SavingsByTask by_task(tasks, std::vector<Millionths>(columns));
  std::vector<AgentId> bidders;
  for (const auto& [bidder, row] : savings) {
    CONCLAVE_ASSERT(row.size() == tasks);
    for (std::size_t task = 0; task < tasks; task++) by_task[task][bidders.size()] = std::max<Millionths>(0, row[task]);
    bidders.push_back(bidder);
  }

  const std::vector<std::size_t> task_of = hungarian_assignment(by_task, columns);
  const std::vector<Millionths> gains = refill_gains(by_task, task_of);
  for (std::size_t column = 0; column < bidders.size(); column++) {
    const std::size_t task = task_of[column];
    if (task == tasks) continue;
    total_ += by_task[task][column];
    contributions_[bidders[column]] = by_task[task][column] - gains[task];
  }
}

Millionths LotOptimum::contribution(AgentId bidder) const {
  const auto known = contributions_.find(bidder);
  return known == contributions_.end() ? 0 : known->second;
}

}  // namespace conclave
