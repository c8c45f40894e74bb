// The options of a ModelCaller, which a protocol nests under the key `caller`.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "words/models/conversation.hpp"

namespace conclave {

struct FallbackOptions {
  std::optional<std::string> provider{};
  std::optional<std::string> model{};
  static const ParamTable& params();
};

/// How a caller chooses among the agents of a group of providers.
enum class ProviderBalance : std::uint8_t { by_rank, round_robin, automatic };
template <>
struct Choices<ProviderBalance> {
  static constexpr std::pair<ProviderBalance, std::string_view> kNames[] = {
      {ProviderBalance::automatic, "automatic"},
      {ProviderBalance::by_rank, "by_rank"},
      {ProviderBalance::round_robin, "round_robin"}};
};

/// The defaults for retries and the timeout are those of the client library openai-python. Its version 2.29 still has
/// a `retry_after_cap` of 60 s.
struct CallerOptions {
  std::string provider = "provider";
  std::optional<std::string> model{};
  std::vector<FallbackOptions> fallbacks{};
  std::uint32_t retries = 2;
  Duration backoff = std::chrono::milliseconds(500);
  Duration backoff_cap = std::chrono::seconds(8);
  Probability jitter = Probability::of(0.25);
  Duration retry_after_cap = std::chrono::seconds(120);
  Duration timeout = std::chrono::seconds(600);
  std::optional<Money> budget{};
  ProviderBalance balance = ProviderBalance::automatic;
  ModelRates pace{};
  std::optional<Duration> cooldown{};
  std::uint32_t cooldown_after = 3;
  static const ParamTable& params();

  /// The first choice and the fallbacks. Each has a provider and a model, which is empty for the provider's first.
  std::vector<FallbackOptions> choices() const;
  /// These options with another first choice.
  CallerOptions with_first(const FallbackOptions& choice) const;

  /// Reports unknown providers and models, a budget without prices, and stacks that cannot exchange messages. `written`
  /// is the map of the protocol's options, and `key` the key of this section in it.
  void check(const Deployment& deployment, const Value& written, std::string_view key, Diagnostics& diagnostics) const;
  /// Reports a plan that these models cannot run, at `at`: missing token counts, or a budget without prices.
  void check_plan(const CallPlan& plan, const Deployment& deployment, Location at, Diagnostics& diagnostics) const;
  /// Reports, at `at`, if the first provider has no model of this name.
  void check_model(std::string_view name, const Deployment& deployment, Location at, Diagnostics& diagnostics) const;
  /// Reports what check() would for this first choice, which was read from the map `written`.
  void check_choice(const FallbackOptions& choice, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics) const;
};

/// It is read like any section, but a `backoff_cap` that is not given is at least `backoff`.
template <>
struct ParamType<CallerOptions> {
  static std::string name() { return "section"; }
  static std::string schema() { return CallerOptions::params().schema(); }
  static std::optional<CallerOptions> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const CallerOptions& options) { return CallerOptions::params().write(&options); }
};

/// Reports, at `at`, if the delivery layers of `peers` differ from those of the deployed group.
void check_same_layers(const Deployment& deployment, const Group& peers, Location at, Diagnostics& diagnostics);

}  // namespace conclave
