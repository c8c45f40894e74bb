// What the execution without deviations shows about a scenario, and how much a search of it can therefore tell.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "explorer/adversary.hpp"
#include "explorer/search.hpp"
#include "explorer/search_control.hpp"
#include "explorer/search_scenario.hpp"

namespace conclave {

struct Survey {
  bool declares_meaning = false;       ///< some message has a role
  bool has_views = false;              ///< some message belongs to a view
  bool rotates_views = false;          ///< views advance without a timeout, so a later view shows no view change
  AgentSet hosts_down = 0;             ///< agents whose hosts are off at some time from `heal_at` on
  std::vector<std::uint32_t> vacuous;  ///< checks that examined nothing, by index
  std::vector<std::string> warnings;   ///< from loading the scenario as it is given
};

/// `set` are the user's overrides. Returns nothing after an interrupt. Throws UserError if no agent sends a message, if
/// a check is so vacuous that `conclave run` fails, or if the time limit ends first.
std::optional<Survey> survey_scenario(const SearchVariant& scenario, const std::vector<std::string>& set,
                                      const SearchControl& control);

/// The kinds of faults that no schedule had, each with the reason.
std::vector<std::pair<std::string, std::string>> faults_not_tried(const Adversary& adversary, const SearchState& state);

/// The reasons why the result of a search may mislead.
std::vector<std::string> search_warnings(const Scenario& scenario, const Survey& survey, const Adversary& adversary,
                                         const SearchResult& result);

}  // namespace conclave
