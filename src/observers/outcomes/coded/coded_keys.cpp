// The keys of `outcome.coded`.

#include <fmt/format.h>

#include <string>
#include <vector>

#include "observers/outcomes/outcome_keys.hpp"

namespace conclave {

std::vector<ResultKeys> coded_result_keys() {
  std::string times, summaries;
  for (const char* whole : {"members", "stake"}) {
    for (const int percent : {50, 67, 90, 100}) {
      const std::string key = fmt::format(" time_to_{}_{}_ns", percent, whole);
      times += key;
      summaries += summary_keys(key);
    }
  }

  return {
      {"broadcasts complete", "coded broadcasts of honest origins, and those that all members decoded"},
      {"byzantine_broadcasts", "coded broadcasts of Byzantine origins, which the times leave out"},
      {"deliveries rejections", "decoded roots that were delivered and rejected, summed over all members"},
      {"limits_reached{NAME}", "how often a member gave up a broadcast at `buffer` or `repair_attempts`"},
      {summaries,
       "time from the end of encoding until a percentage of the members, or of the stake, has the payload. 67 stands "
       "for a quorum: more than two thirds. Shares are of the whole group, so they include the origin and members that "
       "are down. A time covers only the broadcasts that reached the share; if those are not all, the console gives "
       "their number in parentheses"},
      {"upload_bytes{mean max max_member$}",
       "what a member sent in fragments and requests, and the member that sent most. Bytes include the network's "
       "header and the envelopes of outer layers"},
      {"by_member[]{member$ upload_bytes}", "each member's upload, as a long list"},
      {"dispersal{messages fragments bytes} relay{messages fragments bytes} repair{messages fragments bytes}",
       "traffic of each phase. Bytes include the network's header and the envelopes of outer layers"},
      {"repair{requests request_bytes}", "requests for missing fragments"},
      {"repair{deliveries}", "deliveries that used a requested fragment"},
      {"useless_fragments{invalid stale surplus}",
       "fragments that were invalid, were stale because their broadcast had left the buffer, or arrived as a surplus"},
      {"by_broadcast[]{origin$ kind$ dispersed_ns payload_bytes slices reached" + times + "}",
       "each broadcast with its times, as a long list"},
  };
}

}  // namespace conclave
