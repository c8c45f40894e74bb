#include "simulator/scenario/groups/host_speed.hpp"

#include <fmt/format.h>

#include <span>

#include "core/text/wording.hpp"
#include "simulator/scenario/draft.hpp"

namespace conclave {

std::string ParamType<std::shared_ptr<const HostSpeedSetting>>::schema() {
  return fmt::format(R"({{"anyOf":[{},{}]}})", ParamType<ComputeSpeed>::schema(),
                     ParamType<std::vector<ComputeSpeed>>::schema());
}

std::optional<std::shared_ptr<const HostSpeedSetting>> ParamType<std::shared_ptr<const HostSpeedSetting>>::read(
    const Value& value, Diagnostics& diagnostics) {
  HostSpeedSetting setting{.speeds = {}, .is_list = value.is_list()};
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
                            "expected one speed for each agent, or a single speed without brackets for all");
}

}  // namespace conclave
