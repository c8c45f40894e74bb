// `members` and `changes` of a group: their keys, and the part of the loader that turns them into a plan.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "simulator/scenario/schema/sections.hpp"

namespace conclave {

struct Draft;

struct ChangeSection {
  Duration at{};
  std::optional<Selection> add;
  std::optional<Selection> remove;
  WrittenMap stake;  ///< complete_plan() replaces its amounts by weights
  static const ParamTable& params();
};

struct ChangeList {
  std::vector<ChangeSection> entries;
};

/// Adds the plan to the roster's last group, whose stake must be complete. `entry` is the group as it is written.
void complete_plan(const Value& entry, GroupSection& group, Draft& draft);

template <>
struct ParamType<std::shared_ptr<const Selection>> : ParamType<Selection> {
  static std::optional<std::shared_ptr<const Selection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const Selection>& members) { return members ? members->written : Value(); }
};

/// An empty list is read as null.
template <>
struct ParamType<std::shared_ptr<const ChangeList>> : ParamType<std::vector<ChangeSection>> {
  static std::optional<std::shared_ptr<const ChangeList>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const ChangeList>& changes) {
    return changes ? ParamType<std::vector<ChangeSection>>::write(changes->entries) : Value();
  }
};

template <>
struct SectionOf<std::shared_ptr<const ChangeList>> : SectionOf<ChangeSection> {};

}  // namespace conclave
