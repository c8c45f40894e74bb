// Integrity: an honest replica decides each slot once, executes slots in order and each request at most once, and only
// what it has decided for that slot. A slot may hold several requests. After a restart from disk it may repeat its
// decisions and executions, each in the same slot as before.

#include <fmt/core.h>

#include <map>
#include <tuple>
#include <utility>

#include "checkers/consensus/safety_scope.hpp"
#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "observe/fault_timeline.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

class Integrity final : public Checker {
 public:
  Integrity(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), replicas_(facts.roster.size()) {}

  void observe(const Event& event) override {
    if (!violation_ && scope_.covers(event.agent)) judge(event);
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
    std::map<std::pair<AgentId, std::uint64_t>, std::uint64_t> requests;  ///< and their slots
    std::map<std::uint64_t, Digest> forgotten;  ///< what it decided before it lost its memory
    /// The slots of the requests that it executed before a restart from disk.
    std::map<std::pair<AgentId, std::uint64_t>, std::uint64_t> replayable;
    bool from_disk = false;  ///< its last restart; it then need not repeat a decision to execute it

    const Digest* decision(std::uint64_t slot) const {
      if (const auto found = decided.find(slot); found != decided.end()) return &found->second;
      const auto found = forgotten.find(slot);
      return from_disk && found != forgotten.end() ? &found->second : nullptr;
    }
  };

  void judge(const Event& event) {
    if (const auto* decided = event.record->as<Decided>()) on_decided(event, *decided);
    if (const auto* executed = event.record->as<Executed>()) on_executed(event, *executed);
    if (recovers_from_disk(event)) {
      Replica& replica = replicas_[index(event.agent)];
      replica.forgotten.merge(std::exchange(replica.decided, {}));
      replica.replayable.merge(std::exchange(replica.requests, {}));
      replica.last_executed = 0;
      replica.from_disk = true;
    } else if (FaultTimeline::loses_state(event)) {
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
         fmt::format("decided {} at slot {}, where it had decided {} before it {}", decided.digest.text(),
                     decided.sequence, before->second.text(), replica.from_disk ? "restarted" : "lost its memory"));
  }

  void on_executed(const Event& event, const Executed& executed) {
    Replica& replica = replicas_[index(event.agent)];
    const std::pair request{executed.client, executed.request};
    const auto before = replica.replayable.find(request);
    const bool replayed = before != replica.replayable.end();
    executions_ += !replayed;
    const Digest* decided = replica.decision(executed.sequence);
    if (!decided) {
      fail(event, executed.sequence, fmt::format("executed slot {} without having decided it", executed.sequence));
    } else if (*decided != executed.digest) {
      fail(event, executed.sequence,
           fmt::format("executed {} at slot {}, where it had decided {}", executed.digest.text(), executed.sequence,
                       decided->text()));
    } else if (executed.sequence < replica.last_executed) {
      fail(event, executed.sequence,
           fmt::format("executed slot {} after slot {}", executed.sequence, replica.last_executed));
    } else if (!replica.requests.emplace(request, executed.sequence).second ||
               (replayed && before->second != executed.sequence)) {
      fail(event, executed.sequence,
           fmt::format("executed request {} of {} twice", executed.request, roster_.name(executed.client)));
    }
    replica.last_executed = executed.sequence;
  }

  void fail(const Event& event, std::uint64_t slot, const std::string& what) {
    violation_.note(roster_, event, what, {{}, {{"slot", slot}}, {}});
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  std::vector<Replica> replicas_;
  std::uint64_t executions_ = 0;
  Violation violation_;
};

const bool registered =
    CheckerCatalog::add<Integrity>({.name = "integrity",
                                    .family = "consensus",
                                    .summary = "slots and requests are decided and executed once, as decided",
                                    .traits = {.checker = {.property = PropertyKind::safety}}});

}  // namespace
}  // namespace conclave
