#include "simulator/scenario/groups/execution_settings.hpp"

#include <fmt/format.h>

#include "simulator/scenario/groups/stack_components.hpp"

namespace conclave {

namespace {

/// A user's protocol need not name the family to serve clients.
bool can_have_executor(const ComponentInfo& protocol) {
  return protocol.traits.replica.executes_requests && !protocol.traits.client &&
         (protocol.family == "consensus" || !is_shipped(protocol));
}

}  // namespace

std::optional<std::shared_ptr<const ExecutionSection>> ParamType<std::shared_ptr<const ExecutionSection>>::read(
    const Value& value, Diagnostics& diagnostics) {
  if (!value.is_map()) {
    params_detail::wrong_type(value, "a map of options, such as `{ per_block: 40ms, per_request: 5ms }`", diagnostics);
    return std::nullopt;
  }

  ExecutionSection section;
  ExecutionSection::params().read(value, &section, diagnostics);
  return std::make_shared<const ExecutionSection>(section);
}

Value ParamType<std::shared_ptr<const ExecutionSection>>::write(
    const std::shared_ptr<const ExecutionSection>& section) {
  return section ? ExecutionSection::params().write(section.get()) : Value();
}

void check_execution(const GroupSection& group, const Value& written, std::string_view path, Diagnostics& diagnostics) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol.name);
  if (!protocol) return;  // The stack has an error.

  if (!can_have_executor(*protocol)) {
    diagnostics.error(written.at, fmt::format("`{}` executes no requests, so it has no `execution`", protocol->name),
                      "give it to the replicas of a consensus protocol; `handling` is the time for each input");
    return;
  }

  const std::string_view reason = protocol->traits.replica.why_no_lag;
  if (written.find("lag") && !reason.empty())
    diagnostics.note(kNoEffect, fmt::format("`{}.lag` has no effect with `{}`: {}", path, protocol->name, reason),
                     {{"option", fmt::format("{}.lag", path)}});
}

}  // namespace conclave
