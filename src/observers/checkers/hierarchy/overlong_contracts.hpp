// The time that sellers lose to broken contracts that lasted far longer than their work.
//
// A bidder chooses the time that it promises, and the auction's checkers only hold it to that. So one that promises
// hours for a second's work and never delivers would extend a job's deadline by those hours. A broken contract
// therefore counts only with a minute and four times its work at the promised speed. The rest is its *excess*, in which
// other sales may also wait for that bidder.
#pragma once

#include <cstdint>
#include <map>
#include <utility>

#include "core/ids.hpp"
#include "core/record.hpp"
#include "core/time.hpp"

namespace conclave {

class OverlongContracts {
 public:
  static bool reads_record(const RecordType& kind);
  /// Takes the records that sellers emit, in the order of their times.
  void observe(AgentId seller, Time now, const Record& record);

  /// The time since `from` in which some contract that has ended was in its excess.
  Duration excess_since(Time from) const;

 private:
  struct Sale {
    std::uint64_t operations = 0;
    Time awarded{};
  };

  void add_excess(Time from, Time until);

  std::map<std::pair<AgentId, std::uint64_t>, Sale> sales_;  ///< It has the open sales, by seller and task.
  std::map<Time, Time> excesses_;                            ///< It has the start of each disjoint period, by its end.
};

}  // namespace conclave
