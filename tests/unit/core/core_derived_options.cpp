// The marks that say where the default of an option comes from.

#include <doctest/doctest.h>

#include <optional>

#include "core/component.hpp"
#include "core/roster.hpp"

namespace conclave {
namespace {

struct MarkedOptions {
  std::uint32_t spare = 1;
  bool paces = false;
  std::optional<std::uint32_t> contacts;

  static std::uint32_t default_contacts(const MarkedOptions& options, const Deployment& deployment) {
    return options.spare + index(deployment.self);
  }

  static const ParamTable& params() {
    static const auto table = Params<MarkedOptions>()
                                  .add("spare", &MarkedOptions::spare, "further contacts")
                                  .add("paces", &MarkedOptions::paces, "waits for the link")
                                  .derived()
                                  .add_switch<true, false>("pace", &MarkedOptions::paces, "the same as `paces`")
                                  .add("contacts", &MarkedOptions::contacts, "peers to contact")
                                  .derived_for_each_agent(default_contacts);
    return table;
  }
};

}  // namespace

TEST_CASE("derived options: a mark applies to the last option and to its second key") {
  const auto& options = MarkedOptions::params().params();
  CHECK(options[0].default_source == DefaultSource::declared);
  CHECK(options[1].default_source == DefaultSource::derived_or_declared);
  CHECK(options[2].default_source == DefaultSource::derived_or_declared);
  CHECK(options[3].default_source == DefaultSource::derived);
  CHECK(!options[1].default_of_agent);
}

TEST_CASE("derived options: the default of an agent follows that agent and the other options") {
  Roster roster;
  roster.add("peer", 3, "gossip_peer");
  const MarkedOptions stated{.spare = 10, .paces = false, .contacts = std::nullopt};
  const Value resolved = MarkedOptions::params().write(&stated);

  const auto& default_of_agent = MarkedOptions::params().params()[3].default_of_agent;
  CHECK(default_of_agent(resolved, {.roster = roster, .group = roster.groups()[0], .self = agent(0)}) == 10);
  CHECK(default_of_agent(resolved, {.roster = roster, .group = roster.groups()[0], .self = agent(2)}) == 12);
}

}  // namespace conclave
