// The disk stops completing syncs, while the agent keeps running.

#include "faults/behaviours/disk/disk_fault.hpp"

namespace conclave {
namespace {

class DiskStall final : public DiskFault {
 public:
  struct Options : DiskFaultOptions {
    static const ParamTable& params() {
      static const auto table = disk_fault_params<Options>();
      return table;
    }
  };
  DiskStall(const Options& options, const Deployment& deployment)
      : DiskFault("disk_stall", deployment, options, {.action = DiskCommand::Action::stall, .keeps = std::nullopt}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    options.check("disk_stall", false, written, diagnostics);
  }
};

const bool registered = BehaviourCatalog::add<DiskStall>(
    {.name = "disk_stall",
     .family = "any",
     .summary = "blocks the syncs of a disk, while timers and messages continue",
     .benign = true,
     .about = "No sync finishes until the fault ends, or ever if it has no end. The agent still receives messages, "
              "runs its timers, and sends the messages that wait for no sync. So its peers may take it for healthy. "
              "The group needs a `disk`.",
     .example = "- { behaviour: disk_stall, agents: \"replica[0]\", at: 1s, lasts: 2s }",
     .traits = {.fault = {.kind = BenignFault::storage, .controls_disk = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
