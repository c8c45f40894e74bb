#include "explorer/shrink_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/params.hpp"
#include "scenario/selection.hpp"

namespace conclave {

namespace {

/// Lists of which any part can go, and within their entries selections of agents that can be narrowed.
constexpr std::string_view kLists[] = {"faults", "outages"};
constexpr std::string_view kSelections[] = {"agents", "senders", "receivers"};

using Documents = std::vector<Value>;

/// Parts of a list, halves first, then smaller ones: what is not needed goes in a few large steps.
template <class Without>
void each_part(std::size_t size, Without without) {
  for (std::size_t length = (size + 1) / 2; length > 0; length = length == 1 ? 0 : (length + 1) / 2)
    for (std::size_t first = 0; first < size; first += length) without(first, std::min(length, size - first));
}

void leave_out_entries(const Value& document, std::string_view key, Documents& smaller) {
  const Value* list = document.find(key);
  if (!list || !list->is_list()) return;
  each_part(list->items.size(), [&](std::size_t first, std::size_t count) {
    Value changed = document;
    std::vector<Value>& items = changed.find(key)->items;
    items.erase(items.begin() + static_cast<std::ptrdiff_t>(first),
                items.begin() + static_cast<std::ptrdiff_t>(first + count));
    smaller.push_back(std::move(changed));
  });
}

std::vector<AgentId> chosen_agents(const Value& selection, const Roster& roster) {
  std::vector<AgentId> agents;
  Diagnostics none;
  for (const AgentRange range : select_agents(selection, roster, none))
    for (const AgentId id : range) agents.push_back(id);
  return agents;
}

void narrow(const Value& document, const Roster& roster, Documents& smaller) {
  const Value* faults = document.find("faults");
  if (!faults || !faults->is_list()) return;
  for (std::size_t i = 0; i < faults->items.size(); i++) {
    for (const std::string_view key : kSelections) {
      const Value* selection = faults->items[i].is_map() ? faults->items[i].find(key) : nullptr;
      if (!selection) continue;
      const std::vector<AgentId> agents = chosen_agents(*selection, roster);
      if (agents.size() < 2) continue;
      each_part(agents.size(), [&](std::size_t first, std::size_t count) {
        Value left = Value::list();
        for (std::size_t j = 0; j < agents.size(); j++)
          if (j < first || j >= first + count) left.items.push_back(Value::scalar(roster.name(agents[j]), true));
        Value changed = document;
        changed.find("faults")->items[i].set(std::string(key), std::move(left));
        smaller.push_back(std::move(changed));
      });
    }
  }
}

/// The number of requests of the group at this position, or nullptr.
Value* requests_of(Value& document, std::size_t position) {
  Value& group = document.find("agents")->items[position];
  Value* workload = group.is_map() ? group.find("workload") : nullptr;
  Value* requests = workload && workload->is_map() ? workload->find("requests") : nullptr;
  return requests && requests->is_scalar() ? requests : nullptr;
}

/// Reduces the requests of one group until one fewer no longer fails. Returns whether it removed any.
bool bisect_requests(Value& document, std::size_t position, const FirstThatShows& first_that_shows) {
  const Value* written = requests_of(document, position);
  Diagnostics none;
  const std::uint64_t before = written ? ParamType<std::uint64_t>::read(*written, none).value_or(0) : 0;
  std::uint64_t passing = 0, failing = before;
  const auto attempt = [&](std::uint64_t count) {
    if (count <= passing || count >= failing) return;
    Documents changed{document};
    *requests_of(changed.front(), position) = Value::scalar(fmt::format("{}", count));
    const bool fails = first_that_shows(changed).has_value();
    (fails ? failing : passing) = count;
    if (fails) document = std::move(changed.front());
  };
  attempt(1);           // most failures need one request
  attempt(before - 1);  // and after an earlier bisection, all that are left
  while (failing - passing > 1) attempt(passing + (failing - passing) / 2);
  return failing < before;
}

/// Replaces the document with the first of its variants that fails, until none does. Returns whether any did.
template <class Variants>
bool reduce(Value& document, const FirstThatShows& first_that_shows, Variants variants) {
  for (bool reduced = false;; reduced = true) {
    Documents smaller;
    variants(smaller);
    const std::optional<std::size_t> next = first_that_shows(smaller);
    if (!next) return reduced;
    document = std::move(smaller[*next]);
  }
}

}  // namespace

Value shrink_document(Value document, const Roster& roster, const FirstThatShows& first_that_shows) {
  const Value* groups = document.find("agents");
  const std::size_t group_count = groups ? groups->items.size() : 0;
  for (bool reduced = true; reduced;) {
    reduce(document, first_that_shows, [&](Documents& smaller) {
      for (const std::string_view key : kLists) leave_out_entries(document, key, smaller);
    });
    reduced = false;
    for (std::size_t i = 0; i < group_count; i++) reduced = bisect_requests(document, i, first_that_shows) || reduced;
    reduced =
        reduce(document, first_that_shows, [&](Documents& smaller) { narrow(document, roster, smaller); }) || reduced;
  }
  return document;
}

}  // namespace conclave
