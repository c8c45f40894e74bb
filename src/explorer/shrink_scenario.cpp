#include "explorer/shrink_scenario.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <utility>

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

void ask_less(const Value& document, Documents& smaller) {
  const Value* groups = document.find("agents");
  for (std::size_t i = 0; groups && i < groups->items.size(); i++) {
    const Value* workload = groups->items[i].is_map() ? groups->items[i].find("workload") : nullptr;
    const Value* requests = workload && workload->is_map() ? workload->find("requests") : nullptr;
    if (!requests || !requests->is_scalar()) continue;
    const unsigned long long count = std::strtoull(requests->text.c_str(), nullptr, 10);
    for (const unsigned long long fewer : {1ull, count / 4, count / 2, count - 1}) {
      if (fewer == 0 || fewer >= count) continue;
      Value changed = document;
      changed.find("agents")->items[i].find("workload")->set("requests", Value::scalar(fmt::format("{}", fewer)));
      smaller.push_back(std::move(changed));
    }
  }
}

}  // namespace

Value shrink_document(Value document, const Roster& roster, const FirstThatShows& first_that_shows) {
  while (true) {
    Documents smaller;
    for (const std::string_view key : kLists) leave_out_entries(document, key, smaller);
    ask_less(document, smaller);
    narrow(document, roster, smaller);
    const std::optional<std::size_t> next = first_that_shows(smaller);
    if (!next) return document;
    document = std::move(smaller[*next]);
  }
}

}  // namespace conclave
