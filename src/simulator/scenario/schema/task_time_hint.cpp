#include "simulator/scenario/schema/task_time_hint.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string_view>
#include <variant>

#include "simulator/import/tables/sheet.hpp"
#include "simulator/import/xml.hpp"
#include "simulator/scenario/files/named_file.hpp"
#include "simulator/scenario/platform_graph.hpp"

namespace conclave {

namespace {

constexpr std::string_view kTaskTimeKeys[] = {"duration", "lasts",        "length",        "run_time", "runtime",
                                              "seconds",  "service_time", "task_duration", "time",     "work"};

template <class Generated>
std::set<ComputeSpeed> written_host_speeds(const Generated& platform) {
  return {platform.speed};
}

/// A host starts at the first speed of its list.
std::set<ComputeSpeed> written_host_speeds(const PlatformFile& file) try {
  if (file.graph) return {file.graph->section.speed};
  if (file.path.empty()) return {};

  std::set<ComputeSpeed> speeds;
  const XmlDocument document(decode_xml(text_of_file(file.path)));
  for (const pugi::xml_node element : document.elements()) {
    const std::string_view list = element.attribute("speed").value();
    if (ComputeSpeed speed; !parse(list.substr(0, list.find(',')), speed)) speeds.insert(speed);
  }
  return speeds;
} catch (const TableError&) {
  return {};  // The engine reports a file that is not XML.
}

/// Work and speeds have the same units, so only the name tells them apart.
bool is_work_option(const ParamTable::Param& option) {
  return option.type == ParamType<ComputeSpeed>::name() && !option.name.ends_with("speed");
}

/// Returns the speeds of the hosts that may run a task. Groups with a workload only submit tasks, unless all have one.
/// Returns nothing unless the other groups all have the platform's speed, or all have one `host_speed`.
std::optional<std::set<ComputeSpeed>> speeds_of_workers(const Value& document, const Platform& platform) {
  std::set<std::optional<std::string>> of_workers, of_clients;
  if (const Value* groups = document.find("agents"))
    for (const Value& group : groups->items) {
      const Value* own = group.find("host_speed");
      auto& speeds = group.find("workload") ? of_clients : of_workers;
      speeds.insert(own ? std::optional(own->text) : std::nullopt);
    }

  const auto& written = of_workers.empty() ? of_clients : of_workers;
  if (written.empty() || !*written.rbegin())
    return std::visit([](const auto& kind) { return written_host_speeds(kind); }, platform);
  if (ComputeSpeed speed; written.size() == 1 && !parse(**written.begin(), speed)) return std::set{speed};
  return std::nullopt;
}

std::string work_for_time(const std::string& key, const std::string& option, Duration time,
                          const std::optional<std::set<ComputeSpeed>>& speeds) {
  if (!speeds)
    return fmt::format(
        "a task's time depends on `host_speed`, which differs between the agents; write `{}` as the time "
        "multiplied by the speed that you have in mind, such as `500Mf` for 2s at 250Mf",
        option);

  const ComputeSpeed speed = speeds->empty() ? StarPlatform().speed : *speeds->rbegin();
  __extension__ const auto work = static_cast<unsigned __int128>(time.count()) * speed.flops / 1'000'000'000;
  if (work > UINT64_MAX) return {};

  return fmt::format("replace `{}` with `{}: {}`, which takes {} on {} of {}", key, option,
                     text(ComputeSpeed{static_cast<std::uint64_t>(work)}), text(time),
                     speeds->size() > 1 ? "the fastest hosts, with cores" : "a core", text(speed));
}

}  // namespace

std::string task_time_hint(const Diagnostic& error, const Value& document, const KeyHome& home,
                           const Platform& platform) {
  if (!home.missing.empty()) return {};
  for (const ParamTable::Param& option : home.table->params()) {
    if (!is_work_option(option)) continue;
    for (const Value::Entry& entry : value_at_path(document, home.written).entries) {
      const bool is_mistake = entry.key == option.name
                                  ? error.at == entry.value.at
                                  : error.at == entry.at && error.message == unknown_key(entry.key) &&
                                        std::ranges::count(kTaskTimeKeys, entry.key) > 0;
      Duration time{};
      if (is_mistake &&
          (!parse(entry.value.text, time) || (entry.key == "seconds" && !parse(entry.value.text + "s", time))))
        return work_for_time(entry.key, option.name, time, speeds_of_workers(document, platform));
    }
  }
  return {};
}

}  // namespace conclave
