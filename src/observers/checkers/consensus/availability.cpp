// Availability: consensus orders only the digests of a mempool's bundles, so their bodies must be retrievable. When an
// honest client submits a bundle, f + 1 clients that are not Byzantine must have stored it. The body then survives f
// further crashes. The checker counts what the clients have stored, and not the receipts that the author has seen.

#include <fmt/format.h>

#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/quorum.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/mempool.hpp"

namespace conclave {
namespace {

class BundleAvailability final : public Checker {
 public:
  BundleAvailability(const NoOptions&, const RunFacts& facts) : roster_(facts.roster) {
    for (const Group& group : roster_.groups())
      if (has_mempool(facts.estimate, group)) mempools_.insert(group.agents.first);
  }

  bool reads_record(const RecordType& kind) const override { return is_kind_among<BundleStored, RequestIssued>(kind); }

  void observe(const Event& event) override {
    if (!scope_.covers(event.agent)) return;
    const AgentRange clients = roster_.group_of(event.agent).agents;
    if (!mempools_.contains(clients.first)) return;

    if (const auto* stored = event.record->as<BundleStored>()) on_stored(event.agent, *stored, clients);
    if (const auto* issued = event.record->as<RequestIssued>()) on_submitted(event, issued->request, clients);
  }

  Verdict conclude(const RunEnd&) override {
    const std::uint64_t judged = cases_.held + cases_.violated;
    if (violation_) return with_cases(violation_.verdict(judged), cases_);
    if (judged == 0) return with_cases({true, "no honest client of a mempool has submitted a bundle", 0}, cases_);
    return with_cases(
        {.detail = counted(judged, "bundle") + " stored by f + 1 honest clients before submission", .judged = judged},
        cases_);
  }

 private:
  struct Holders {
    Digest digest;  ///< The digest of the author's own body.
    VoteSet clients{};
  };

  void on_stored(AgentId client, const BundleStored& stored, AgentRange clients) {
    const std::pair name(stored.author, stored.request);
    if (client == stored.author) unsubmitted_.try_emplace(name, Holders{stored.digest});

    const auto bundle = unsubmitted_.find(name);
    if (bundle != unsubmitted_.end() && bundle->second.digest == stored.digest && clients.contains(stored.author))
      bundle->second.clients.add(clients.rank(client), clients.count);
  }

  void on_submitted(const Event& event, std::uint64_t request, AgentRange clients) {
    const auto bundle = unsubmitted_.extract({event.agent, request});
    const std::uint32_t holders = bundle ? bundle.mapped().clients.count() : 0;
    const std::uint32_t needed = honest_witness(most_faulty(clients.count));
    if (holders >= needed) {
      cases_.held++;
      return;
    }

    cases_.violated++;
    violation_.note(
        fmt::format("{} submitted bundle {} at {:.6f} s, when only {} had stored it; f + 1 is {}",
                    roster_.name(event.agent), request, seconds(event.time), counted(holders, "honest client"), needed),
        {{event.agent}, {{"request", request}}, {event}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  std::set<AgentId> mempools_;  ///< The first agents of the groups with a mempool.
  std::map<std::pair<AgentId, std::uint64_t>, Holders> unsubmitted_;  ///< The key is the author and its number.
  CaseCounts cases_;
  Violation violation_;
};

const bool registered = CheckerCatalog::add<BundleAvailability>(
    {.name = "availability",
     .family = "consensus",
     .summary = "a mempool's bundle is submitted only when f + 1 honest clients have stored it",
     .about = "A case is a bundle that an honest client with `mempool` submits to the replicas. Its own copy counts, "
              "and f is the number of Byzantine members that the group of clients tolerates.",
     .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
