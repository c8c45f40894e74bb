// Default options that follow the deployment. A protocol or layer may declare
//
//   static void derive(Options& options, const Deployment& deployment, Derivation& derivation) {
//     const PathEstimate path = deployment.estimate.between(deployment.group.agents, everyone(deployment));
//     const Duration round_trip = path.round_trip();
//     derivation.at_least("timeout", options.timeout, 4 * round_trip, round_trip, "a reply takes that long");
//   }
//
// The engine calls it once per group, after `check` has accepted the options and before any agent is constructed.
// The result is recorded in the run's scenario.yaml, so only declared options can be derived.
//
// When a scenario is loaded, `check` sees the plain defaults. It should reject a conflict between two options only if
// both are given (see is_given). It is called again on the derived options, all of which then count as given.
//
// Fixed defaults would fit only a small, idle LAN. Among a thousand agents across regions, they expire before a message
// can arrive, and the retransmissions fill the sender's link. Larger ones would slow down failover on a LAN. Adaptive
// timers still need a first value, and a wrong one causes view changes before the first sample. A default is only
// raised, so a deployment for which it suffices gets the documented value. The loader cannot derive it, because only
// SimGrid knows the routes of a platform file.
//
// In the example, `timeout` rises to at least four round trips if it is not set. If the user set it to less than one,
// the run gives a warning. Say in the option's description what its default follows.
//
// `path.broadcast({.bytes = 1000, .signatures = 1}) + path.fan_in({.bytes = 100, .signatures = 1})` is the time of a
// round of votes. If all agents perform an exchange at the same time, take its time from `path.all_at_once()`, which
// gives each its part of shared links. `estimate.of(agents)` gives their bandwidth, processing costs and workload, and
// offered_load() (core/offers.hpp) the most requests in a window of any length.
//
// Constructors can use `deployment.estimate`, and checkers `facts.estimate`. In scripted tests the estimate is of a
// network without delay.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/time.hpp"

namespace conclave {

/// True if the map of options sets this option. Dots separate the keys of nested sections: "retry.cap".
bool is_given(const Value& written, std::string_view option);

/// All agents of the run.
AgentRange everyone(const Deployment& deployment);

/// Rounds up to two significant digits, so that derived values are readable. Saturates at kLongestDuration.
Duration rounded_up(Duration duration);

/// True if two values are the same, wherever they were written.
bool same_value(const Value& a, const Value& b);

class Derivation {
 public:
  /// `path` begins the names in warnings, for example "agents.replica". References are borrowed.
  Derivation(const Deployment& deployment, std::string path, Advisories& advisories);
  /// This overload keeps only the texts of the warnings.
  Derivation(const Deployment& deployment, std::string path, std::vector<std::string>& warnings);
  /// This overload keeps only the texts of the warnings and of the notes.
  Derivation(const Deployment& deployment, std::string path, std::vector<std::string>& warnings,
             std::vector<std::string>& notes);

  /// True if the user set this option. The hook must not change such an option.
  bool given(std::string_view option) const { return is_given(*written_, option); }

  /// If the user did not set the option, raises `value` to `wanted`, rounded up; a larger default stays. If the user
  /// set it to less than `needed`, keeps it and warns. `reason` completes "... it needs at least 2s, because ".
  void at_least(std::string_view option, Duration& value, Duration wanted, Duration needed, std::string_view reason);
  /// Raises the value in the same way, but never warns.
  void at_least(std::string_view option, Duration& value, Duration wanted) const;

  /// Adds the warning "`PATH.OPTION` TEXT" to the run. Its first value is `option`, with that path.
  void warn(std::string_view kind, std::string_view option, std::string_view text, NamedValues values = {});
  /// Adds such a note, which does not fail `--strict`.
  void note(std::string_view kind, std::string_view option, std::string_view text, NamedValues values = {});
  void warn(std::string_view option, std::string_view text) { warn("unsuitable_option", option, text); }
  void note(std::string_view option, std::string_view text) { note("option_advice", option, text); }
  void no_effect(std::string_view option, std::string_view text) { note(kNoEffect, option, text); }

  /// Derives the options of a configured protocol or layer in place. `key` is its name in warnings. A layer's
  /// CompanionOptions are derived without this call, before the layer's own hook runs. Throws UserError if the hook
  /// changed an option that the user set, or if the component rejects the derived options.
  void apply(std::string_view key, ProtocolCatalog::Chosen& protocol);
  void apply(std::string_view key, LayerCatalog::Chosen& layer);

 private:
  template <class Catalog>
  void apply_in(std::string_view key, typename Catalog::Chosen& chosen);

  Advisory about(std::string_view kind, std::string_view option, std::string_view text, NamedValues values) const;

  const Deployment* deployment_;
  std::string path_;
  Advisories* advisories_ = nullptr;
  std::vector<std::string>* warnings_ = nullptr;
  std::vector<std::string>* notes_ = nullptr;
  const Value* written_;
};

}  // namespace conclave
