// The keys of `outcome.membership`.

#include <string>
#include <vector>

#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

std::vector<ResultKeys> membership_result_keys() {
  const std::string times = "{count mean median max}";
  return {
      {"members", "members of the failure detector"},
      {"failures detected", "how often a member went down, and how often all were informed before it restarted"},
      {"first_suspicion_ns" + times, "time from a failure until the first member suspects it"},
      {"first_declaration_ns" + times, "time from a failure until the first member lists it as dead"},
      {"all_informed_ns" + times,
       "time from a failure until all members that have been live since then list it as dead; 0 if they still do from "
       "an earlier failure"},
      {"rejoin_ns" + times,
       "time from a member's restart, or a declaration while it is up, until those that listed it as dead no longer "
       "do"},
      {"false_suspicions false_deaths",
       "false positives: incarnations of members that were suspected, or declared dead, although no downtime explains "
       "it. A false accusation counts once, however many members adopt it"},
      {"refutations", "how often a member raised its incarnation number"},
      {"live_listed_dead_at_end", "live members that another live member lists as dead at the end"},
      {"probes failed_probes", "probes begun, and probes without any ack"},
      {"messages bytes", "SWIM's traffic, including headers"},
      {"messages_per_member_period bytes_per_member_period",
       "SWIM's traffic, divided by the periods for which members were up"},
      {"detections[]{member$ down_at_ns first_suspicion_ns first_declaration_ns all_informed_ns restart_ns}",
       "the times of each failure, as a long list"},
      {"series[]{until_ns down listed_dead false_suspicions false_deaths messages_per_s bytes_per_s}",
       "for up to 200 intervals, the members that are down, those listed as dead (the mean over the live members), the "
       "false accusations and the traffic"},
  };
}

}  // namespace conclave
