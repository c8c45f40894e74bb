#include "tools/sweep/settings/point_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/component.hpp"
#include "core/offers.hpp"
#include "core/options/quantity.hpp"
#include "core/text/json.hpp"
#include "simulator/engine/platform/placement.hpp"
#include "simulator/engine/prepared_run.hpp"
#include "simulator/scenario/schema/sections.hpp"
#include "tools/sweep/campaign.hpp"
#include "tools/sweep/sensitivity/settings.hpp"
#include "tools/sweep/settings/setting_option.hpp"

namespace conclave {

namespace {

std::vector<PointSetting> listed_at_point(const Campaign& campaign, std::size_t point, const Value& loaded,
                                          const Value& derived) {
  const auto list = [&](bool with_held) {
    const Value written = campaign.stated(point, with_held);
    return list_settings({&written, &loaded, &derived});
  };

  std::vector<PointSetting> settings;
  for (VariedSetting& each : list(true))
    settings.push_back({std::move(each.path), std::move(each.value), std::move(each.origin)});
  if (!campaign.sweep.hold) return settings;

  std::set<std::string> stated;
  for (const VariedSetting& each : list(false))
    if (each.origin == kStatedOrigin) stated.insert(each.path);
  for (PointSetting& setting : settings)
    if (setting.origin == kStatedOrigin && !stated.contains(setting.path)) setting.origin = kHeldOrigin;
  return settings;
}

/// Gives the unset options of a group the defaults that its agents compute, as a range if those differ.
void add_agent_defaults(const Roster& roster, const Group& group, const PreparedRun& run,
                        std::vector<PointSetting>& settings) {
  for (PointSetting& setting : settings) {
    const auto [component, option] = component_and_option(setting.path);
    const ParamTable::Param* param = option_derived_for_each_agent(component, option);
    if (!param || !setting.value.empty()) continue;
    if (setting.path != fmt::format("agents.{}.{}.{}", group.name, component, option)) continue;

    const Value& options = *run.estimate().options(group.name, component);
    std::set<std::uint32_t> values;
    for (const AgentId agent : group.agents) {
      const Deployment deployment{.roster = roster, .group = group, .self = agent, .estimate = run.estimate()};
      values.insert(param->default_of_agent(options, deployment));
    }

    setting.value = std::to_string(*values.begin());
    if (values.size() > 1) setting.value += fmt::format("..{}", *values.rbegin());
    setting.origin = kDerivedOrigin;
  }
}

/// See PointSettings::unreachable. A user's protocol may make any number of requests, so it leaves none unreachable.
std::vector<std::string> unreachable_limits(const Roster& roster, const NetworkEstimate& estimate,
                                            const std::vector<PointSetting>& settings) {
  constexpr double kHeaderBytesMax = 1000;
  double requests = 0, bytes = 0;
  for (const Group& group : roster.groups()) {
    const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
    if (!protocol || !protocol->built_in) return {};
    const OfferedLoad* load = offered_load(estimate, group.agents);
    if (!load) continue;
    const auto offered = static_cast<double>(load->most_within(load->last_offer() - kStartOfRun + Duration(1)));
    requests += offered;
    bytes += offered * (static_cast<double>(load->mean_payload_bytes()) + kHeaderBytesMax);
  }

  std::vector<std::string> paths;
  for (const PointSetting& setting : settings) {
    const std::string_view option = component_and_option(setting.path).second;
    const std::optional<Quantity> limit = parse_quantity(setting.value);
    if (limit &&
        ((option == "batch" && requests < limit->number()) || (option == "batch_bytes" && bytes < limit->number())))
      paths.push_back(setting.path);
  }
  return paths;
}

}  // namespace

bool PointSetting::is_of_stack() const {
  constexpr std::string_view kGroups = "agents.";
  if (!path.starts_with(kGroups)) return false;

  const std::size_t start = path.find('.', kGroups.size()) + 1;
  const std::string key = path.substr(start, path.find_first_of(".[", start) - start);
  return key == "stack" || std::ranges::count(GroupSection::params().params(), key, &ParamTable::Param::name) == 0;
}

std::string PointSettings::text() const {
  nlohmann::json rows = nlohmann::json::array();
  for (const auto& [path, value, origin] : settings) rows.push_back(nlohmann::json::array({path, value, origin}));
  return json_line(nlohmann::json{{"agents", agents},
                                  {"agents_per_host_max", agents_per_host_max},
                                  {"settings", std::move(rows)},
                                  {"unreachable", unreachable}});
}

PointSettings PointSettings::from_text(const std::string& text) {
  const auto object = parse_json<nlohmann::json>(text);
  PointSettings point{{}, object.at("agents"), object.at("agents_per_host_max")};
  point.unreachable = object.value("unreachable", point.unreachable);
  for (const nlohmann::json& row : object.at("settings")) point.settings.push_back({row.at(0), row.at(1), row.at(2)});
  return point;
}

PointSettings settings_of_point(const Campaign& campaign, std::size_t point, const Scenario& scenario,
                                const PreparedRun& run) {
  std::vector<std::uint32_t> agents_on_host(run.placement().hosts.size());
  for (const std::uint32_t host : run.placement().host_of_agent) agents_on_host[host]++;

  std::vector<PointSetting> settings = listed_at_point(campaign, point, scenario.resolved, run.resolved());
  for (const Group& group : scenario.roster.groups()) add_agent_defaults(scenario.roster, group, run, settings);
  std::vector<std::string> unreachable = unreachable_limits(scenario.roster, run.estimate(), settings);
  return {std::move(settings), scenario.roster.size(), std::ranges::max(agents_on_host), std::move(unreachable)};
}

PointSettings with_origins_at(const Campaign& campaign, std::size_t point, PointSettings stored) {
  const Loaded loaded = campaign.load(point, 0);
  if (!loaded.scenario) return stored;
  const Value& resolved = loaded.scenario->resolved;
  const std::vector<PointSetting> listed = listed_at_point(campaign, point, resolved, resolved);

  // Some settings of the environment are listed only where they are stated.
  std::erase_if(stored.settings, [&](const PointSetting& setting) {
    return !setting.is_of_stack() && std::ranges::count(listed, setting.path, &PointSetting::path) == 0;
  });
  for (const PointSetting& own : listed) {
    const auto setting = std::ranges::find(stored.settings, own.path, &PointSetting::path);
    if (setting == stored.settings.end()) {
      if (!own.is_of_stack()) stored.settings.push_back(own);
    } else if (setting->origin != kDerivedOrigin) {
      setting->origin = own.origin;
    }
  }
  return stored;
}

}  // namespace conclave
