// The stages of a request to a model (ledgers/work_stages.hpp): the calls and pauses of the conversation that ended it,
// and of those that its caller had finished just before.

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_stages.hpp"
#include "words/models/events.hpp"

namespace conclave {

namespace {

class ConversationStages final : public StageTracker {
 public:
  explicit ConversationStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override {
    return is_kind_among<ConversationBegan, CallSent, ConversationPaused, ConversationEnded>(type);
  }

  void observe(const Event& event) override {
    const Record& record = *event.record;
    if (const auto* began = record.as<ConversationBegan>()) {
      open_[{event.agent, began->session, began->conversation}] = {
          {event.agent, began->request, began->request == 0 ? began->task : 0}, {}, {{event, "its turn to call"}}};
    } else if (const auto* sent = record.as<CallSent>()) {
      if (const auto known = open_.find({event.agent, sent->id.session, sent->conversation}); known != open_.end())
        add_call(event, sent->retry > 0, sent->provider, known->second.stages);
    } else if (const auto* paused = record.as<ConversationPaused>()) {
      if (const auto known = open_.find({event.agent, paused->session, paused->conversation}); known != open_.end())
        known->second.stages.push_back({event, "its next call"});
    } else if (const auto* ended = record.as<ConversationEnded>()) {
      auto known = open_.extract({event.agent, ended->session, ended->conversation});
      if (!known) return;
      known.mapped().ended = event.time;
      ended_[known.mapped().unit].push_back(std::move(known.mapped()));
    }
  }

  bool covers(std::string_view kind) const override { return kind == kModelRequestsWork && !ended_.empty(); }

  void list(std::string_view, const StagedUnit& unit, EventSteps&, std::vector<UnitStage>& stages) override {
    if (const auto known = ended_.find({unit.owner, unit.number, unit.part}); known != ended_.end()) {
      Time until = unit.ended;
      for (auto each = known->second.rbegin(); each != known->second.rend(); ++each) {
        if (each->ended > until) continue;
        stages.insert(stages.end(), each->stages.rbegin(), each->stages.rend());
        until = each->stages.front().began.time;
      }
    }
    stages.push_back({{}, stages.empty() ? after_call_ : "its turn to call"});
  }

 private:
  using Key = std::tuple<AgentId, std::uint64_t, std::uint64_t>;
  struct Talk {
    Key unit;  ///< The owner, the request and the task.
    Time ended;
    std::vector<UnitStage> stages;
  };

  void add_call(const Event& event, bool is_retry, AgentId provider, std::vector<UnitStage>& stages) const {
    if (is_retry && stages.back().waits_for == after_call_) {
      stages.back().role = UnitStage::Role::attempt;
      stages.back().holder = provider;
    }
    stages.push_back({event, after_call_, UnitStage::Role::execution});
  }

  const std::string_view after_call_ = waits_after("models", ConversationBegan::kName);
  std::map<Key, Talk> open_;  ///< The key is the caller, the session and the conversation.
  std::map<Key, std::vector<Talk>> ended_;
};

const bool registered = add_stage_tracker<ConversationStages>();

}  // namespace

}  // namespace conclave
