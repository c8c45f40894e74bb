// The syncs of one agent's disk take longer, as on a failing or shared device.

#include "core/faults/fault_options.hpp"
#include "faults/behaviours/disk/disk_fault.hpp"

namespace conclave {
namespace {

class DiskSlow final : public DiskFault {
 public:
  struct Options : DiskFaultOptions {
    Factor factor = Factor::of(1);
    Duration by{};

    /// Without a beginning, the disk is slow from the start.
    DiskFaultOptions timing() const {
      DiskFaultOptions all = *this;
      if (!at && !when && !after_write && !after) all.at = Duration::zero();
      return all;
    }
    TimeWindow window() const { return timing().window(); }
    static const ParamTable& params() {
      static const auto table =
          disk_fault_params<Options>()
              .add("factor", &Options::factor, "each sync takes this many times as long",
                   {.least = Factor::of(1), .most = Factor::of(1'000'000)})
              .add("by", &Options::by, "extra time of each sync, after `factor`", {.most = std::chrono::hours(1)});
      return table;
    }
  };
  DiskSlow(const Options& options, const Deployment& deployment)
      : DiskFault("disk_slow", deployment, options.timing(),
                  {.action = DiskCommand::Action::slow_down,
                   .keeps = std::nullopt,
                   .slowdown = {options.factor, options.by}}) {}

  static void check(const Options& options, const Deployment&, const Value& written, Diagnostics& diagnostics) {
    options.timing().check("disk_slow", false, written, diagnostics);
    if (!written.find("factor") && !written.find("by"))
      diagnostics.error(written.at, "`disk_slow` has no amount", "expected `factor: 10`, `by: 20ms`, or both");
  }
};

const bool registered = BehaviourCatalog::add<DiskSlow>(
    {.name = "disk_slow",
     .family = "any",
     .summary = "makes the syncs of an agent's disk take longer",
     .benign = true,
     .about = "Each sync that starts during the fault takes `factor` times its usual time, plus `by`. Without `at`, "
              "the disk is slow from the start. Timers are derived for the healthy disks. A quorum protocol should "
              "not wait for one slow follower. The group needs a `disk`.",
     .example = "- { behaviour: disk_slow, agents: \"replica[1]\", factor: 20 }",
     .traits = {.fault = {.kind = BenignFault::storage, .controls_disk = true}, .idle_when_silent = true}});
const bool kDiskSlowDeclared =
    declare_fault_options(BehaviourKind::kName, "disk_slow", {.off_if = "factor is 1 and by is 0s"});

}  // namespace
}  // namespace conclave
