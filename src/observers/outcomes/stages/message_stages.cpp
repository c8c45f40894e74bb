// The stages and ends of delivered and of gossiped messages (ledgers/work_stages.hpp).

#include <algorithm>
#include <map>
#include <utility>

#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_stages.hpp"
#include "words/delivery/events.hpp"
#include "words/gossip/events.hpp"

namespace conclave {

namespace {

/// `message_held` does not name its message. It counts only if the step of a single submission has sent its input.
class DeliveryStages final : public StageTracker {
 public:
  explicit DeliveryStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override {
    return is_kind_among<MessageSubmitted, MessageHeld, MessageReceived>(type);
  }

  void observe(const Event& event) override {
    if (const auto* submitted = event.record->as<MessageSubmitted>()) {
      submissions_.push_back({event, submitted->number});
    } else if (const auto* received = event.record->as<MessageReceived>()) {
      ends_.add(event, received->message.author, received->message.number, event.agent);
    } else {
      holds_.emplace_back(event);
    }
  }

  WorkEnds* ends_of(std::string_view kind) override { return kind == kMessagesWork ? &ends_ : nullptr; }
  bool covers(std::string_view kind) const override { return kind == kMessagesWork && !submissions_.empty(); }

  void list(std::string_view, const StagedUnit& unit, EventSteps& steps, std::vector<UnitStage>& stages) override {
    if (!holds_.empty()) match_holds(steps);
    if (const auto held = held_.find({unit.owner, unit.number, unit.peer}); held != held_.end())
      stages.push_back({held->second, after_hold_});
    stages.push_back({{}, after_submission_});
  }

 private:
  struct Submission {
    EventPlace event;
    std::uint64_t number;
  };

  void match_holds(EventSteps& steps) {
    std::map<std::uint64_t, const Submission*> by_step;  // It is null if the step has submitted several messages.
    for (const Submission& submission : submissions_)
      if (const std::optional<std::uint64_t> step = steps.step_of(submission.event))
        if (const auto [known, is_new] = by_step.try_emplace(*step, &submission); !is_new) known->second = nullptr;

    for (const EventPlace& hold : std::exchange(holds_, {})) {
      const std::optional<std::uint64_t> parent = steps.parent_of(hold);
      const auto sender = parent ? by_step.find(*parent) : by_step.end();
      if (sender != by_step.end() && sender->second)
        held_.try_emplace({sender->second->event.agent, sender->second->number, hold.agent}, hold);
    }
  }

  const std::string_view after_submission_ = waits_after("delivery", MessageSubmitted::kName);
  const std::string_view after_hold_ = waits_after("delivery", MessageHeld::kName);
  std::vector<Submission> submissions_;
  std::vector<EventPlace> holds_;  ///< The holds that have not been matched with their messages yet.
  std::map<std::tuple<AgentId, std::uint64_t, AgentId>, EventPlace> held_;  ///< By author, number and receiver.
  WorkEnds ends_;
};

/// Each hop on the way to the last receiver is a stage.
class GossipStages final : public StageTracker {
 public:
  explicit GossipStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override { return is_kind_among<GossipReceived>(type); }

  void observe(const Event& event) override {
    const GossipReceived& received = *event.record->as<GossipReceived>();
    receipts_[{received.id.origin, received.id.sequence}].push_back({event, received.from});
    ends_.add(event, received.id.origin, received.id.sequence);
  }

  WorkEnds* ends_of(std::string_view kind) override { return kind == kGossipWork ? &ends_ : nullptr; }
  bool covers(std::string_view kind) const override { return kind == kGossipWork && !receipts_.empty(); }

  void list(std::string_view, const StagedUnit& unit, EventSteps&, std::vector<UnitStage>& stages) override {
    if (const auto known = receipts_.find({unit.owner, unit.number}); known != receipts_.end()) {
      const std::vector<Receipt>& all = known->second;
      auto receipt = std::ranges::lower_bound(all, unit.ended, {}, [](const Receipt& one) { return one.event.time; });
      AgentId forwarder = receipt == all.end() ? kNobody : receipt->from;
      while (receipt != all.begin() && forwarder != unit.owner) {
        if ((--receipt)->event.agent != forwarder) continue;
        stages.push_back({receipt->event, after_hop_});
        forwarder = receipt->from;
      }
    }
    stages.push_back({{}, after_hop_});
  }

 private:
  struct Receipt {
    EventPlace event;
    AgentId from;
  };

  const std::string_view after_hop_ = waits_after("gossip", GossipPublished::kName);
  std::map<std::pair<AgentId, std::uint64_t>, std::vector<Receipt>> receipts_;
  WorkEnds ends_;
};

const bool registered = add_stage_tracker<DeliveryStages>() && add_stage_tracker<GossipStages>();

}  // namespace

}  // namespace conclave
