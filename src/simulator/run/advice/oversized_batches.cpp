#include "simulator/run/advice/oversized_batches.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>

#include "core/estimates/tcp.hpp"
#include "core/groups/group_stack.hpp"
#include "simulator/scenario/faults/link_loss.hpp"

namespace conclave {

void add_oversized_batch_causes(const NetworkEstimate& estimate, const Scenario& scenario,
                                std::span<const Advisory> notes, RunCauses& causes) {
  const auto slows_links = [&](const LinkFault& fault) {
    if (!is_permanent(fault) || !find_component(LinkKind::kName, fault.rule.name)->built_in) return false;
    return fault.rule.make({scenario.roster, Stream(0, "check")})->bandwidth().has_value() ||
           (scenario.network.tcp() && random_loss_rate(fault, scenario.roster) > 0);
  };
  if (std::ranges::none_of(scenario.link_faults, slows_links)) return;

  // Batches that fit into TCP's initial window gain little by shrinking.
  const std::uint64_t small_bytes = scenario.network.initial_window * kSegmentBytes;
  const AgentsEstimate load = estimate.of({AgentId{0}, scenario.roster.size()});
  if (load.payload_bytes == 0 || load.requests <= small_bytes / load.payload_bytes) return;

  for (const Group& group : scenario.roster.groups()) {
    const auto size = option_in<ByteCount>(estimate.options(group.name, group.protocol), "batch_bytes");
    const std::string path = fmt::format("agents.{}.{}.batch_bytes", group.name, group.protocol);
    const auto names_it = [&](const Advisory& note) { return text_named(note.values, "option") == path; };
    if (!size || size->bytes <= small_bytes || std::ranges::any_of(notes, names_it)) continue;
    causes.push_back({fmt::format("`{}` is {}, although some links are limited or lossy; if leaders time out "
                                  "because a quorum needs these links, set a smaller size",
                                  path, rounded_bytes(size->bytes)),
                      RunCause::setting});
  }
}

}  // namespace conclave
