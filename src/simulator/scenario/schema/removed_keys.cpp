#include "simulator/scenario/schema/removed_keys.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/params.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/expectations/promised_checks.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

namespace {

struct RemovedKey {
  std::string_view name;
  std::string_view beside;  ///< A present key that identifies the tables which had the removed one.
  std::string_view value;   ///< The value that describes today's behaviour. If it is empty, both flags do.
  std::string_view upgrade_step;
};

constexpr RemovedKey kRemovedKeys[] = {
    {"merge_checks", "agents", "true", "remove it; to run only the listed checks, set `promised_checks: false`"},
    {"inconclusive_checks", "agents", "fail",
     "remove it, and name each check that may stay untested in `expect: { checks: { NAME: untested } }`"},
    {"derived_waits", "agents", "actual", "remove it; for a longer wait, state the check's `within`, or `stop_at`"},
    {"random_streams", "agents", "by_name", "remove it; the runs get other random numbers"},
    {"marked_work", "deltas", "true", "remove it, and state a `within` that suits your protocol's own work too"},
    {"derive_limits", "adapt_batches", "true", "remove it, and state the limits that you want, such as `batch_bytes`"},
    {"follow_failover", "extend_retry", "true", "remove it, and state `retry`"},
    {"adaptive_window", "shortest_window", "true", "remove it, and set `close_early: false` or state `bid_window`"},
    {"exact_schedule", "congestion_control", "true", "remove it, and state `jitter` and `congestion_control`"},
    {"demote_managers", "switch_roles", "true", "remove it; the root always demotes a manager that nobody can hear"},
    {"single_computation", "switch_roles", "", ""},
};

// clang-format off
/// Earlier releases gave these kinds, so their stored runs, sweeps and counterexamples can name them.
constexpr std::string_view kFormerWarnings[] = {
    "ambiguous_position", "bidders_tied", "bypassing_library", "default_scale", "empty_selection", "empty_zones",
    "events_while_waiting", "expired_within_bound", "faster_edition", "idle_providers", "idle_sampled_fault",
    "ignored_seed", "invalid_condition", "lost_option", "mismatched_condition", "no_operations", "no_promises",
    "no_workload", "overloaded_host_link", "overloaded_link", "placeholder_tokens", "real_file_changed", "renamed_unit",
    "same_deadline", "sent_after_crash", "session_limit", "signing_cost", "transfers_without_tcp", "truncated_replies",
    "unfinished_application", "unhashed_input", "unlisted_module", "unmatched_column", "unmodelled_limit",
    "unsynced_files_kept", "untested_check", "unused_cores", "unused_disk"};
// clang-format on

/// Null unless the table has lost this key. A user's component can declare an option of the same name.
const RemovedKey* removed_key_of(const ParamTable& table, std::string_view name) {
  const auto* key = std::ranges::find(kRemovedKeys, name, &RemovedKey::name);
  if (key == std::end(kRemovedKeys)) return nullptr;

  const std::vector<std::string> present = table.names();
  return contains(present, key->beside) && !contains(present, key->name) ? key : nullptr;
}

void check_removed_value(const RemovedKey& key, const Value::Entry& entry, Diagnostics& diagnostics) {
  if (key.value.empty() || key.value == "true") {
    const std::optional<bool> flag = ParamType<bool>::read(entry.value, diagnostics);
    if (!flag.has_value() || *flag || key.value.empty()) return;
  } else if (key.value == entry.value.text) {
    return;
  }

  const bool is_from_command_line = entry.value.at.line == 0;
  diagnostics.error(
      is_from_command_line ? entry.value.at : entry.at,
      fmt::format("the key `{0}` has been removed, and every run behaves as with `{0}: {1}`", key.name, key.value),
      std::string(key.upgrade_step));
}

void drop_keys_of_table(Value& options, const ParamTable& table, Diagnostics& diagnostics) {
  std::erase_if(options.entries, [&](const Value::Entry& entry) {
    const RemovedKey* key = removed_key_of(table, entry.key);
    if (key) check_removed_value(*key, entry, diagnostics);
    return key != nullptr;
  });
}

/// Visits the keys that name a component of this kind, and the protocols that such a component embeds.
void drop_keys_of_components(Value& map, std::string_view kind, Diagnostics& diagnostics) {
  for (Value::Entry& entry : map.entries) {
    const ComponentInfo* component = entry.value.is_map() ? find_component(kind, entry.key) : nullptr;
    if (!component) continue;

    drop_keys_of_table(entry.value, *component->params, diagnostics);
    if (component->params->embeds()) drop_keys_of_components(entry.value, ProtocolKind::kName, diagnostics);
  }
}

void drop_keys_of_list(Value* list, std::string_view kind, Diagnostics& diagnostics) {
  if (!list) return;
  for (Value& entry : list->items) drop_keys_of_components(entry, kind, diagnostics);
}

/// Edition 4 had today's defaults, so only the earlier ones get a note.
void drop_edition(Value& document, Diagnostics& diagnostics) {
  const auto entry = std::ranges::find(document.entries, "edition", &Value::Entry::key);
  if (entry == document.entries.end()) return;

  const std::optional<std::uint32_t> edition = ParamType<std::uint32_t>::read(entry->value, diagnostics);
  if (edition && (*edition < 1 || *edition > 4))
    diagnostics.error(entry->value.at, fmt::format("unknown edition: found {}", entry->value.describe()),
                      "remove the key `edition`, because all scenarios have the same defaults");
  else if (edition && *edition < 4)
    diagnostics.note(
        "ignored_edition",
        fmt::format("`edition: {}` has no effect: all scenarios have the same defaults, so the results can "
                    "differ from those of that edition; remove the key",
                    *edition),
        {{"edition", *edition}});

  document.entries.erase(entry);
}

/// No run folder states this key unless its user did.
void drop_flow_above(Value& document, Diagnostics& diagnostics) {
  Value* network = document.find("network");
  if (!network) return;
  const auto entry = std::ranges::find(network->entries, "flow_above", &Value::Entry::key);
  if (entry == network->entries.end()) return;

  if (entry->value.kind != Value::Kind::null)
    diagnostics.error(entry->value.at.line == 0 ? entry->value.at : entry->at,
                      "the key `flow_above` has been removed, because large messages share every link by default",
                      "remove it; to send all messages as SimGrid's flows, write `model: flow`");
  network->entries.erase(entry);
}

/// A stored scenario looks like any other, so a former kind gets a note and no error.
void drop_former_warnings(Value& document, Diagnostics& diagnostics) {
  Value* expect = document.find("expect");
  Value* warnings = expect ? expect->find("warnings") : nullptr;
  if (!warnings) return;

  std::erase_if(warnings->items, [&](const Value& entry) {
    std::string_view kind = entry.text;
    if (kind.starts_with(kOptionalWarning)) kind.remove_prefix(kOptionalWarning.size());
    if (std::ranges::count(kFormerWarnings, kind) == 0) return false;

    const std::string_view step =
        kind == "untested_check" ? ", and write `NAME: untested` under `expect.checks` for such a check" : "";
    diagnostics.note(kNoEffect,
                     fmt::format("`expect.warnings` names `{}`, which no run gives any more; remove it{}", kind, step),
                     {{"option", std::string_view("expect.warnings")}});
    return true;
  });
}

}  // namespace

void drop_removed_keys(Value& document, Diagnostics& diagnostics) {
  drop_edition(document, diagnostics);
  drop_flow_above(document, diagnostics);
  drop_former_warnings(document, diagnostics);
  drop_keys_of_table(document, ScenarioSection::params(), diagnostics);

  drop_keys_of_list(document.find("agents"), ProtocolKind::kName, diagnostics);
  drop_keys_of_list(document.find("agents"), LayerKind::kName, diagnostics);
  drop_keys_of_list(document.find("checks"), CheckerKind::kName, diagnostics);
  drop_keys_of_list(document.find(kPromisedChecksKey), CheckerKind::kName, diagnostics);
}

}  // namespace conclave
