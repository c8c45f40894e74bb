#include "explorer/shrink_scenario.hpp"

#include <string>
#include <utility>

#include "core/params.hpp"
#include "run/causes/minimiser.hpp"
#include "scenario/selection.hpp"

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

  /// By the first candidate with which the document fails.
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

  /// Minimises the selections of agents in a fault, and its lists of rules.
  void narrow(Value& fault) {
    for (auto& [key, at, value] : fault.entries) {
      if (key == "agents" || key == "senders" || key == "receivers") {
        std::vector<Value> names;
        Diagnostics none;
        for (const AgentRange range : select_agents(value, roster, none))
          for (const AgentId id : range) names.push_back(Value::scalar(roster.name(id), true));
        minimise_list(value, names, false);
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
      if (count > passing && count < failing)
        (replace(*requests, {Value::scalar(std::to_string(count))}) ? failing : passing) = count;
    };
    attempt(1);            // most failures need one request
    attempt(failing - 1);  // and after an earlier bisection, all that are left
    while (failing - passing > 1) attempt(passing + (failing - passing) / 2);
  }
};

}  // namespace

Value shrink_document(Value document, const Roster& roster, std::size_t width, const FirstThatShows& first_that_shows) {
  DocumentShrinker shrinker{std::move(document), roster, width, first_that_shows};
  while (shrinker.reduced) {
    for (const char* key : {"faults", "outages"})
      if (Value* list = shrinker.document.find(key)) shrinker.minimise_list(*list, std::vector(list->items), true);
    shrinker.reduced = false;
    if (Value* groups = shrinker.document.find("agents"))
      for (Value& group : groups->items) shrinker.bisect_requests(group);
    if (Value* faults = shrinker.document.find("faults"))
      for (Value& fault : faults->items) shrinker.narrow(fault);
  }
  return std::move(shrinker.document);
}

}  // namespace conclave
