#include "simulator/run/waits/waits_json.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>
#include <vector>

#include "core/results/result_detail.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

using WaitsJson = nlohmann::ordered_json;
/// The divisions of one object, with their keys.
using KeyedBreakdowns = std::vector<std::pair<const char*, const WaitBreakdown*>>;
/// The time of one item in each division.
using ItemTimes = std::array<std::int64_t, 3>;

/// The lists of faults have at most so many entries, because every agent of a large group can fail.
constexpr std::size_t kListedCircumstancesMax = 20;

constexpr std::array<std::string_view, 8> kCircumstanceNames{"",          "down", "paused", "slow_steps",
                                                             "slow_disk", "lost", "cut",    "delayed"};

void add_item_times(const ItemTimes& times, ItemTimes& sum) {
  for (std::size_t i = 0; i < sum.size(); i++) sum[i] += times[i];
}

void put_item_times(const ItemTimes& times, const KeyedBreakdowns& breakdowns, WaitsJson& entry) {
  for (std::size_t i = 0; i < breakdowns.size(); i++) entry[breakdowns[i].first] = times[i];
}

/// Orders entries by their times, the longest first.
template <class Key>
std::vector<std::pair<Key, ItemTimes>> longest_first(const std::map<Key, ItemTimes>& entries) {
  std::vector<std::pair<Key, ItemTimes>> sorted(entries.begin(), entries.end());
  std::stable_sort(sorted.begin(), sorted.end(), [](const auto& a, const auto& b) { return a.second > b.second; });
  return sorted;
}

/// Sets a list of the items, which all have a circumstance.
void put_circumstances(const RunPaths& paths, const std::map<WaitItem, ItemTimes>& items,
                       const KeyedBreakdowns& breakdowns, const std::string& key, WaitsJson& object) {
  WaitsJson list = WaitsJson::array();
  for (const auto& [item, times] : longest_first(items)) {
    if (list.size() == kListedCircumstancesMax) break;
    const auto& [what, agent, fault] = item.beside;
    WaitsJson entry = WaitsJson::object();
    if (item.part != WaitPart::timer && item.part != WaitPart::waiting) entry["part"] = name_of(item.part);
    entry["position"] = fault == kNoFaultEntry ? WaitsJson() : WaitsJson(fault);
    entry["what"] = kCircumstanceNames[static_cast<std::size_t>(what)];
    entry["agent"] = agent == kNobody ? WaitsJson() : WaitsJson(paths.scenario().roster.name(agent));
    entry["text"] = circumstance_text(paths, item.beside);
    put_item_times(times, breakdowns, entry);
    list.push_back(std::move(entry));
  }
  put_list(object, key, std::move(list), items.size());
}

WaitsJson waiting_value(const RunPaths& paths, const std::map<WaitItem, ItemTimes>& items,
                        const KeyedBreakdowns& breakdowns) {
  // An entry has only the name of its timer, which the timers of several groups can share.
  using Reason = std::pair<std::string_view, std::string_view>;
  std::map<Reason, ItemTimes> totals;
  std::map<Reason, std::map<WaitItem, ItemTimes>> with_faults;
  for (const auto& [item, times] : items) {
    if (item.part != WaitPart::waiting) continue;
    const Reason reason(item.waits_for, item.timer == kNoTimer ? std::string_view() : paths.timer(item.timer).name);
    add_item_times(times, totals[reason]);
    if (item.beside) add_item_times(times, with_faults[reason][{item.part, kNoTimer, item.beside}]);
  }

  WaitsJson list = WaitsJson::array();
  for (const auto& [reason, times] : longest_first(totals)) {
    const auto& [waits_for, timer] = reason;
    WaitsJson entry{{"waits_for", waits_for.empty() ? WaitsJson() : WaitsJson(waits_for)},
                    {"ended_by", timer.empty() ? WaitsJson() : WaitsJson(timer)}};
    put_item_times(times, breakdowns, entry);
    put_circumstances(paths, with_faults[reason], breakdowns, "faults", entry);
    list.push_back(std::move(entry));
  }
  return list;
}

WaitsJson earlier_work_value(const std::map<WaitItem, ItemTimes>& items, const KeyedBreakdowns& breakdowns) {
  std::map<std::string_view, ItemTimes> totals;
  for (const auto& [item, times] : items)
    if (item.part == WaitPart::earlier_work) add_item_times(times, totals[item.waits_for]);

  WaitsJson list = WaitsJson::array();
  for (const auto& [waits_for, times] : longest_first(totals)) {
    WaitsJson entry{{"waits_for", waits_for.empty() ? WaitsJson() : WaitsJson(waits_for)}};
    put_item_times(times, breakdowns, entry);
    list.push_back(std::move(entry));
  }
  return list;
}

