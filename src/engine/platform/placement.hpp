// Which agent lives on which host, and which hosts a pattern means.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "scenario/scenario.hpp"

namespace conclave {

/// True if `pattern`, in which `*` stands for any text, matches the whole of `name`.
bool matches(std::string_view pattern, std::string_view name);

/// The hosts that a pattern matches, as indices. Throws PlatformError if there are none, and says who asks for them.
std::vector<std::uint32_t> hosts_called(std::string_view pattern, const std::vector<std::string>& hosts,
                                        std::string_view who_asks);

/// The host of every agent, as indices into `hosts`. A group that names its hosts takes them in turn; the others take
/// all hosts in turn, one group after the other. The name of a region stands for its next host in turn, over all
/// groups. Throws PlatformError if a pattern matches no host.
std::vector<std::uint32_t> place_agents(const Scenario& scenario, const std::vector<std::string>& hosts);

/// A note for each entry of `outages` whose hosts have no agent. `hosts` are the names that place_agents() got.
std::vector<std::string> unused_outages(const Scenario& scenario, const std::vector<std::string>& hosts);

}  // namespace conclave
