// A scenario in the making, and the parts of the loader that work on it. Each part reports what is wrong with its own
// section and leaves the others to theirs, so that all errors come out at once.
#pragma once

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/diagnostics.hpp"
#include "core/value.hpp"
#include "simulator/scenario/assumed_values.hpp"
#include "simulator/scenario/files/graph_files.hpp"
#include "simulator/scenario/files/option_tables.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

struct Draft {
  const Value& document;
  OtherFiles& files;
  Diagnostics& diagnostics;
  ScenarioSection section;  ///< the keys as read; agents, faults and checks become their resolved selves
  Scenario scenario;
  DataFiles data{files, scenario, diagnostics};
  OptionTables tables{data};
  GraphFiles graphs{};
  bool roster_complete = false;  ///< every group is well-formed: what depends on who takes part can be judged
  std::vector<std::function<void()>> checks_of_components;  ///< to be made once the roster is complete
  AssumedValues assumed{};
  std::set<std::pair<std::string, std::string>> malformed_components{};  ///< The group and name of each one.
};

void read_platform(Draft& draft);
/// The last host's latency must still be a duration.
void check_spread(const StarPlatform& star, const Value& written, Diagnostics& diagnostics);
void check_network(Draft& draft);
/// Fills the roster.
void read_agents(Draft& draft);
/// Requires the roster. Marks the faulty.
void read_faults(Draft& draft);
/// Applies the rules of core/group_rules.hpp. Requires the faults.
void check_groups(Draft& draft);
void check_times(Draft& draft);
/// Requires the faulty to be marked.
void read_checks(Draft& draft);

inline bool contains(const std::vector<std::string>& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// Splits an entry into the declared keys and the options of its component.
inline void split(const Value& entry, const std::vector<std::string>& declared, Value& keys, Value& options) {
  keys = options = Value::map(entry.at);
  for (const Value::Entry& key : entry.entries) (contains(declared, key.key) ? keys : options).entries.push_back(key);
}

/// Where the document has `key`; nowhere if it has not.
Location place_of(const Value& map, std::string_view key);

/// Reports an empty name, or one that could be mistaken for something else where it is used.
bool check_name(std::string_view name, std::string_view what, Location at, Diagnostics& diagnostics);

/// Configures a component; if its options are well-formed, `check` is called with it once the roster is complete.
/// `options` may be null: then errors point at `named`, where the component is named.
template <class Catalog, class Check>
typename Catalog::Chosen configure(Draft& draft, const std::string& name, const Value* options, Location named,
                                   Check check) {
  const std::size_t errors_before = draft.diagnostics.count();
  auto chosen = Catalog::configure(name, options ? *options : Value::map(named), draft.diagnostics);
  if (draft.diagnostics.count() == errors_before)
    draft.checks_of_components.push_back([check, judge = chosen.check] { check(judge); });
  return chosen;
}

/// Writes the options of a component under its name, unless it has none.
template <class Chosen>
void set_options(Value& map, const Chosen& chosen) {
  if (!chosen.options.entries.empty()) map.set(chosen.name, chosen.options);
}

/// True for a replica that is only off for a time and keeps what it knew: the same as an outage of its host, so it is
/// held to its promises as after one. Elsewhere than in consensus a promise may end with a crash.
bool stays_honest(const BehaviourCatalog::Chosen& behaviour, AgentId id, const Scenario& scenario);

}  // namespace conclave
