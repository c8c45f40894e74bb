// The source of `gossip_messages` in the work ledger: the publications with their receipts, and when each was offered.
#pragma once

#include <functional>
#include <map>
#include <vector>

#include "observers/ledgers/gossip/coverage_ledger.hpp"
#include "observers/ledgers/offer_log.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class PublicationWork final : public Observer {
 public:
  using Entry = CoverageLedger::Publications::value_type;

  explicit PublicationWork(const RunFacts& facts);

  EventKinds interests() const override { return OfferLog::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || is_kind_among<GossipPublished, GossipReceived, GossipDuplicate>(kind);
  }
  void observe(const Event& event) override {
    if (event.kind != EventKind::requested) receipts_.observe(event);
    offers_.observe(event);
  }

  const CoverageLedger& receipts() const { return receipts_; }
  const FaultTimeline& timeline() const { return receipts_.timeline(); }
  /// True if the origin publishes by a plan. That runs on its own clock, so the ledger's offers are only nominal.
  bool has_plan(AgentId origin) const { return has_plan_[index(origin)]; }
  /// Visits the publications of honest origins in the order of time, and the messages that were due and never
  /// published.
  void each(Time end, const std::function<void(const Entry&, Time offered)>& published,
            const WorkAccount::Visit& unpublished) const;

 private:
  /// The messages that were due at an honest peer, by its plan or its workload, in the order of time.
  std::map<AgentId, std::vector<WorkUnit>> due_messages(Time end) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  CoverageLedger receipts_;
  OfferLog offers_;
  std::vector<bool> has_plan_;  ///< The index is the agent's number.
};

}  // namespace conclave
