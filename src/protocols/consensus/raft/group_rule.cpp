// Load-time rules for options of Raft that are unsafe, or that conflict with the disk, the clocks or the clients.

#include <fmt/format.h>

#include <span>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/group_rules.hpp"
#include "protocols/consensus/raft/replica.hpp"

namespace conclave {
namespace {

bool option_is(const ConfiguredGroup& group, std::string_view option, std::string_view text) {
  const Value* value = group.options.find(option);
  return value && value->text == text;
}

void check_fsync(const ConfiguredGroup& group, const Raft::Options& options, Diagnostics& diagnostics) {
  if (options.fsync == RaftFsync::always) return;
  if (!group.disk)
    return diagnostics.error(group.place_of("fsync"),
                             fmt::format("`fsync` has no effect, because the group `{}` has no disk", group.name),
                             "add `disk: { sync: 1ms }` to the group, or remove `fsync`");

  diagnostics.warn(
      "unsafe_option",
      fmt::format("`agents.{}.raft.fsync` is `{}`, which is unsafe: a power failure of one replica can lose "
                  "acknowledged writes and votes",
                  group.name, options.fsync == RaftFsync::never ? "never" : "periodic"),
      {{"option", fmt::format("agents.{}.raft.fsync", group.name)}});
}

void check_lease(const ConfiguredGroup& group, const Raft::Options& options, Diagnostics& diagnostics) {
  if (options.reads != RaftReads::lease) return;
  const auto warn = [&](std::string_view option, const std::string& problem) {
    const std::string path = fmt::format("agents.{}.raft.{}", group.name, option);
    diagnostics.warn("unsafe_option", fmt::format("`{}` {}, so reads can be stale", path, problem), {{"option", path}});
  };

  if (!options.sticky()) warn("sticky_leader", "is false: followers can elect another leader during a lease");
  const double drift = group.clock_drift;
  const std::string clocks = fmt::format("one clock of the group can be {:.4g}% slower than another", 100 * drift);
  constexpr double kResolution = 1e-9;  // the resolution of a Probability
  if (options.lease && *options.lease > options.safe_lease(drift - kResolution)) {
    warn("lease", fmt::format("is {}, but at most {} is safe{}", text(*options.lease), text(options.safe_lease(drift)),
                              drift > 0 ? " because " + clocks : ""));
  } else if (!options.lease && drift > options.max_drift.share().value() + kResolution) {
    warn("max_drift", fmt::format("is {}, but {}", ParamType<Drift>::write(options.max_drift).text, clocks));
  }
}

void check_readers(const ConfiguredGroup& replicas, const Raft::Options& options,
                   std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics) {
  if (options.reads.value_or(RaftReads::log) != RaftReads::log) return;
  for (const ConfiguredGroup& clients : groups)
    if (clients.protocol == ProtocolCatalog::built_in_name("consensus_client") &&
        option_is(clients, "replicas", replicas.name) && option_is(clients, "reads", "unordered"))
      diagnostics.error(clients.place_of("reads"),
                        fmt::format("the group `{}` answers no unordered reads", replicas.name),
                        "set `reads: read_index` or `reads: lease` in its `raft` options, or use `reads: ordered`");
}

void check_raft_groups(std::span<const ConfiguredGroup> groups, Diagnostics& diagnostics, std::vector<std::string>&) {
  if (!diagnostics.empty()) return;
  for (const ConfiguredGroup& group : groups) {
    if (group.protocol != ProtocolCatalog::built_in_name("raft")) continue;

    Raft::Options options;
    Diagnostics already_checked;
    Raft::Options::params().read(group.options, &options, already_checked);

    check_fsync(group, options, diagnostics);
    check_lease(group, options, diagnostics);
    check_readers(group, options, groups, diagnostics);
  }
}

const bool registered = add_group_rule("raft", check_raft_groups);

}  // namespace
}  // namespace conclave
