#include "tools/cli/explain/everyday_terms.hpp"

#include <algorithm>
#include <string>

#include "tools/cli/explain/result_topics.hpp"

namespace conclave {

const std::vector<EverydayTerm>& everyday_terms() {
  static const std::vector<EverydayTerm> terms{
      {{"batch size"},
       "The option `batch` of a consensus protocol limits the number of requests in one proposal, and `batch_bytes` "
       "limits their size.",
       "batch"},
      {{"data context"},
       "The option `context` of a consensus protocol is the rule by which replicas accept or refuse a request. "
       "`conclave list context` has the rules.",
       "context"},
      {{"criteria weights", "criterion weights"},
       "The option `criteria` of an auctioneer gives each criterion a weight, as in `criteria: { cost: 0.6, quality: "
       "0.4 }`.",
       "criteria"},
      {{"partial order"},
       "The layer `dag` delivers a message after those on which it depends. For single conversations, list `partial` "
       "in the `orders` of the layer `conversations`.",
       "dag"},
      {{"serves"},
       "The line `serves` in the description of a component names the kind of work that it does, such as `requests`. A "
       "run counts the units of that work, and `conclave explain requests` lists their metrics."},
      {{"utilization"}, "The results spell it `utilisation`.", "utilisation"},
      {{"byzantine"},
       "A Byzantine agent has a behaviour such as `equivocate` or `two_faced`. `conclave list behaviours` has the "
       "others."},
      {{"lossy"},
       "A lossy agent has the behaviour `omit` with `sends` or `receives`, and a lossy link the fault `loss`."},
      {{"reordering"}, "A reordering agent has the behaviour `delay` with `spread`, and a link the fault `reorder`."},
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
