// The power fails: of the writes that were not synced, only a prefix survives.

#include <limits>
#include <string>

#include "faults/behaviours/disk/disk_fault.hpp"

namespace conclave {
namespace {

/// The number of unsynced writes that survive; random if it is not set.
struct KeptWrites {
  static constexpr std::uint64_t kAll = std::numeric_limits<std::uint64_t>::max();
  std::optional<std::uint64_t> count;
};

}  // namespace

template <>
struct ParamType<KeptWrites> {
  static std::string name() { return "integer | all | random"; }
  static std::string schema() { return R"({"anyOf":[{"type":"integer","minimum":0},{"enum":["all","random"]}]})"; }
  static std::optional<KeptWrites> read(const Value& value, Diagnostics& diagnostics) {
    if (value.text == "random") return KeptWrites{};
    if (value.text == "all") return KeptWrites{KeptWrites::kAll};
    Diagnostics replaced;
    if (const auto count = ParamType<std::uint64_t>::read(value, replaced)) return KeptWrites{count};
    params_detail::wrong_type(value, "a number of writes, `all` or `random`", diagnostics);
    return std::nullopt;
  }
  static Value write(const KeptWrites& kept) {
    if (!kept.count) return Value::scalar("random");
    return Value::scalar(*kept.count == KeptWrites::kAll ? "all" : std::to_string(*kept.count));
  }
};

namespace {

class PowerFailure final : public DiskFault {
 public:
  struct Options : DiskFaultOptions {
    KeptWrites keeps;
    static const ParamTable& params() {
      static const auto table = disk_fault_params<Options>()
                                    .add("keeps", &Options::keeps, "how many of the unsynced writes survive")
                                    .add("queued", &Options::queued, kQueuedMeaning);
      return table;
    }
  };
  PowerFailure(const Options& options, const Deployment& deployment)
      : DiskFault("power_failure", deployment, options,
                  {.action = DiskCommand::Action::power_off, .keeps = options.keeps.count}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    options.check("power_failure", true, written, diagnostics);
  }
};

const bool registered = BehaviourCatalog::add<PowerFailure>(
    {.name = "power_failure",
     .family = "any",
     .summary = "cuts the power, so the agent restarts from its synced records and a prefix of the others",
     .benign = true,
     .about = "The agent loses its memory, its timers and the messages that wait for a sync. Its disk keeps the synced "
              "writes and a random prefix of the others. When the fault ends, a new instance recovers from these "
              "records alone. A protocol that syncs before it answers stays safe even if all replicas fail at once. "
              "The group needs a `disk`.",
     .example = "- { behaviour: power_failure, agents: \"replica[0]\", at: 1s, lasts: 500ms, keeps: 0 }",
     .traits = {.fault = {.kind = BenignFault::restart, .controls_disk = true, .kept_writes = "keeps"},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
