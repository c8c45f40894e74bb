#include "scenario/disk_settings.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <vector>

#include "core/join_text.hpp"
#include "scenario/draft.hpp"

namespace conclave {

namespace {

bool stack_persists(const GroupSection& group) {
  const auto persists = [](std::string_view kind, std::string_view name) {
    const ComponentInfo* component = find_component(kind, name);
    return component && component->persists;
  };
  return persists(ProtocolKind::kName, group.protocol.name) ||
         std::ranges::any_of(group.layers, [&](const auto& layer) { return persists(LayerKind::kName, layer.name); });
}

std::string persisting_components() {
  std::vector<std::string_view> names;
  for (const ComponentInfo& component : all_components())
    if (component.persists) names.push_back(component.name);
  return fmt::format("components that declare `persists`: {}", join_text(names, ", "));
}

}  // namespace

std::optional<std::shared_ptr<const DiskSection>> ParamType<std::shared_ptr<const DiskSection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  if (value.is_map()) return std::make_shared<const DiskSection>(DiskSection::read(value, diagnostics));
  params_detail::wrong_type(value, "a map of options, such as `{ sync: 1ms }`", diagnostics);
  return std::nullopt;
}

Value ParamType<std::shared_ptr<const DiskSection>>::write(const std::shared_ptr<const DiskSection>& disk) {
  return disk ? DiskSection::params().write(disk.get()) : Value();
}

void check_disk(const GroupSection& group, const Value& entry, Diagnostics& diagnostics) {
  if (!group.disk || group.protocol.name.empty() || stack_persists(group)) return;
  diagnostics.error(
      place_of(entry, "disk"),
      fmt::format("`{}` stores nothing, so it cannot use a disk or recover from one", group.protocol.name),
      persisting_components());
}

void check_disk_fault(std::string_view behaviour, const GroupSection& group, Location at, Diagnostics& diagnostics) {
  if (group.disk || group.protocol.name.empty()) return;
  if (stack_persists(group))
    return diagnostics.error(at, fmt::format("`{}` needs a disk, but the group `{}` has none", behaviour, group.name),
                             "add `disk: { sync: 1ms }` to the group");
  diagnostics.error(at,
                    fmt::format("`{}` needs a disk, but `{}` of the group `{}` stores nothing", behaviour,
                                group.protocol.name, group.name),
                    "use `crash_recover` with `state: kept` or `state: lost`; " + persisting_components());
}

}  // namespace conclave
