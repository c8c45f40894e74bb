// The agents that carry out one attack together, such as the members of a ring.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/behaviour.hpp"

namespace conclave {

/// Each entry is an agent such as `bidder[3]`, a range such as `bidder[0..2]`, or a group.
struct AccompliceNames {
  std::vector<std::string> entries;
};
template <>
struct ParamType<AccompliceNames> {
  using List = ParamType<std::vector<std::string>>;
  static std::string name() { return "text, or list of: text"; }
  static std::string schema() { return R"({"anyOf":[{"type":"string"},{"type":"array","items":{"type":"string"}}]})"; }
  static std::optional<AccompliceNames> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const AccompliceNames& names) { return List::write(names.entries); }
};

/// The option of a behaviour that names the accomplices.
struct AccompliceOption {
  std::string_view behaviour;
  std::string_view key;

  /// Reports unknown names, and a difference between the named agents and those that have the behaviour.
  void check(const std::optional<AccompliceNames>& names, const Deployment& deployment, const Value& written,
             Diagnostics& diagnostics) const;
  /// Returns the named agents in their order, or by default all that have the behaviour. The result includes the
  /// deployment's own agent; throws UserError if the names leave it out.
  std::vector<AgentId> agents(const std::optional<AccompliceNames>& names, const Deployment& deployment) const;
};

}  // namespace conclave
