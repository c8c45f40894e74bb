#include "sweep/settings/point_settings.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/text/json.hpp"
#include "engine/platform/placement.hpp"
#include "engine/run.hpp"
#include "sweep/campaign.hpp"
#include "sweep/sensitivity/settings.hpp"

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

}  // namespace

std::string PointSettings::text() const {
  nlohmann::json rows = nlohmann::json::array();
  for (const auto& [path, value, origin] : settings) rows.push_back(nlohmann::json::array({path, value, origin}));
  return json_line(
      nlohmann::json{{"agents", agents}, {"agents_per_host_max", agents_per_host_max}, {"settings", std::move(rows)}});
}

PointSettings PointSettings::from_text(const std::string& text) {
  const auto object = parse_json<nlohmann::json>(text);
  PointSettings point{{}, object.at("agents"), object.at("agents_per_host_max")};
  for (const nlohmann::json& row : object.at("settings")) point.settings.push_back({row.at(0), row.at(1), row.at(2)});
  return point;
}

PointSettings settings_of_point(const Campaign& campaign, std::size_t point, const Scenario& scenario, const Run& run) {
  std::vector<std::uint32_t> agents_on_host(run.placement().hosts.size());
  for (const std::uint32_t host : run.placement().host_of_agent) agents_on_host[host]++;
  return {listed_at_point(campaign, point, scenario.resolved, run.resolved()), scenario.roster.size(),
          std::ranges::max(agents_on_host)};
}

PointSettings with_origins_at(const Campaign& campaign, std::size_t point, PointSettings stored) {
  const Loaded loaded = campaign.load(point, 0);
  if (!loaded.scenario) return stored;
  const Value& resolved = loaded.scenario->resolved;
  for (const PointSetting& own : listed_at_point(campaign, point, resolved, resolved))
    if (const auto setting = std::ranges::find(stored.settings, own.path, &PointSetting::path);
        setting != stored.settings.end() && setting->origin != kDerivedOrigin)
      setting->origin = own.origin;
  return stored;
}

}  // namespace conclave
