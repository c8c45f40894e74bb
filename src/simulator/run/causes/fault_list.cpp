#include "simulator/run/causes/fault_list.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>

#include "core/component.hpp"
#include "core/faults/fault_traits.hpp"
#include "core/host/clock_options.hpp"
#include "core/link_rule.hpp"
#include "core/params.hpp"
#include "core/text/join_text.hpp"
#include "core/text/utf8.hpp"
#include "core/units.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/groups/selection.hpp"

namespace conclave {

namespace {

std::string plain_text(const Value& value, std::string_view separator) {
  if (!value.is_list()) return value.is_scalar() ? value.text : flow_text(value);
  if (std::optional<std::string> summary = summary_of_names(value)) return std::move(*summary);
  std::vector<std::string> items;
  items.reserve(value.items.size());
  for (const Value& item : value.items) items.push_back(plain_text(item, ", "));
  return join_text(items, separator);
}

/// Returns an empty text if the key is missing or has an empty value.
std::string entry_text(const Value& entry, std::string_view key, std::string_view separator = ", ") {
  const Value* value = entry.is_map() ? entry.find(key) : nullptr;
  return !value || value->kind == Value::Kind::null ? std::string() : plain_text(*value, separator);
}

std::optional<Time> entry_time(const Value& entry, std::string_view key) {
  const Value* value = entry.is_map() ? entry.find(key) : nullptr;
  Diagnostics none;
  const std::optional<Duration> time = value ? ParamType<Duration>::read(*value, none) : std::nullopt;
  return time ? std::optional(Time(*time)) : std::nullopt;
}

/// Lists the fault's options that are quantities, except for its times and for defaults that change nothing.
std::string amounts_text(const Value& entry, std::string_view kind, const std::string& name) {
  constexpr std::array<std::string_view, 4> kTimes{"at", "from", "until", "lasts"};
  constexpr std::array<std::string_view, 6> kNeutral{"0", "1", "0ns", "0s", "0%", "100%"};
  const ComponentInfo* component = find_component(kind, name);
  if (!component) return {};

  std::string amounts;
  for (const ParamTable::Param& option : component->params->params()) {
    const Value* value = entry.find(option.name);
    if (value && value->is_map()) value = value->find("mean");  // It can be a random duration.
    if (!value || value->text.empty() || !(is_digit(value->text.front()) || value->text.front() == '-')) continue;

    const bool is_neutral = value->text == option.default_value && std::ranges::count(kNeutral, value->text) > 0;
    if (!is_neutral && std::ranges::count(kTimes, option.name) == 0)
      amounts += fmt::format(", {} {}", option.name, value->text);
  }
  return amounts;
}

/// Says which messages an isolation drops, unless it drops all.
std::string isolation_scope_text(const Value& entry) {
  std::string scope;
  for (const std::string_view key : {"peers", "direction", "kinds"}) {
    const std::string value = entry_text(entry, key, " and ");
    if (!value.empty() && !(key == "direction" && value == "both")) scope += fmt::format(", {} {}", key, value);
  }
  return scope;
}

/// A link rule that loses messages ends at `heal_at`. The trait of a user's rule does not prove that it does.
void end_at_healing(ListedFault& fault, const Value& resolved) {
  const Time healed = entry_time(resolved, "heal_at").value_or(kStartOfRun);
  if (fault.type != ListedFault::Type::link || fault.window.until != kNever || healed <= fault.window.from) return;
  const ComponentInfo* rule = find_component(LinkKind::kName, fault.name);
  if (!rule || !rule->built_in || !rule->traits.fault.loses_messages) return;

  fault.window.until = healed;
  fault.when += " until " + rounded(healed - kStartOfRun);
}

}  // namespace

ListedFault listed_fault(const Value& entry, bool outage) {
  ListedFault fault;
  const auto add = [&](std::string_view words, std::string_view key, std::string_view separator = ", ") {
    if (const std::string value = entry_text(entry, key, separator); !value.empty())
      fault.what += fmt::format(" {} {}", words, value);
  };

  if (outage) {
    fault.type = ListedFault::Type::outage;
    fault.what = "outage";
    add("of host", "host");
    add("of link", "link");
  } else if (fault.name = entry_text(entry, "link"); !fault.name.empty()) {
    fault.type = ListedFault::Type::link;
    fault.what = fault.name;
    if (entry_text(entry, "probability") != "100%") add("of", "probability");
    add("of", "kinds");
    add("at", "agents");
    add("between", "between", " and ");
    add("from", "senders");
    add("to", "receivers");
    fault.amounts = amounts_text(entry, LinkKind::kName, fault.name);
  } else {
    fault.what = fault.name = entry_text(entry, "behaviour");
    // Most behaviours are named by a verb or an adjective, which cannot stand before "of".
    const BenignFault kind = benign_fault(fault.name);
    const bool is_noun = kind == BenignFault::stop || kind == BenignFault::pause;
    fault.what += (is_noun ? " of " : ": ") + entry_text(entry, "agents");
    fault.amounts = amounts_text(entry, BehaviourKind::kName, fault.name);
    if (kind == BenignFault::isolation) fault.amounts += isolation_scope_text(entry);
  }

  const std::optional<Time> at = entry_time(entry, "at"), until = entry_time(entry, "until");
  fault.window = {at.value_or(entry_time(entry, "from").value_or(kStartOfRun)), until.value_or(kNever)};
  if (fault.window.from > kStartOfRun)
    fault.when = fmt::format(" {} {}", at && !until ? "at" : "from", rounded(fault.window.from - kStartOfRun));
  if (until) fault.when += " until " + rounded(*until - kStartOfRun);
  if (const std::optional<Time> lasts = entry_time(entry, "lasts"); at && lasts)
    fault.window.until = *at + (*lasts - kStartOfRun);
  fault.selective = !entry_text(entry, "when").empty();
  return fault;
}

std::vector<ListedFault> list_faults(const Value& resolved) {
  std::vector<ListedFault> faults;
  for (const std::string_view section : {"faults", "outages"}) {
    const Value* entries = resolved.is_map() ? resolved.find(section) : nullptr;
    for (std::size_t i = 0; entries && i < entries->items.size(); i++) {
      faults.push_back(listed_fault(entries->items[i], section == "outages"));
      faults.back().entry = fmt::format("{}[{}]", section, i);
      end_at_healing(faults.back(), resolved);
    }
  }
  return faults;
}

std::optional<Value> neutral_fault(Value entry) {
  const std::vector<std::string> errors = ClockErrorOptions::params().names();
  const auto is_error = [&](const Value::Entry& option) { return std::ranges::count(errors, option.key) > 0; };
  if (!is_clock_fault(entry_text(entry, "behaviour")) || std::erase_if(entry.entries, is_error) == 0)
    return std::nullopt;
  return entry;
}

}  // namespace conclave
