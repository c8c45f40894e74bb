// The stages of the detection of a failure (ledgers/work_stages.hpp): the suspicion of the agent whose declaration has
// reached the last observer, and that declaration.

#include <algorithm>
#include <map>

#include "observers/ledgers/work_stages.hpp"
#include "words/membership/events.hpp"

namespace conclave {

namespace {

class DetectionStages final : public StageTracker {
 public:
  explicit DetectionStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override { return is_kind_among<MemberSuspected, MemberDead>(type); }

  void observe(const Event& event) override {
    if (const auto* suspected = event.record->as<MemberSuspected>()) {
      claims_[suspected->member].push_back({event, suspected->accuser, false});
    } else if (const auto* dead = event.record->as<MemberDead>()) {
      claims_[dead->member].push_back({event, dead->accuser, true});
    }
  }

  bool covers(std::string_view kind) const override { return kind == "detections" && !claims_.empty(); }

  void list(std::string_view, const StagedUnit& unit, EventSteps&, std::vector<UnitStage>& stages) override {
    if (const auto known = claims_.find(unit.peer); known != claims_.end()) add_claims(known->second, unit, stages);
    stages.push_back({{}, after_failure_});
  }

 private:
  struct Claim {
    EventPlace event;
    AgentId accuser;
    bool is_death;
  };

  void add_claims(const std::vector<Claim>& claims, const StagedUnit& unit, std::vector<UnitStage>& stages) const {
    const auto none = claims.rend();
    const auto earlier = [&](auto from, AgentId agent, bool is_death) {
      return std::find_if(from, none,
                          [&](const Claim& claim) { return claim.event.agent == agent && claim.is_death == is_death; });
    };

    const auto last = std::find_if(
        claims.rbegin(), none, [&](const Claim& claim) { return claim.is_death && claim.event.time <= unit.ended; });
    const auto declared = last == none ? none : earlier(last, last->accuser, true);
    if (declared == none) return;
    stages.push_back({declared->event, after_declaration_});

    const auto suspected = earlier(declared, declared->event.agent, false);
    if (suspected == none) return;
    stages.push_back({suspected->event, after_suspicion_});
    if (const auto raised = earlier(suspected, suspected->accuser, false); raised != none && raised != suspected)
      stages.push_back({raised->event, "the news of the suspicion"});
  }

  const std::string_view after_failure_ = waits_after("membership", "");
  const std::string_view after_suspicion_ = waits_after("membership", MemberSuspected::kName);
  const std::string_view after_declaration_ = waits_after("membership", MemberDead::kName);
  std::map<AgentId, std::vector<Claim>> claims_;  ///< The key is the member that they are about.
};

const bool registered = add_stage_tracker<DetectionStages>();

}  // namespace

}  // namespace conclave
