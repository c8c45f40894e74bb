// Surveys the execution without deviations, and derives the warnings about what a search of the scenario cannot show.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "tools/explorer/adversary.hpp"
#include "tools/explorer/execution/search_scenario.hpp"
#include "tools/explorer/search.hpp"
#include "tools/explorer/search_control.hpp"

namespace conclave {

/// The result of `conclave run` for the scenario with the user's overrides.
struct WrittenRun {
  RunVerdict verdict;                   ///< `interrupted` if a limit has stopped the run
  std::string violated{};               ///< the first check that fails, other than as vacuous; empty if none does
  std::vector<std::string> vacuous{};   ///< the checks that fail as vacuous
  std::vector<std::string> warnings{};  ///< the run's warnings, and a further one if it was not complete
  /// The failure of a run whose warnings show that it has not tested what it states; otherwise empty.
  std::string untested{};
};

/// Stops the run after kExecutionEventsMax messages and timers, or after half of the time limit. Returns nothing after
/// an interrupt. Throws UserError if the platform is invalid, and std::runtime_error if the run crashes.
std::optional<WrittenRun> run_as_written(const Scenario& scenario, const SearchControl& control);

struct Survey {
  bool sends = false;
  bool fails = false;
  bool declares_meaning = false;       ///< some message has a role
  bool has_views = false;              ///< some message belongs to a view
  bool can_change_views = false;       ///< some message takes its view from a field, so that it is no constant
  bool rotates_views = false;          ///< views advance without a timeout, so a later view shows no view change
  AgentSet hosts_down = 0;             ///< agents whose hosts are off at some time from `heal_at` on
  std::vector<std::uint32_t> vacuous;  ///< the indices of the checks that examined nothing
  std::vector<std::string> warnings;   ///< the warnings of the WrittenRun
  AgentSet with_streams = 0;           ///< agents that send packets of streams
  AgentSet with_writes = 0;            ///< applications that change their files before `heal_at`
  RelayGraph relays{};
  std::optional<Duration> suspects_after;  ///< the shortest value of an option that this trait names
  auto members() {
    return std::tie(sends, relays, suspects_after, fails, declares_meaning, has_views, can_change_views, rotates_views,
                    hosts_down, vacuous, warnings, with_streams, with_writes);
  }
};

/// Returns nothing after an interrupt. Throws UserError if no agent sends a message, if a check is so vacuous that
/// `conclave run` fails, or if the time limit ends first. Throws std::runtime_error if the execution crashes.
std::optional<Survey> survey_scenario(const SearchVariant& scenario, const WrittenRun& written,
                                      const SearchControl& control);

/// The durations that no fault has outlasted, each with the option or timer that it comes from.
std::vector<std::string> not_outlasted(const Adversary& adversary, const SearchState& state);

/// The kinds of faults that no schedule had, each with the reason.
std::vector<std::pair<std::string, std::string>> faults_not_tried(const Adversary& adversary, const SearchState& state);

/// The reasons why the result of a search may mislead.
std::vector<std::string> search_warnings(const Scenario& scenario, const Survey& survey, const Adversary& adversary,
                                         const SearchResult& result);

}  // namespace conclave
