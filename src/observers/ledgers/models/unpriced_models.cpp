// The note that a run's cost is incomplete, because models without prices served some of its calls.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "core/reporting.hpp"
#include "core/text/join_text.hpp"
#include "words/models/events.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {
namespace {

class UnpricedModels final : public WarningSource {
 public:
  bool reads_record(const RecordType& kind) const override { return is_kind_among<CallClosed>(kind); }

  void observe(const Event& event) override {
    if (const auto* closed = event.record->as<CallClosed>(); closed && closed->cost == 0)
      free_[closed->model].insert(event.agent);
  }

  Advisories advisories(const RunFacts& facts) const override {
    bool any_priced = false;
    std::set<std::string> unpriced;
    for (const Group& group : facts.roster.groups()) {
      const ProviderOptions provider = provider_options(facts.estimate, group).value_or(ProviderOptions{});
      for (const ModelOptions& model : provider.models) {
        any_priced = any_priced || model.prices;
        if (!model.prices && served(group, model.name)) unpriced.insert(model.name);
      }
    }

    if (!any_priced || unpriced.empty()) return {};
    const std::vector<std::string> models(unpriced.begin(), unpriced.end());
    return {.notes = {{"unpriced_models",
                       fmt::format("the cost leaves out models without prices: {}", join_text(models, ", ")),
                       {{"models", models}}}}};
  }

 private:
  bool served(const Group& group, const std::string& model) const {
    const auto found = free_.find(model);
    return found != free_.end() &&
           std::ranges::any_of(found->second, [&](AgentId id) { return group.agents.contains(id); });
  }

  std::map<std::string, std::set<AgentId>> free_;  ///< For each model, the providers that closed a call without a cost.
};

const bool registered = add_warning_source<UnpricedModels>("models without prices", "models");

}  // namespace
}  // namespace conclave
