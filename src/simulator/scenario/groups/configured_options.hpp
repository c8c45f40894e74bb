// Shows the components of a scenario each other's options while they are checked. Its network is still the ideal one.
#pragma once

#include <string>
#include <string_view>

#include "core/estimate.hpp"
#include "core/offers.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/workload/section.hpp"

namespace conclave {

class ConfiguredOptions final : public NetworkEstimate {
 public:
  /// Borrows the draft, whose groups must all have been read.
  explicit ConfiguredOptions(const Draft& draft) : draft_(draft) {}

  /// Also gives a group's section `workload` under the name `workload.tokens`, if it replays token counts, and under
  /// `workload.burst`, if it offers its requests as fast as the agent takes them.
  const Value* options(std::string_view group, std::string_view component) const override {
    if (!draft_.malformed_components.empty() &&
        draft_.malformed_components.contains({std::string(group), std::string(component)}))
      has_shown_malformed_ = true;

    for (std::size_t i = 0; i < draft_.scenario.groups.size(); i++) {
      const GroupSection& section = draft_.scenario.groups[i];
      if (section.name != group) continue;
      if (component == "workload.tokens")
        return replays_tokens(section) ? draft_.section.agents.written.items[i].find("workload") : nullptr;
      if (component == "workload.burst")
        return offers_burst(section) ? draft_.section.agents.written.items[i].find("workload") : nullptr;
      if (section.protocol.name == component) return &section.protocol.options;
      for (const LayerCatalog::Chosen& layer : section.layers)
        if (layer.name == component) return &layer.options;
    }
    return nullptr;
  }

  /// Whether options() has shown a component with an option that could not be read, and therefore looks absent.
  bool has_shown_malformed() const { return has_shown_malformed_; }

 private:
  /// A table without rows counts, because its error has been reported.
  static bool replays_tokens(const GroupSection& group) {
    const ReplaySection* replay = group.workload ? group.workload->replay.get() : nullptr;
    return replay && (replay->table.times.empty() || !replay->table.tokens.empty());
  }

  static bool offers_burst(const GroupSection& group) {
    return group.workload && !has_listed_times(*group.workload) &&
           OfferSchedule{.every = group.workload->every, .requests = group.workload->requests}.burst();
  }

  const Draft& draft_;
  mutable bool has_shown_malformed_ = false;
};

}  // namespace conclave
