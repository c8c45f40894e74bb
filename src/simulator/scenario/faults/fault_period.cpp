#include "simulator/scenario/faults/fault_period.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string_view>

#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/faults/switched_off.hpp"

namespace conclave {

namespace {

void erase_key(Value& map, std::string_view key) {
  std::erase_if(map.entries, [key](const Value::Entry& entry) { return entry.key == key; });
}

/// Reports the second key and removes it, if the entry has both.
void require_one_of(Value& entry, std::string_view first, std::string_view second, Diagnostics& diagnostics) {
  if (!entry.find(first) || !entry.find(second)) return;
  diagnostics.error(place_of(entry, second), fmt::format("this fault has both `{}` and `{}`", first, second),
                    "expected at most one of them");
  erase_key(entry, second);
}

void rename_key(Value& map, std::string_view key, std::string_view name) {
  std::ranges::find(map.entries, key, &Value::Entry::key)->key = name;
}

void replace_lasts(Value& entry, Diagnostics& diagnostics) {
  const Value* start = entry.find("at") ? entry.find("at") : entry.find("from");
  Value& lasts = *entry.find("lasts");
  if (!start && entry.find("when"))
    diagnostics.error(lasts.at, "`lasts` needs a start time, because `when` only selects the messages of this fault",
                      "add `from`, or leave out `lasts`");

  Diagnostics reported_later;
  const Duration begins = start ? ParamType<Duration>::read(*start, reported_later).value_or(Duration{}) : Duration{};
  const std::optional<Duration> length = ParamType<Duration>::read(lasts, diagnostics);
  // An invalid length is reported once, and an entry with a length of zero is left out, so any valid end will do.
  lasts.text = text(std::min(begins + std::max(length.value_or(Duration{}), Duration(1)), kLongestDuration));
  lasts.kind = Value::Kind::scalar;
  rename_key(entry, "lasts", "until");
}

Value translate_period(Value entry, const std::vector<std::string>& declared, Diagnostics& diagnostics) {
  for (const std::string& alias : period_aliases(declared)) {
    const std::string_view key = period_key(alias);
    require_one_of(entry, key, alias, diagnostics);
    if (!entry.find(alias)) continue;

    if (alias == "lasts") {
      replace_lasts(entry, diagnostics);
    } else {
      rename_key(entry, alias, key);
    }
  }
  return entry;
}

/// Reports the keys of a period that this fault cannot have, and removes them.
void refuse_period(Value& fault, const std::string& name, const std::vector<std::string>& declared,
                   Diagnostics& diagnostics) {
  const bool begins = contains(declared, "at") || contains(declared, "from");
  for (const std::string_view key : {"at", "from", "until", "lasts"}) {
    if (!fault.find(key) || contains(declared, key)) continue;
    diagnostics.error(place_of(fault, key), fmt::format("`{}` {}, so it has no `{}`", name,
                                                        begins ? "does not end" : "applies to the whole run", key));
    erase_key(fault, key);
  }
}

}  // namespace

std::vector<std::string> period_aliases(const std::vector<std::string>& declared) {
  std::vector<std::string> aliases;
  if (contains(declared, "at") != contains(declared, "from"))
    aliases.emplace_back(contains(declared, "at") ? "from" : "at");
  if (contains(declared, "until") && !contains(declared, "lasts")) aliases.emplace_back("lasts");
  return aliases;
}

std::vector<std::string> with_period_aliases(std::vector<std::string> declared) {
  for (std::string& alias : period_aliases(declared)) declared.push_back(std::move(alias));
  return declared;
}

const ComponentInfo* restart_instead_of(const ComponentInfo& behaviour) {
  if (behaviour.traits.fault.kind != BenignFault::stop) return nullptr;
  const std::vector<std::string> needed = behaviour.params->names();
  if (contains(needed, "until") || contains(needed, "lasts")) return nullptr;

  for (const ComponentInfo& other : all_components()) {
    const FaultTraits& fault = other.traits.fault;
    if (fault.kind != BenignFault::restart || fault.state_option.empty() || other.family != behaviour.family) continue;
    const std::vector<std::string> names = other.params->names();
    if (std::ranges::all_of(needed, [&](const std::string& name) { return contains(names, name); })) return &other;
  }
  return nullptr;
}

Value with_declared_period(const Value& fault, Diagnostics& diagnostics) {
  if (!fault.is_map()) return fault;
  const Value* link = fault.find("link");
  const Value* name = link ? link : fault.find("behaviour");
  const ComponentInfo* component =
      name ? find_component(link ? LinkKind::kName : BehaviourKind::kName, name->text) : nullptr;
  if (!component && !link) return fault;

  const bool ends = fault.find("until") || fault.find("lasts");
  if (const ComponentInfo* restart = ends && !link ? restart_instead_of(*component) : nullptr) {
    Value restarting = fault;
    restarting.find("behaviour")->text = restart->name;
    return with_declared_period(restarting, diagnostics);
  }

  std::vector<std::string> declared = component ? component->params->names() : std::vector<std::string>{};
  if (link) declared.insert(declared.end(), {"from", "until"});
  Value translated = translate_period(fault, declared, diagnostics);
  refuse_period(translated, name->text, declared, diagnostics);
  return translated;
}

Value with_declared_outage_periods(const Value& document, Diagnostics& diagnostics) {
  Value translated = document;
  if (Value* outages = translated.is_map() ? translated.find("outages") : nullptr) {
    std::erase_if(outages->items, [](const Value& outage) { return has_zero_length(outage) && !outage.find("until"); });
    for (Value& outage : outages->items)
      if (outage.is_map()) outage = translate_period(outage, OutageSection::params().names(), diagnostics);
  }
  return translated;
}

}  // namespace conclave
