// How many Byzantine replicas a group is told to bear, and whether it can: n >= 3f + 1.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <optional>

#include "core/catalog.hpp"
#include "core/quorum.hpp"
#include "core/text/wording.hpp"

namespace conclave {

inline constexpr std::string_view kResilienceMeaning =
    "number of Byzantine replicas to tolerate; by default the maximum, (n - 1) / 3";

/// Reports an option `f` for replicas that have stake. Returns true if it has.
inline bool reject_f_with_stake(const std::optional<std::uint32_t>& f, const Group& replicas, const Value& written,
                                Diagnostics& diagnostics) {
  if (!f || !replicas.stake) return false;
  const Value* key = written.find("f");
  diagnostics.error(key ? key->at : written.at,
                    fmt::format("`f` counts replicas, but the group `{}` has `stake`", replicas.name),
                    "remove `f`: the thresholds are one third and two thirds of the stake");
  return true;
}

/// Reports an f that the group cannot bear, at the text `f` of the component's options.
inline void check_resilience(const std::optional<std::uint32_t>& f, const Deployment& deployment, const Value& written,
                             Diagnostics& diagnostics) {
  const std::uint32_t n = deployment.group.agents.count;
  if (reject_f_with_stake(f, deployment.group, written, diagnostics) || !f || *f <= most_faulty(n)) return;
  const Value* key = written.find("f");
  diagnostics.error(
      key ? key->at : written.at, fmt::format("{} cannot tolerate f = {} Byzantine ones", counted(n, "replica"), *f),
      fmt::format("n >= 3f + 1: use count {} or more, or f {} or less", least_replicas(*f), most_faulty(n)));
}

/// Replicas that may lie to their clients at most: none where the protocol bears crashes only.
inline std::uint32_t most_liars(const Group& replicas) {
  const ComponentInfo* protocol = find_component(ProtocolKind::kName, replicas.protocol);
  return protocol && protocol->crash_faults_only ? 0 : most_faulty(replicas.agents.count);
}

}  // namespace conclave
