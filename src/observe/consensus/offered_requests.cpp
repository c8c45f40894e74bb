// The time series `offered_requests`. Unlike `requests`, it includes the time that a request waits in its client.

#include "core/fault_events.hpp"
#include "core/work_source.hpp"
#include "observe/consensus/request_ledger.hpp"

namespace conclave {
namespace {

class OfferedRequests final : public WorkSource {
 public:
  explicit OfferedRequests(const RunFacts& facts) : ledger_(facts) {}

  EventKinds interests() const override { return RequestLedger::kInterests; }

  bool observe(const Event& event, WorkLog& log) override {
    const RequestLedger::Change change = ledger_.observe(event);
    if (change.offered) log.begin(kKind, key(*change.offered));
    if (change.completed) log.end(kKind, key(*change.completed));
    if (change.offered && ledger_.abandoned(*change.offered)) log.end(kKind, key(*change.offered), false);
    if (event.kind == EventKind::emitted && event.record->as<FaultInjected>()) end_abandoned(event.agent, log);
    return change.offered || change.completed;
  }

 private:
  static constexpr std::string_view kKind = "offered_requests";

  static WorkLog::Key key(const RequestLedger::Entry& request) {
    return {index(request.name.first), request.name.second};
  }

  void end_abandoned(AgentId client, WorkLog& log) const {
    const auto& requests = ledger_.incomplete();
    for (auto next = requests.lower_bound({client, 0}); next != requests.end() && next->first.first == client; ++next)
      if (ledger_.abandoned(next->second)) log.end(kKind, key(next->second), false);
  }

  RequestLedger ledger_;
};

const bool registered = add_work_source<OfferedRequests>();

}  // namespace
}  // namespace conclave
