// The calls, tokens and costs of each model at each group of providers.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "core/statistics/percentile.hpp"
#include "observers/ledgers/models/call_tracker.hpp"
#include "observers/ledgers/models/providers.hpp"
#include "observers/outcomes/models/call_totals.hpp"

namespace conclave {

class ProviderUsage {
 public:
  /// Borrows the roster.
  explicit ProviderUsage(const RunFacts& facts);

  /// Takes every emitted event, after the tracker has seen it.
  void observe(const Event& event, const CallTracker& tracker);

  bool empty() const { return providers_.all().empty(); }
  /// True if any model has prices.
  bool priced() const;
  /// The number of calls that had the length of a placeholder. With any, all costs and latencies are unknown.
  std::uint64_t placeholders() const { return placeholders_; }
  bool has_cost() const { return priced() && placeholders_ == 0; }
  /// Returns the summary, or an empty one if latencies are unknown.
  DurationSummary if_known(const DurationSummary& times) const {
    return placeholders_ == 0 ? times : DurationSummary();
  }
  /// The sum of all spending limits; nothing if a provider has none.
  std::optional<double> spending_limit() const;
  CallTotals totals() const;
  /// The latency of the calls that got a reply, from sending to the reply.
  DurationSummary latency() const;
  /// Returns the totals of each group, each with its models.
  nlohmann::ordered_json value() const;
  /// One line for each model that was called, if there are several.
  std::vector<std::string> model_lines() const;

 private:
  struct Model {
    const ProviderGroups::Entry* provider;
    const ModelOptions* options;  ///< It is null for the calls that name no model of the provider.
    CallTotals totals{};
    std::vector<Duration> latencies{};
  };

  bool has_cost(const ModelOptions& model) const { return model.prices && placeholders_ == 0; }
  Model* find(AgentId provider, std::string_view model);
  void on_ended(const Event& event, const CallEnded& ended, const TrackedCall& call, const std::string& name);
  void on_closed(const Event& event, const CallClosed& closed, const CallChange& change);

  const ProviderGroups providers_;
  std::vector<Model> models_;
  std::uint64_t placeholders_ = 0;
};

}  // namespace conclave
