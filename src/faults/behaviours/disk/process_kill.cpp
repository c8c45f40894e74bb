// The process is killed, but the operating system keeps running: it closes the streams, and everything that was written
// stays readable.

#include "faults/behaviours/disk/disk_fault.hpp"

namespace conclave {
namespace {

class ProcessKill final : public DiskFault {
 public:
  struct Options : DiskFaultOptions {
    static const ParamTable& params() {
      static const auto table = disk_fault_params<Options>().add(
          "queued", &Options::queued,
          "what happens to messages that have not left the agent's link when it is killed; if not given, they are "
          "`sent`, because the host keeps running; under TCP, that covers only the send buffers");
      return table;
    }
  };
  ProcessKill(const Options& options, const Deployment& deployment)
      : DiskFault("process_kill", deployment, options, {.action = DiskCommand::Action::kill, .keeps = std::nullopt}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    options.check("process_kill", true, written, diagnostics);
  }
};

const bool registered = BehaviourCatalog::add<ProcessKill>(
    {.name = "process_kill",
     .family = "any",
     .summary = "kills the process, which closes its connections and restarts from what it wrote to its disk",
     .benign = true,
     .about = "The agent loses its memory, its timers and the messages that wait for a sync. Its host closes its "
              "streams and refuses new connections. When the fault ends, a new instance recovers from all written "
              "records. Those that were not synced are still not durable, so a later power failure can lose them. "
              "Without a `disk`, the new instance starts with no state.",
     .example = "- { behaviour: process_kill, agents: \"replica[0]\", at: 1s, lasts: 500ms }",
     .traits = {.fault = {.kind = BenignFault::restart, .controls_disk = true}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
