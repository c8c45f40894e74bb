#include "tools/explorer/shrinking/shrink_scenario.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "core/params.hpp"
#include "core/units.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/run/causes/minimiser.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "tools/explorer/shrinking/named_faults.hpp"

namespace conclave {

namespace {

/// Its functions take parts of the document, and change them in place.
struct DocumentShrinker {
  Value document;
  const Roster& roster;
  std::size_t width;
  const FirstThatShows& first_that_shows;
  bool reduced = true;

  /// `items` are the elements that `list` stands for.
  void minimise_list(Value& list, const std::vector<Value>& items, bool may_be_empty) {
    minimise(all_positions(items.size()), width, [&](const std::vector<Positions>& batch) {
      std::vector<Value> lists(batch.size(), Value::list());
      for (std::size_t i = 0; i < batch.size(); i++)
        for (const std::size_t position : batch[i]) lists[i].items.push_back(items[position]);
      return may_be_empty || !batch.front().empty() ? replace(list, lists) : std::nullopt;
    });
  }

  /// Replaces the part by the first candidate with which the document fails, and returns that candidate's position.
  std::optional<std::size_t> replace(Value& part, std::vector<Value> candidates) {
    std::vector<Value> documents;
    for (Value& candidate : candidates) {
      std::swap(part, candidate);
      documents.push_back(document);
      std::swap(part, candidate);
    }

    const std::optional<std::size_t> first = first_that_shows(documents);
    if (first) part = std::move(candidates[*first]);
    reduced = reduced || first;
    return first;
  }

  void minimise_fault_lists() {
    for (const char* key : {"faults", "outages"})
      if (Value* list = document.find(key)) minimise_list(*list, std::vector(list->items), true);
  }

  /// Removes the agents before the last needed one in blocks that double and then halve, and repeats that for the next
  /// needed one. Many agents usually matter by their number, as for a quorum, so that each is needed and trying them
  /// all would cost a run each. It therefore ends after a few needed agents in a row. Returns the agents that are left.
  std::vector<Value> bisect_agents(Value& list, std::vector<Value> names) {
    constexpr int kNeededInRowMax = 3;
    std::size_t open = names.size();  // the names from here on are needed
    const auto remove = [&](std::size_t first, std::size_t count) {
      std::vector<Value> rest = names;
      const auto begin = rest.begin() + static_cast<std::ptrdiff_t>(first);
      rest.erase(begin, begin + static_cast<std::ptrdiff_t>(count));
      if (count == 0 || rest.empty() || !replace(list, {Value::list(rest)})) return false;
      names = std::move(rest);
      open -= count;
      return true;
    };

    for (int needed_in_row = 0; open > 0 && names.size() > kFewAgents;) {
      bool doubles = true;
      for (std::size_t block = 1; block > 0; block = std::min(doubles ? 2 * block : block / 2, open)) {
        const bool removed = remove(open - block, block);
        doubles = doubles && removed;
        if (removed) needed_in_row = 0;
      }
      if (open > 0) open--;
      if (++needed_in_row < kNeededInRowMax) continue;
      if (!remove(0, open / 2) && !remove(open / 2, open - open / 2)) break;
      needed_in_row = 0;
    }
    return names;
  }

  /// Lowers a duration to within 1/8 of the least value that fails, but not to `passes`.
  void bisect_duration(Value& map, std::string_view key, Duration passes) {
    constexpr int kTrialsMax = 12;
    std::optional<Duration> fails = duration_at(map, key);
    for (int trials = 0; fails && *fails - passes > *fails / 8 && trials < kTrialsMax; trials++) {
      const Duration tried = std::chrono::ceil<std::chrono::milliseconds>(passes + (*fails - passes) / 2);
      if (tried >= *fails) return;
      if (replace(*map.find(key), {Value::scalar(text(tried))})) {
        *fails = tried;
      } else {
        passes = tried;
      }
    }
  }

  /// Makes all later trials cheaper. No fault may begin after `stop_at`, and neither may `heal_at` or a time series.
  void shorten_run() {
    Value* groups = document.find("agents");
    if (!groups) return;

    Duration planned = duration_at(document, "heal_at").value_or(Duration::zero());
    if (const Value* series = document.find("over_time"))
      planned = std::max(planned, duration_at(*series, "after").value_or(planned));
    for (const ListedFault& fault : list_faults(document)) planned = std::max(planned, fault.window.from - kStartOfRun);

    for (Value& group : groups->items)
      if (Value* workload = group.is_map() ? group.find("workload") : nullptr)
        bisect_duration(*workload, "duration", Duration::zero());
    bisect_duration(document, "stop_at", planned);
  }

  /// Minimises the selections of agents in a fault, and its lists of rules.
  void narrow(Value& fault) {
    for (auto& [key, at, value] : fault.entries) {
      if (key == "agents" || key == "senders" || key == "receivers") {
        std::vector<Value> names;
        Diagnostics none;
        for (const AgentRange range : select_agents(value, roster, none))
          for (const AgentId id : range) names.push_back(Value::scalar(roster.name(id), true));
        if (names.size() > kFewAgents) names = bisect_agents(value, std::move(names));
        if (names.size() <= kFewAgents) minimise_list(value, names, false);
      } else if (!value.items.empty() && value.items.front().is_map()) {
        minimise_list(value, std::vector(value.items), true);
        for (Value& rule : value.items) narrow(rule);
      }
    }
  }

  /// Reduces the requests until one fewer no longer fails.
  void bisect_requests(Value& group) {
    Value* workload = group.is_map() ? group.find("workload") : nullptr;
    Value* requests = workload && workload->is_map() ? workload->find("requests") : nullptr;
    if (!requests) return;

    Diagnostics none;
    std::uint64_t passing = 0, failing = ParamType<std::uint64_t>::read(*requests, none).value_or(0);
    const auto attempt = [&](std::uint64_t count) {
      if (count <= passing || count >= failing) return;
      if (replace(*requests, {Value::scalar(std::to_string(count))})) {
        failing = count;
      } else {
        passing = count;
      }
    };

    attempt(1);            // most failures need one request
    attempt(failing - 1);  // and after an earlier bisection, all that are left
    while (failing - passing > 1) attempt(passing + (failing - passing) / 2);
  }
};

}  // namespace

Value remove_needless_faults(Value document, const Roster& roster, std::size_t width,
                             const FirstThatShows& first_that_shows) {
  DocumentShrinker shrinker{std::move(document), roster, width, first_that_shows};
  shrinker.minimise_fault_lists();
  return std::move(shrinker.document);
}

Value shrink_document(Value document, const Roster& roster, std::size_t width, const FirstThatShows& first_that_shows) {
  DocumentShrinker shrinker{std::move(document), roster, width, first_that_shows};
  for (bool shortens = roster.size() > kFewAgents; shrinker.reduced; shortens = false) {
    shrinker.minimise_fault_lists();
    if (shortens) shrinker.shorten_run();

    shrinker.reduced = false;
    if (Value* groups = shrinker.document.find("agents"))
      for (Value& group : groups->items) shrinker.bisect_requests(group);
    if (Value* faults = shrinker.document.find("faults"))
      for (Value& fault : faults->items) shrinker.narrow(fault);
  }
  return std::move(shrinker.document);
}

}  // namespace conclave
