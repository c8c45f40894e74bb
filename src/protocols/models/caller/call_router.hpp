// Chooses the provider of each call, and the time at which it may be sent: balancing, cooldowns and pacing.
//
// If `balance` uses the agents in turn, a retry goes to the next agent and ignores a stated retry time. A conversation
// with `cache_context` stays at its agent. The wait for `pace` does not count towards `timeout`.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/models/caller/caller_options.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

class CallRouter {
 public:
  /// A model at a group of providers.
  struct Choice {
    AgentRange group;
    std::shared_ptr<const ProviderOptions> offer;
    const ModelOptions* model;  ///< It points into `offer`.
    std::uint32_t next;         ///< The rank of the agent whose turn it is.
    bool rotates;               ///< Successive calls can go to different agents.
  };

  /// It begins with options.choices().
  CallRouter(const CallerOptions& options, const Deployment& deployment);

  /// Requires a choice with a provider. Returns its number.
  std::uint32_t add(const FallbackOptions& choice, const Deployment& deployment);
  const Choice& choice(std::uint32_t number) const { return choices_[number]; }
  /// The agent that gets the calls of all callers with these options; nothing if there are several.
  std::optional<AgentId> sole_provider() const;
  /// True if successive calls of this choice can go to different agents.
  bool rotates(std::uint32_t number) const { return choices_[number].rotates; }

  bool is_cooling(AgentId provider, const std::string& model, Time now) const;
  /// True if no agent that the choice can use is outside a cooldown.
  bool avoids(std::uint32_t number, const std::string& model, Time now) const;
  /// The agent for the next call, outside a cooldown if there is one. It is `preferred` if that will do, and is
  /// `failed` only if no other will.
  AgentId select(std::uint32_t number, const std::string& model, AgentId preferred, AgentId failed, Time now);
  void note_reply(AgentId provider, const std::string& model);
  /// Returns true if the failure begins a cooldown.
  bool note_failure(AgentId provider, const std::string& model, Time now);

  /// Takes the next free time at which the pace allows a call to this provider. Requires valid counts.
  Time reserve(AgentId provider, const CallUsage& usage, Time now);
  /// Gives back the times that reserve() has taken from `from` on.
  void release(AgentId provider, Time from) { free_at_[provider] = from; }

 private:
  struct Health {
    std::uint32_t failures = 0;  ///< The number of failures since the last reply.
    Time avoided_until{};
  };

  /// The rank of the first agent from `start` on that is outside a cooldown.
  std::optional<std::uint32_t> first_ready(std::uint32_t number, std::uint32_t start, const std::string& model,
                                           Time now) const;

  std::vector<Choice> choices_;
  ProviderBalance balance_;
  std::optional<Duration> cooldown_;
  std::uint32_t cooldown_after_;
  ModelRates pace_;
  std::map<std::pair<AgentId, std::string>, Health> failing_;  ///< The key is the provider and the model.
  std::map<AgentId, Time> free_at_;  ///< The next time at which the pace allows a call to each provider.
};

}  // namespace conclave
