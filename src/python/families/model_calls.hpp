// The calls of a `conclave.models.ModelAgent`. They go through the same ModelCaller as those of compiled protocols.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

#include "protocols/models/caller/budget_keeper.hpp"
#include "protocols/models/caller/model_caller.hpp"
#include "python/cpython/object.hpp"
#include "python/families/account_keepers.hpp"
#include "python/families/model_agent_options.hpp"

namespace conclave::python {

class ModelCalls {
 public:
  /// Borrows the options.
  ModelCalls(const ModelAgentOptions& options, const Deployment& deployment);

  ModelCaller& caller() { return caller_; }
  /// Returns true if the input was for the caller, or a claim on an account that this agent keeps.
  bool handle(const View& view, const Input& input, Outbox& out);
  /// `request` is a `conclave.models._Request`. Throws UserError for a call that no provider could serve.
  void begin(const View& view, std::uint64_t key, const Object& request, Outbox& out);
  /// Gives a result to the agent, which continues the task that waits for it.
  static void deliver(const ConversationResult& result, const Object& agent);
  static void deliver(const PartialReply& partial, const Object& agent);

  /// The token counts of a request of the workload; nothing unless the workload replays them.
  std::optional<RecordedTokens> request_tokens(std::uint64_t number) const;
  /// Explains why the first provider has no reply with this key.
  std::string missing_key_text(const std::string& key) const;
  /// The fields of a `conclave.gateway._Setup`.
  Object setup() const;

 private:
  CallPlan plan_of(const Object& request) const;
  void check(const Conversation& conversation) const;

  const ModelAgentOptions& options_;
  ModelCaller caller_;
  AccountKeepers keepers_;
  BudgetKeeper accounts_;
  std::optional<ProviderOptions> first_provider_;
  std::span<const RecordedTokens> request_tokens_;
};

}  // namespace conclave::python
