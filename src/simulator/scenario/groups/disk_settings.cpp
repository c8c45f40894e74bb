#include "simulator/scenario/groups/disk_settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "core/text/join_text.hpp"
#include "simulator/scenario/draft.hpp"

namespace conclave {

namespace {

/// A reliable layer with this option uses the disk only if it is true.
constexpr std::string_view kDurableOption = "durable";

bool persists_by_option(const ComponentInfo& component) {
  return component.persists && component.traits.stack.role == StackRole::reliability &&
         std::ranges::count(component.params->names(), kDurableOption) > 0;
}

bool is_durable(const LayerCatalog::Chosen& layer) {
  const ComponentInfo* component = find_component(LayerKind::kName, layer.name);
  return component && persists_by_option(*component) && layer.options.find(kDurableOption)->text == "true";
}

bool stack_persists(const GroupSection& group) {
  const auto persists = [](std::string_view kind, std::string_view name) {
    const ComponentInfo* component = find_component(kind, name);
    return component && component->persists && !persists_by_option(*component);
  };
  return persists(ProtocolKind::kName, group.protocol.name) ||
         std::ranges::any_of(group.layers, [&](const auto& layer) {
           return persists(LayerKind::kName, layer.name) || is_durable(layer);
         });
}

std::string persisting_components() {
  std::vector<std::string_view> names, optional;
  for (const ComponentInfo& component : all_components()) {
    std::vector<std::string_view>& list = persists_by_option(component) ? optional : names;
    if (component.persists) list.push_back(component.name);
  }

  return fmt::format("components that declare `persists`: {}; with `{}: true` also {}", join_text(names, ", "),
                     kDurableOption, join_text(optional, ", "));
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
  for (const LayerCatalog::Chosen& layer : group.layers)
    if (!group.disk && is_durable(layer))
      diagnostics.error(place_of(*layer.written, kDurableOption),
                        fmt::format("`{}` is durable, but the group `{}` has no disk", layer.name, group.name),
                        "add `disk: { sync: 1ms }` to the group");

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
