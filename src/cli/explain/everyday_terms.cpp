#include "cli/explain/everyday_terms.hpp"

#include <algorithm>
#include <string>

#include "cli/explain/result_topics.hpp"

namespace conclave {

const std::vector<EverydayTerm>& everyday_terms() {
  static const std::vector<EverydayTerm> terms{
      {{"batch size"},
       "The option `batch` of a consensus protocol limits the number of requests in one proposal, and `batch_bytes` "
       "limits their size.",
       "batch"},
      {{"utilization"}, "The results spell it `utilisation`.", "utilisation"},
      {{"flapping", "flap"},
       "An agent that fails again and again has the behaviour `churn`, and a link the fault `burst_loss`. Both fail at "
       "random times. For a link that fails at fixed times, list one `partition` for each period, with its own `from` "
       "and `lasts`."},
      {{"preemption", "preempted"},
       "A machine that is taken away and returned, such as a spot instance, has the behaviour `churn` with `state: "
       "lost`, or `crash_recover` for a single time. For jobs that displace the tasks of others in a hierarchy, see "
       "`conclave explain time_slice`."},
  };
  return terms;
}

const EverydayTerm* everyday_term_named(std::string_view name) {
  const std::string spelling = as_topic_term(name);
  for (const EverydayTerm& term : everyday_terms())
    if (std::ranges::count(term.spellings, spelling) > 0) return &term;
  return nullptr;
}

}  // namespace conclave
