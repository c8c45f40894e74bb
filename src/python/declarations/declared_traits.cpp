#include "python/declarations/declared_traits.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/setting_scope.hpp"
#include "core/user_error.hpp"

namespace conclave::python {

DeclaredTraits::DeclaredTraits(const Object& declared, const ParamTable& options) {
  const auto flag = [&](const char* name) { return declared[name].as<bool>(); };
  const auto number = [&](const char* name) { return declared[name].as<std::uint8_t>(); };
  const auto choice = [&](const char* name) { return declared["_position"](std::string(name)).as<std::uint8_t>(); };
  const auto kept = [&](const char* name) -> std::string_view {
    return texts_.emplace_back(declared[name].as<std::string>());
  };
  const auto condition = [&](const char* name) {
    const std::string_view written = kept(name);
    condition_text(written);  // throws if it is malformed
    return written;
  };
  const auto known_option = [&](const char* name, std::string_view written) {
    if (!written.empty() && std::ranges::count(options.names(), written) == 0)
      throw UserError(fmt::format("the trait `{}` names the unknown option `{}`: {}", name, written,
                                  suggestion(written, options.names())));
    return written;
  };
  const auto option = [&](const char* name) { return known_option(name, kept(name)); };

  traits_ = {.reads = kept("_reads_text"),
             .applies_if = condition("applies_if"),
             .links = static_cast<LinkAssumption>(choice("links")),
             .links_if = condition("links_if"),
             .client = flag("client"),
             .serves = kept("serves"),
             .replica = {.quorum = static_cast<QuorumRule>(choice("quorum")),
                         .leader_timeout = option("leader_timeout"),
                         .leader_timeout_spread = option("leader_timeout_spread"),
                         .executes_requests = flag("executes_requests"),
                         .rotates_leader = flag("rotates_leader"),
                         .rounds_per_slot = flag("rounds_per_slot"),
                         .orders_reads = flag("orders_reads"),
                         .votes = static_cast<VotePattern>(choice("votes")),
                         .phases = number("phases"),
                         .syncs = number("syncs"),
                         .counts_stake = flag("counts_stake"),
                         .why_no_stake = kept("why_no_stake"),
                         .every_replica_proposes = flag("every_replica_proposes"),
                         .changes_members = flag("changes_members"),
                         .change_delay = number("change_delay"),
                         .why_no_lag = kept("why_no_lag")},
             .stack = {.role = static_cast<StackRole>(choice("role")),
                       .envelope = kept("envelope"),
                       .per_hop = flag("per_hop"),
                       .needs_dissemination = flag("needs_dissemination"),
                       .receivers = option("receivers"),
                       .needs_reliability = option("needs_reliability"),
                       .suspects_after = option("suspects_after"),
                       .holds_for = option("holds_for")},
             .checker = {.property = static_cast<PropertyKind>(choice("checks")),
                         .searched = flag("searched"),
                         .search_options = kept("search_options")}};
  traits_.covers = static_cast<CoveredAgents>(choice("covers"));
  traits_.loses_memory = flag("loses_memory");
  if (!declared["idle_when_silent"].is_none()) traits_.idle_when_silent = flag("idle_when_silent");
  traits_.instance = {.joins = declared["joins"].as<std::string>() == "nothing" ? kept("joins") : option("joins"),
                      .addresses_groups = flag("addresses_groups"),
                      .part = flag("per_instance") ? JudgedPart::instance : JudgedPart::run};
  reads_text(traits_.reads);  // throws if it is malformed

  promises_ = {.checks = declared["promises"].is_none() ? std::string_view() : kept("_promises_text"),
               .timers = kept("_timers_text")};
  promises_text(promises_);  // throws if it is malformed
  for (const std::string_view timer : promised_timers(promises_)) known_option("timers", timer);

  fault_options_ = {.intervals = std::string(kept("_intervals_text")), .off_if = std::string(condition("off_if"))};
  for (const std::string& interval : fault_options_.interval_names()) known_option("intervals", interval);
}

}  // namespace conclave::python
