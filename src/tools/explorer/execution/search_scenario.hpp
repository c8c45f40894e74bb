// A scenario as it is searched: a few requests, a time from which there are no more network faults, and time
// to recover. Derived timers depend on the workload, so each workload is a scenario of its own.
//
// The workloads keep the contents of the requests, such as `payload`, and a `burst` stays whole, up to 32 times
// `--requests`. None has more requests than the scenario:
//
//   - Concurrent: each client issues `--requests` requests at the start, so that they compete.
//   - Paced: 4 times as many are spread until `heal_at`, so that some come during and after a failover.
//   - Sustained: 32 times as many come at the client's `every`, or faster if they would not end by `heal_at`.
//
// Some options of checks are targets for the scenario's own workload and faults, such as `done` of `auction_progress`,
// and are relaxed. The output's line `checks` names the checks that the search applies. A bound in `deltas` holds for a
// few requests, but not for the backlog that faults leave of many. It is therefore not enforced in the sustained
// workload or after a long outage.
//
// Faults may make a task fail, but the market must work again afterwards. The search therefore adds a request long
// after `heal_at`, which the option `recovery` of `auction_progress` checks. If the scenario has the check
// `delivery_recovery`, `traffic` gets such a request too, and its messages must arrive.
//
// Unless the scenario sets `heal_at`, the search chooses one that outlasts the scenario's temporary faults and many
// timeouts. If it measures no timer, or assumes timely links, it takes at least 4,000 latencies of a `star` instead. An
// execution goes on at least until the scenario's `stop_at`, unless it ends early.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/user_error.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

/// The scenario cannot be loaded. what() holds the diagnostics.
struct InvalidScenario : UserError {
  using UserError::UserError;
};

enum class SearchWorkload : std::uint8_t {
  concurrent,       ///< all requests at the start, so that they compete
  paced,            ///< more requests, evenly until `heal_at`, so that some come during and after a failover
  sustained,        ///< many requests, so that logs are truncated and an agent can fall far behind
  long_concurrent,  ///< like the first two, with a `heal_at` that leaves time for long outages
  long_paced,
};
inline constexpr std::array<std::string_view, 5> kSearchWorkloadNames{"concurrent", "paced", "sustained", "concurrent",
                                                                      "paced"};
inline constexpr std::size_t kSearchWorkloads = kSearchWorkloadNames.size();

constexpr std::size_t index(SearchWorkload workload) {
  return static_cast<std::size_t>(workload);
}

/// The scenario with one of the workloads.
class SearchVariant {
 public:
  /// `given` is the file with the overrides `set`, except for its workloads and `heal_at`. `recovery` is the time that
  /// a run continues after `heal_at`, by default in proportion to it. Throws UserError.
  SearchVariant(std::string file, Scenario given, Duration heal_at, std::vector<std::string> set,
                std::optional<Duration> recovery = std::nullopt);

  /// The overrides of the file that give a run of this length.
  std::vector<std::string> overrides(Duration stop_at) const;
  /// The overrides for a run that has no faults and requests after an earlier `heal_at`.
  std::vector<std::string> overrides(Duration heal_at, Duration stop_at) const;
  /// Returns the scenario with this length. Each length is loaded only once.
  const Scenario& lasting(Duration stop_at) const;
  /// The time by which the checks of such a run demand that its work is done.
  Time judged_at(Duration stop_at) const;

  Scenario quick;            ///< the scenario of most executions
  Duration extended_stop{};  ///< the length of an execution that confirms a failure, because timeouts back off

 private:
  std::string file_;
  Scenario given_;
  Duration heal_at_;
  std::vector<std::string> set_;
  mutable std::map<Duration, Scenario> loaded_;
};

struct SearchScenario {
  Scenario written;  ///< with the user's overrides only
  SearchVariant concurrent;
  std::optional<SearchVariant> paced;  ///< if some client has several requests before `heal_at`
  bool losses_removed = false;         ///< the scenario's own faults that lose messages are outside its fault model
  /// The checks that the search leaves out and the options that it relaxes, such as "`within: 1s` of `progress`".
  std::vector<std::string> relaxed{};
  std::optional<SearchVariant> sustained{};  ///< if some client has more requests than in `paced`
  Duration own_stop_at{};                    ///< the scenario's `stop_at`, or the nominal one if its end is derived

  std::optional<SearchVariant> long_concurrent{}, long_paced{};
  bool tests_recovery = false;  ///< `paced` ends with requests long after `heal_at`

  bool has(SearchWorkload workload) const {
    if (workload == SearchWorkload::long_concurrent) return long_concurrent.has_value();
    if (workload == SearchWorkload::long_paced) return long_paced.has_value();
    if (workload == SearchWorkload::sustained) return sustained.has_value();
    return workload == SearchWorkload::concurrent || paced.has_value();
  }

  const SearchVariant& of(SearchWorkload workload) const {
    if (workload == SearchWorkload::long_concurrent) return long_concurrent.value();
    if (workload == SearchWorkload::long_paced) return long_paced.value();
    if (workload == SearchWorkload::sustained) return sustained.value();
    return workload == SearchWorkload::paced ? paced.value() : concurrent;
  }
};

struct SearchScenarioOptions {
  std::vector<std::string> set;  ///< the user's overrides
  std::uint64_t requests = 0;    ///< the maximum per client in the concurrent workload
  bool lossy = false;            ///< the scenario keeps its losses even if it needs reliable links
  bool paced = false;            ///< load the variants with later requests too
  Duration least_heal_at{};      ///< counts from the start of the workloads; ignored if the scenario sets `heal_at`
  Duration long_outage{};        ///< if positive, load the variants with time for such an outage too
  bool safety_only = false;      ///< leave out the checks of liveness
  bool recovery = true;          ///< test the recovery from faults if a check has kRecoveryOption
};

/// Throws UserError if the scenario is invalid or cannot be searched.
SearchScenario load_for_search(const std::string& file, const SearchScenarioOptions& options);

/// How a search has changed `stop_at` and each workload: "`client` has 2 to 64 of its 100 requests, at other times".
/// Takes SearchState::largest_workload.
std::vector<std::string> scenario_changes(const SearchScenario& searched, SearchWorkload largest_run);

}  // namespace conclave
