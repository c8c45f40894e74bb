// For a protocol with the options `caller` and `calls` whose conversations serve its workload. If the workload replays
// token counts, they replace those of `calls`. The protocol must declare that it reads `workload.tokens`.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "core/derivation.hpp"
#include "protocols/models/caller/caller_options.hpp"

namespace conclave {

class ReplayedTokens {
 public:
  /// Borrows from the estimate.
  explicit ReplayedTokens(const Deployment& deployment);

  bool empty() const { return tokens_.empty(); }
  std::optional<TokenUsage> of_request(std::uint64_t number) const;
  /// The model that the request's row names; empty if it names none.
  std::string_view model_of(std::uint64_t number) const {
    return number - 1 < tokens_.size() ? tokens_[number - 1].model : std::string_view();
  }

 private:
  std::span<const RecordedTokens> tokens_;
};

CallPlan with_tokens(CallPlan plan, const std::optional<TokenUsage>& replayed);

/// Checks `caller` and `calls`, for the protocol's check(). `written` is the map of its options.
void check_workload_calls(const CallerOptions& caller, const CallPlan& calls, const Deployment& deployment,
                          const Value& written, Diagnostics& diagnostics);
/// Checks only `calls`.
void check_workload_plan(const CallerOptions& caller, const CallPlan& calls, const Deployment& deployment,
                         const Value& written, Diagnostics& diagnostics);
/// Reports the token counts of `calls` that replayed ones replace, for the protocol's derive().
void derive_workload_calls(const Deployment& deployment, Derivation& derivation);
/// For the derive() of a protocol that calls the model of each row, unless `caller.model` is set or the provider lacks
/// that model. Notes those cases.
void note_replayed_models(const CallerOptions& caller, const Deployment& deployment, Derivation& derivation);

}  // namespace conclave
