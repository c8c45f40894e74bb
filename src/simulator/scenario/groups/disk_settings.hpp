// The key `disk` of a group, and the faults that need it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/host/disk_section.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

template <>
struct ParamType<std::shared_ptr<const DiskSection>> {
  static std::string name() { return "section"; }
  static std::string schema() { return DiskSection::params().schema(); }
  static std::optional<std::shared_ptr<const DiskSection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const DiskSection>& disk);
};
template <>
struct SectionOf<std::shared_ptr<const DiskSection>> : SectionOf<DiskSection> {};

/// Reports a disk that no element of the group's stack uses. `entry` is the group as written.
void check_disk(const GroupSection& group, const Value& entry, Diagnostics& diagnostics);

/// Reports a disk fault of a group that has no disk.
void check_disk_fault(std::string_view behaviour, const GroupSection& group, Location at, Diagnostics& diagnostics);

}  // namespace conclave
