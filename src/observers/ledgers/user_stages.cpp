// The stages that users' protocols mark with `work_unit_reached` (ledgers/work_stages.hpp).

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "core/work_events.hpp"
#include "observers/ledgers/work_stages.hpp"

namespace conclave {

namespace {

class UserStages final : public StageTracker {
 public:
  explicit UserStages(const Roster& roster) : roster_(roster) {}

  bool reads_record(const RecordType& type) const override { return is_kind_among<WorkUnitReached>(type); }

  void observe(const Event& event) override {
    const WorkUnitReached& reached = *event.record->as<WorkUnitReached>();
    const AgentId owner = reached.owner.value_or(event.agent);
    if (owner != event.agent && !roster_.truthful(event.agent)) return;

    const auto role = reached.executes ? UnitStage::Role::execution : UnitStage::Role::wait;
    kinds_[reached.kind][{owner, reached.number}].push_back({event, kept_words(reached.stage), role});
  }

  bool covers(std::string_view kind) const override { return units_of(kind) != nullptr; }

  void list(std::string_view kind, const StagedUnit& unit, EventSteps&, std::vector<UnitStage>& stages) override {
    const Units& units = *units_of(kind);
    if (const auto known = units.find({unit.owner, unit.number}); known != units.end()) {
      const auto time_of = [](const UnitStage& stage) { return stage.began.time; };
      const auto first = std::ranges::lower_bound(known->second, unit.offered, {}, time_of);
      for (auto mark = std::ranges::upper_bound(known->second, unit.ended, {}, time_of); mark > first;)
        stages.push_back(*--mark);
      mark_attempts(stages);
    }
    stages.push_back({{}, {}});
  }

 private:
  using Units = std::map<std::pair<AgentId, std::uint64_t>, std::vector<UnitStage>>;

  /// The results list each text, so further ones share a name that says so.
  static constexpr std::size_t kStageTextsMax = 100;
  static constexpr std::string_view kFurtherStages = "a stage beyond the first 100";

  /// A stage that the unit enters again has failed.
  static void mark_attempts(std::vector<UnitStage>& latest_first) {
    std::set<std::string_view> later;
    for (UnitStage& stage : latest_first) {
      if (later.insert(stage.waits_for).second || stage.waits_for == kFurtherStages) continue;
      if (stage.role == UnitStage::Role::execution) stage.holder = stage.began.agent;
      stage.role = UnitStage::Role::attempt;
    }
  }

  std::string_view kept_words(const std::string& stage) {
    if (words_.size() == kStageTextsMax && !words_.contains(stage)) return kFurtherStages;
    return *words_.insert(stage).first;
  }

  /// The ledger puts `user_` before a kind whose name is taken.
  const Units* units_of(std::string_view kind) const {
    constexpr std::string_view kRenamed = "user_";
    auto known = kinds_.find(kind);
    if (known == kinds_.end() && kind.starts_with(kRenamed)) known = kinds_.find(kind.substr(kRenamed.size()));
    return known == kinds_.end() ? nullptr : &known->second;
  }

  const Roster& roster_;
  std::set<std::string> words_;
  std::map<std::string, Units, std::less<>> kinds_;
};

}  // namespace

std::unique_ptr<StageTracker> make_user_stages(const Roster& roster) {
  return std::make_unique<UserStages>(roster);
}

}  // namespace conclave
