// The operations of a history as units of work, whether the clients of external programs or users' agents record them.
#pragma once

#include <cstdint>
#include <vector>

#include "observers/ledgers/event_work.hpp"
#include "observers/ledgers/keyed_units.hpp"
#include "observers/ledgers/maelstrom/final_reads.hpp"

namespace conclave {

class OperationWork final : public EventWork {
 public:
  /// Borrows what `facts` refers to.
  explicit OperationWork(const RunFacts& facts);

  EventKinds interests() const override { return FaultTimeline::kInterests; }
  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) || is_kind_among<OperationBegun, OperationEnded>(kind);
  }
  void observe(const Event& event) override;

  const WorkAccount& account() const override { return account_; }
  std::vector<Advisory> warnings() const override;
  const FinalReads& final_reads() const { return final_reads_; }

 private:
  FaultTimeline faults_;
  KeyedUnits operations_;
  FinalReads final_reads_;
  std::uint64_t begun_ = 0;
  WorkAccount account_;
};

}  // namespace conclave
