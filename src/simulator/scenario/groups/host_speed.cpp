#include "simulator/scenario/groups/host_speed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <span>

#include "core/hash.hpp"
#include "core/text/wording.hpp"
#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

/// The defaults of `least` and `cap`, as a divisor and a multiple of the mean.
constexpr std::uint64_t kMeansPerLeastSpeed = 10, kMeansPerSpeedCap = 20;

std::optional<SpeedDistribution> read_speed_distribution(const Value& written, Diagnostics& diagnostics) {
  const std::size_t errors_before = diagnostics.count();
  SpeedDistribution keys;
  SpeedDistribution::params().read(written, &keys, diagnostics);
  if (diagnostics.count() > errors_before) return std::nullopt;

  // Which keys fit a distribution does not depend on their unit.
  const DurationOptions shape{.distribution = keys.distribution,
                              .shape = keys.shape,
                              .alpha = keys.alpha,
                              .deviation = keys.deviation ? std::optional(Duration()) : std::nullopt};
  shape.check(written, diagnostics);
  if (keys.least && keys.cap && *keys.least > *keys.cap)
    diagnostics.error(place_of(written, "least"),
                      fmt::format("`least` is {}, above the `cap` of {}", text(*keys.least), text(*keys.cap)));
  return diagnostics.count() > errors_before ? std::nullopt : std::optional(keys);
}

ComputeSpeed sampled_speed(const SpeedDistribution& keys, const Stream& draws) {
  const auto flops = [](ComputeSpeed speed) { return static_cast<double>(speed.flops); };
  const double mean = flops(keys.mean);
  double shape = keys.shape.value_or(keys.alpha.value_or(Factor::of(2.5))).value();
  if (keys.distribution == DurationLaw::normal) shape = keys.deviation ? flops(*keys.deviation) / mean : 0.25;
  double speed =
      mean / standard_mean(keys.distribution, shape) * standard_variate(keys.distribution, shape, draws.at(0), draws);

  // A stated bound takes precedence over the default of the other one.
  speed =
      std::clamp(speed, keys.least ? 0 : mean / kMeansPerLeastSpeed, keys.cap ? HUGE_VAL : mean * kMeansPerSpeedCap);
  if (keys.least) speed = std::max(speed, flops(*keys.least));
  if (keys.cap) speed = std::min(speed, flops(*keys.cap));

  constexpr double kFlopsMax = 1e18;
  return {static_cast<std::uint64_t>(std::llround(std::clamp(speed, 1.0, kFlopsMax)))};
}

}  // namespace

const ParamTable& SpeedDistribution::params() {
  using Self = SpeedDistribution;
  constexpr ComputeSpeed kSlowest{1};
  static const auto table =
      with_shape_params(
          Params<Self>()
              .add("distribution", &Self::distribution, "distribution of the speeds; uniform is from 0 to 2 × `mean`")
              .require("mean", &Self::mean, "mean speed, before `least` and `cap` are applied", {.least = kSlowest}))
          .add("least", &Self::least, "minimum speed; 10% of the mean if not given", {.least = kSlowest})
          .add("cap", &Self::cap, "maximum speed; 20 times the mean if not given", {.least = kSlowest});
  return table;
}

std::string ParamType<std::shared_ptr<const HostSpeedSetting>>::schema() {
  return fmt::format(R"({{"anyOf":[{},{},{}]}})", ParamType<ComputeSpeed>::schema(),
                     ParamType<std::vector<ComputeSpeed>>::schema(), SpeedDistribution::params().schema());
}

std::optional<std::shared_ptr<const HostSpeedSetting>> ParamType<std::shared_ptr<const HostSpeedSetting>>::read(
    const Value& value, Diagnostics& diagnostics) {
  HostSpeedSetting setting{.speeds = {}, .is_list = value.is_list()};
  if (value.is_map()) {
    setting.sampled = read_speed_distribution(value, diagnostics);
    if (!setting.sampled) return std::nullopt;
    return std::make_shared<const HostSpeedSetting>(std::move(setting));
  }

  for (const Value& item : value.is_list() ? std::span(value.items) : std::span(&value, 1)) {
    const std::optional<ComputeSpeed> speed = ParamType<ComputeSpeed>::read(item, diagnostics);
    if (!speed) return std::nullopt;
    if (speed->flops == 0)
      diagnostics.error(item.at, fmt::format("`{}` is out of range", item.text), "expected 1f or more");
    setting.speeds.push_back(*speed);
  }
  return std::make_shared<const HostSpeedSetting>(std::move(setting));
}

Value ParamType<std::shared_ptr<const HostSpeedSetting>>::write(
    const std::shared_ptr<const HostSpeedSetting>& setting) {
  if (!setting) return {};
  if (setting->sampled) return SpeedDistribution::params().write(&*setting->sampled);
  return setting->is_list ? ParamType<std::vector<ComputeSpeed>>::write(setting->speeds)
                          : ParamType<ComputeSpeed>::write(setting->of_rank(0));
}

void check_host_speed(const GroupSection& group, const Value& entry, Draft& draft) {
  if (!group.host_speed) return;
  const Location at = place_of(entry, "host_speed");
  if (draft.section.platform.file)
    draft.diagnostics.error(at, "`host_speed` on a platform file, which defines its own hosts",
                            "expected one of the platforms star, regions, cluster and graph; or choose hosts of the "
                            "file with `hosts`");

  const std::size_t listed = group.host_speed->speeds.size();
  if (group.host_speed->is_list && listed != group.count)
    draft.diagnostics.error(at,
                            fmt::format("`host_speed` lists {}, but `{}` has {}", counted(listed, "speed"), group.name,
                                        counted(group.count, "agent")),
                            "expected one speed for each agent, a single speed without brackets for all, or a "
                            "distribution such as `{ mean: 1Gf }`");
}

void complete_host_speed(GroupSection& group, std::uint64_t seed) {
  if (!group.host_speed || !group.host_speed->sampled) return;

  HostSpeedSetting setting = *group.host_speed;
  const Stream draws(seed, "host speeds");
  for (std::uint32_t rank = 0; rank < group.count; rank++)
    setting.speeds.push_back(sampled_speed(*setting.sampled, draws.child(hash64(group.name, rank))));
  group.host_speed = std::make_shared<const HostSpeedSetting>(std::move(setting));
}

void pin_host_speeds(Value& document, const Scenario& scenario) {
  Value& groups = *document.find("agents");
  for (std::size_t i = 0; i < groups.items.size() && i < scenario.groups.size(); i++)
    if (const auto& setting = scenario.groups[i].host_speed; setting && setting->sampled)
      groups.items[i].set("host_speed", ParamType<std::vector<ComputeSpeed>>::write(setting->speeds));
}

}  // namespace conclave
