// The work that users' protocols define: by the events of core/work_events.hpp or by trackers (core/reporting.hpp).
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/reporting.hpp"
#include "core/work_events.hpp"
#include "observers/ledgers/keyed_units.hpp"
#include "observers/ledgers/offer_log.hpp"

namespace conclave {

class UserWork final : public Observer, private WorkLog {
 public:
  /// Events of further kinds are ignored, with a warning.
  static constexpr std::size_t kKindsMax = 100;

  explicit UserWork(const RunFacts& facts);

  EventKinds interests() const override;
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  /// Returns the accounts in the order of their names.
  std::vector<const WorkAccount*> accounts() const;
  /// Returns null if there is no such kind.
  const WorkAccount* account(std::string_view kind) const;
  const FaultTimeline& timeline() const { return faults_; }
  std::vector<Advisory> warnings() const;

 private:
  struct Kind {
    Kind(const UserWork& work, WorkKind about);

    KeyedUnits units;
    ServedRequests served;
    std::set<AgentId> groups;  ///< The first agents of the groups whose requests are work of this kind.
    WorkAccount account;
  };

  void begin(std::string_view kind, const Key& key) override;
  void end(std::string_view kind, const Key& key, bool done) override;
  void completed(std::string_view kind, Duration elapsed) override;
  void on_started(const WorkUnitStarted& started);
  /// Makes the kind at its first use.
  Kind& kind_called(std::string_view name, WorkRole role);
  /// From now on, all requests of the group are work of this kind.
  void add_workload(Kind& kind, const Group& group);
  void list_units(const Kind& kind, Time until, const WorkAccount::Visit& visit) const;

  const RunFacts facts_;
  const Roster& roster_;
  FaultTimeline faults_;
  OfferLog offers_;
  std::map<std::string, Kind, std::less<>> kinds_;
  std::uint64_t ignored_ = 0;  ///< The number of units of kinds beyond kKindsMax.
  /// The number of units that name a request that their owner has not been given.
  std::uint64_t unknown_requests_ = 0;
  EventPlace now_;  ///< The event that is being observed.
};

}  // namespace conclave
