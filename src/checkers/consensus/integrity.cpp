// Integrity: an honest replica decides each slot once, executes slots in order and each request at most once, and only
// what it has decided for that slot. A slot may hold several requests.

#include <fmt/core.h>

#include <map>
#include <set>
#include <tuple>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/fault_timeline.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

class Integrity final : public Checker {
 public:
  Integrity(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), replicas_(facts.roster.size()) {}

  void observe(const Event& event) override {
    if (!violation_ && roster_.truthful(event.agent)) judge(event);
  }

  Verdict conclude(const RunEnd&) override {
    if (violation_) return violation_.verdict(executions_);
    if (executions_ == 0) return {true, "nothing was judged: no honest replica has executed anything", executions_};
    return {true, fmt::format("{} executions, each of a decided slot, none repeated", executions_), executions_};
  }

 private:
  struct Replica {
    std::map<std::uint64_t, Digest> decided;
    std::uint64_t last_executed = 0;
    std::set<std::pair<AgentId, std::uint64_t>> requests;
    std::map<std::uint64_t, Digest> forgotten;  ///< what it decided before it lost its memory
  };

  void judge(const Event& event) {
    if (const auto* decided = event.record->as<Decided>()) on_decided(event, *decided);
    if (const auto* executed = event.record->as<Executed>()) on_executed(event, *executed);
    if (FaultTimeline::loses_state(event)) {
      Replica& replica = replicas_[index(event.agent)];
      std::map<std::uint64_t, Digest> before = std::move(replica.forgotten);
      before.merge(replica.decided);
      replica = {};
      replica.forgotten = std::move(before);
    }
  }

  void on_decided(const Event& event, const Decided& decided) {
    Replica& replica = replicas_[index(event.agent)];
    if (!replica.decided.try_emplace(decided.sequence, decided.digest).second)
      return fail(event, decided.sequence, fmt::format("decided slot {} twice", decided.sequence));
    const auto before = replica.forgotten.find(decided.sequence);
    if (before == replica.forgotten.end() || before->second == decided.digest) return;
    fail(event, decided.sequence,
         fmt::format("decided {} at slot {}, where it had decided {} before it lost its memory", decided.digest.text(),
                     decided.sequence, before->second.text()));
  }

  void on_executed(const Event& event, const Executed& executed) {
    Replica& replica = replicas_[index(event.agent)];
    executions_++;
    const auto decided = replica.decided.find(executed.sequence);
    if (decided == replica.decided.end()) {
      fail(event, executed.sequence, fmt::format("executed slot {} without having decided it", executed.sequence));
    } else if (decided->second != executed.digest) {
      fail(event, executed.sequence,
           fmt::format("executed {} at slot {}, where it had decided {}", executed.digest.text(), executed.sequence,
                       decided->second.text()));
    } else if (executed.sequence < replica.last_executed) {
      fail(event, executed.sequence,
           fmt::format("executed slot {} after slot {}", executed.sequence, replica.last_executed));
    } else if (!replica.requests.emplace(executed.client, executed.request).second) {
      fail(event, executed.sequence,
           fmt::format("executed request {} of {} twice", executed.request, roster_.name(executed.client)));
    }
    replica.last_executed = executed.sequence;
  }

  void fail(const Event& event, std::uint64_t slot, const std::string& what) {
    violation_.note(roster_, event, what, {{}, {{"slot", slot}}, {}});
  }

  const Roster& roster_;
  std::vector<Replica> replicas_;
  std::uint64_t executions_ = 0;
  Violation violation_;
};

const bool registered =
    CheckerCatalog::add<Integrity>({.name = "integrity",
                                    .family = "consensus",
                                    .summary = "slots and requests are decided and executed once, as decided"});

}  // namespace
}  // namespace conclave
