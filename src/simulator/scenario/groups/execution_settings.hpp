// The key `execution` of a group, and of an entry of its `per_agent`.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "core/groups/execution.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

inline constexpr const char* kExecutionKey = "execution";

template <>
struct ParamType<std::shared_ptr<const ExecutionSection>> {
  static std::string name() { return "section"; }
  static std::string schema() { return ExecutionSection::params().schema(); }
  static std::optional<std::shared_ptr<const ExecutionSection>> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const std::shared_ptr<const ExecutionSection>& section);
};
template <>
struct SectionOf<std::shared_ptr<const ExecutionSection>> : SectionOf<ExecutionSection> {};

/// Reports a section that the group's protocol cannot use. `path` is its place, such as `agents.replica.execution`.
void check_execution(const GroupSection& group, const Value& written, std::string_view path, Diagnostics& diagnostics);

}  // namespace conclave