WaitsJson timers_value(const RunPaths& paths, const std::map<WaitItem, ItemTimes>& items,
                       const KeyedBreakdowns& breakdowns) {
  std::map<std::uint32_t, ItemTimes> totals;
  std::map<std::uint32_t, std::map<WaitItem, ItemTimes>> with_faults;
  for (const auto& [item, times] : items) {
    if (item.part != WaitPart::timer) continue;
    add_item_times(times, totals[item.timer]);
    if (item.beside) with_faults[item.timer][item] = times;
  }

  WaitsJson list = WaitsJson::array();
  for (const auto& [position, times] : longest_first(totals)) {
    const KnownTimer& timer = paths.timer(position);
    WaitsJson entry{{"name", timer.name}, {"option", timer.option.empty() ? WaitsJson() : WaitsJson(timer.option)}};
    if (!timer.is_named) entry["length_ns"] = timer.length.count();
    put_item_times(times, breakdowns, entry);
    put_circumstances(paths, with_faults[position], breakdowns, "faults", entry);
    list.push_back(std::move(entry));
  }
  return list;
}

WaitsJson delaying_faults_value(const RunPaths& paths, const std::map<WaitItem, ItemTimes>& items,
                                const KeyedBreakdowns& breakdowns) {
  std::map<std::uint32_t, ItemTimes> totals;
  for (const auto& [item, times] : items)
    if (item.part == WaitPart::fault_delay) add_item_times(times, totals[item.beside.fault]);

  WaitsJson list = WaitsJson::array();
  for (const auto& [fault, times] : longest_first(totals)) {
    WaitsJson entry{{"position", fault == kNoFaultEntry ? WaitsJson() : WaitsJson(fault)},
                    {"name", fault_name_at(paths.scenario(), fault)}};
    put_item_times(times, breakdowns, entry);
    list.push_back(std::move(entry));
  }
  return list;
}

void put_breakdowns(const RunPaths& paths, const KeyedBreakdowns& breakdowns, WaitsJson& object) {
  std::map<WaitItem, ItemTimes> items;
  for (std::size_t i = 0; i < breakdowns.size(); i++) {
    const auto& [key, breakdown] = breakdowns[i];
    WaitsJson& parts = object[key];
    for (std::size_t part = 0; part < kWaitPartNames.size(); part++)
      parts[std::string(kWaitPartNames[part])] =
          breakdown->units == 0 ? WaitsJson() : WaitsJson(breakdown->parts[part].count());
    for (const auto& [item, time] : breakdown->items) items[item][i] = time.count();
  }

  object["timers"] = timers_value(paths, items, breakdowns);
  object["waiting"] = waiting_value(paths, items, breakdowns);
  object["earlier_work"] = earlier_work_value(items, breakdowns);
  object["faults"] = delaying_faults_value(paths, items, breakdowns);
  std::erase_if(items, [](const auto& entry) {
    const WaitPart part = entry.first.part;
    return part == WaitPart::timer || part == WaitPart::fault_delay || is_told_by_stage(part);
  });
  put_circumstances(paths, items, breakdowns, "circumstances", object);
}

}  // namespace

std::string fault_name_at(const Scenario& scenario, std::uint32_t entry) {
  if (entry == kNoFaultEntry) return {};
  for (const BehaviourFault& fault : scenario.faults)
    if (fault.entry == entry) return std::string(fault.behaviour.name);
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.entry == entry) return std::string(fault.rule.name);
  return {};
}

nlohmann::ordered_json waits_value(const RunPaths& paths, const KindPaths& kind) {
  WaitsJson object{{"units", kind.units.size()}, {"without_path", kind.without_path}, {"walked", kind.mean.walked}};
  if (kind.from > kStartOfRun) object["from_ns"] = nanoseconds(kind.from);
  put_breakdowns(paths, {{"mean_ns", &kind.mean}, {"median_ns", &kind.median}, {"slowest_ns", &kind.slowest}}, object);
  return object;
}

nlohmann::ordered_json waits_value(const RunPaths& paths, const WaitBreakdown& breakdown) {
  WaitsJson object{{"units", breakdown.units}, {"walked", breakdown.walked}};
  put_breakdowns(paths, {{"mean_ns", &breakdown}}, object);
  return object;
}

std::string waiting_text(const nlohmann::ordered_json& entry) {
  const WaitsJson &stage = entry.at("waits_for"), &timer = entry.at("ended_by");
  std::string text = stage.is_null() ? "" : "for " + stage.get<std::string>();
  if (!timer.is_null()) text += fmt::format("{}(ended by {})", text.empty() ? "" : " ", timer.get<std::string>());
  return text;
}

std::string circumstance_text(const RunPaths& paths, const Circumstance& circumstance) {
  const std::string agent = circumstance.agent == kNobody ? "" : paths.scenario().roster.name(circumstance.agent);
  const std::string name = fault_name_at(paths.scenario(), circumstance.fault);
  const std::string fault = name.empty() ? "" : fmt::format("`{}` (`faults[{}]`)", name, circumstance.fault);

  switch (circumstance.what) {
    case Circumstance::What::down: return agent + " was down";
    case Circumstance::What::paused: return agent + " was paused";
    case Circumstance::What::slow: return agent + " was slow";
    case Circumstance::What::slow_disk: return fmt::format("the disk of {} was slow or stalled", agent);
    case Circumstance::What::lost: return "messages were lost";
    case Circumstance::What::cut: return "agents were cut off";
    case Circumstance::What::delayed: return fmt::format("{} delayed messages", fault.empty() ? "a fault" : fault);
    case Circumstance::What::none: break;
  }
  return {};
}

}  // namespace conclave
