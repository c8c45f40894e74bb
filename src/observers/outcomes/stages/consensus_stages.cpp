// The stages and ends of requests, broadcasts and changes of members (ledgers/work_stages.hpp).
//
// A request needs the proposal of the slot in which it was first executed, and that needs the view of its leader.
// The other stages of its WorkPath are milestones, because the first replica to decide need not be on its path.
// A transaction has the stages of its bundle, which is the first request of its owner with at least its number.

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "core/work_events.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_stages.hpp"
#include "words/consensus/broadcast_events.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/reconfiguration.hpp"
#include "words/consensus/request_queued.hpp"

namespace conclave {

namespace {

/// Like find(), but looks at the last few entries first. Most events name one of the latest slots and requests.
template <class Map>
typename Map::iterator find_recent(Map& map, const typename Map::key_type& key) {
  constexpr std::size_t kRecentEntries = 6;
  auto entry = map.end();
  for (std::size_t left = std::min(kRecentEntries, map.size()); left > 0; left--)
    if ((--entry)->first == key) return entry;
  return map.find(key);
}

class RequestStages final : public StageTracker {
 public:
  explicit RequestStages(const Roster& roster) : roster_(roster) {
    for (const Group& group : roster.groups())
      if (bundles_its_work(group)) bundled_kinds_.insert(served_by(group));
  }

  bool reads_record(const RecordType& type) const override {
    return is_kind_among<RequestIssued, ViewEntered, Proposed, Decided, Executed, RequestCompleted>(type) ||
           (!bundled_kinds_.empty() && is_kind_among<RequestQueued, WorkUnitStarted>(type));
  }

  void observe(const Event& event) override {
    if (const auto* executed = event.record->as<Executed>()) {
      on_executed(*executed, event.time);
    } else if (const auto* decided = event.record->as<Decided>()) {
      on_decided(*decided, event.time);
    } else if (const auto* issued = event.record->as<RequestIssued>()) {
      requests_.try_emplace(requests_.end(), {event.agent, issued->request}, Progress{event});
    } else if (const auto* queued = event.record->as<RequestQueued>()) {
      queued_.try_emplace({event.agent, queued->request}, event);
    } else if (const auto* started = event.record->as<WorkUnitStarted>()) {
      if (bundled_kinds_.contains(started->kind)) on_started(event, started->number);
    } else if (const auto* completed = event.record->as<RequestCompleted>()) {
      ends_.add(event, event.agent, completed->request);
    } else if (const auto* proposed = event.record->as<Proposed>()) {
      const Slot slot{event, replica(event.agent).view};
      slots_.insert_or_assign(slots_.end(), {proposed->sequence, proposed->digest}, slot);
      first_proposers_.try_emplace(roster_.group_of(event.agent).agents.first, Leadership{event.time, event.agent});
    } else if (const auto* entered = event.record->as<ViewEntered>()) {
      Replica& own = replica(event.agent);
      own.view = event;
      if (entered->leader != kNobody) own.leaders.push_back({event.time, entered->leader});
    }
  }

  WorkEnds* ends_of(std::string_view kind) override { return kind == kRequestsWork ? &ends_ : nullptr; }
  bool covers(std::string_view kind) const override {
    return (kind == kRequestsWork || bundled_kinds_.contains(kind)) && !replicas_.empty();
  }

  void list(std::string_view kind, const StagedUnit& unit, EventSteps& steps, std::vector<UnitStage>& stages) override {
    const bool is_bundled = kind != kRequestsWork;
    const auto known = first_request_from({unit.owner, unit.number});
    const bool is_known = known != requests_.end() && known->first.first == unit.owner &&
                          (is_bundled || known->first.second == unit.number);
    const Progress request = is_known ? known->second : Progress();
    const EventPlace& issued = request.issued;
    const Slot& slot = request.slot;

    // A read can be answered without a slot.
    const bool has_slot = request.executed != kNever;
    const std::string_view after_issue = has_slot ? before_proposal_ : after_execution_;
    if (has_slot) {
      stages.push_back(milestone_at(request.executed, after_execution_));
      stages.push_back(milestone_at(slot.decided, after_decision_));
      stages.push_back({slot.proposed, after_proposal_});
    }

    if (is_bundled && is_known) return list_bundle(unit, known->first.second, request, after_issue, stages);

    // The step of an offer has no parent, so a request that is issued in another step has stood in the client's queue.
    const bool has_queued = issued.time > unit.offered && steps.parent_of(issued);
    const auto add_before_proposal = [&](const EventPlace& began, UnitStage::Role role) {
      if (has_queued) stages.push_back(milestone_at(issued.time, after_issue));
      stages.push_back({began, has_queued ? before_issue_ : after_issue, role});
    };
    if (slot.view.agent != kNobody) add_before_proposal(slot.view, UnitStage::Role::condition);
    add_before_proposal({}, UnitStage::Role::wait);
  }

  /// A replica relies on the last leader that it has known. Not every protocol reports that of its first view.
  AgentId relied_on(AgentId agent, Time time) const override {
    if (index(agent) < replicas_.size()) {
      const std::vector<Leadership>& leaders = replicas_[index(agent)].leaders;
      const auto later = std::ranges::upper_bound(leaders, time, {}, &Leadership::since);
      if (later != leaders.begin()) return std::prev(later)->leader;
    }
    const auto first = first_proposers_.find(roster_.group_of(agent).agents.first);
    return first != first_proposers_.end() && first->second.since <= time ? first->second.leader : kNobody;
  }

 private:
  struct Leadership {
    Time since;
    AgentId leader;
  };
  struct Replica {
    EventPlace view;  ///< Its last `view_entered`.
    std::vector<Leadership> leaders;
  };
  struct Slot {
    EventPlace proposed;
    EventPlace view;  ///< The proposer's last `view_entered` before that.
    Time decided = kNever;
  };
  struct Progress {
    EventPlace issued{};
    Slot slot{};  ///< The slot in which the request was first executed.
    Time executed = kNever;
  };
  using Requests = std::map<std::pair<AgentId, std::uint64_t>, Progress>;

  Replica& replica(AgentId agent) {
    if (replicas_.size() <= index(agent)) replicas_.resize(index(agent) + std::size_t{1});
    return replicas_[index(agent)];
  }

  /// Returns the lower bound of the key. Units are mostly listed in the order of their requests.
  Requests::const_iterator first_request_from(const Requests::key_type& key) {
    if (last_listed_ != requests_.end()) ++last_listed_;
    if (last_listed_ == requests_.end() || last_listed_->first != key) last_listed_ = requests_.lower_bound(key);
    return last_listed_;
  }

  /// The transactions of a bundle start in consecutive events, so the first one stands for all.
  void on_started(const Event& event, std::uint64_t number) {
    const EventPlace previous = std::exchange(last_started_, EventPlace(event));
    if (previous.agent != event.agent || previous.number + 1 != event.number)
      sealed_.try_emplace({event.agent, number}, event);
  }

  /// Appends a transaction's stages before the proposal. Each begins with a step of the owner, because the path would
  /// otherwise take the bundle's messages for those of the transaction that has begun or filled it.
  void list_bundle(const StagedUnit& unit, std::uint64_t bundle, const Progress& request, std::string_view after_issue,
                   std::vector<UnitStage>& stages) const {
    const EventPlace& view = request.slot.view;
    if (view.agent != kNobody && view.time > request.issued.time)
      stages.push_back({view, after_issue, UnitStage::Role::condition});
    stages.push_back({request.issued, after_issue});

    if (const auto queued = queued_.find({unit.owner, bundle}); queued != queued_.end())
      stages.push_back({queued->second, before_issue_});
    const auto later = sealed_.upper_bound({unit.owner, unit.number});
    if (later != sealed_.begin() && std::prev(later)->first.first == unit.owner)
      stages.push_back({std::prev(later)->second, "receipts for its bundle"});
    stages.push_back({{}, "its bundle to be sealed"});
  }

  void on_decided(const Decided& decided, Time time) {
    // As with executions, most events repeat the previous one.
    const std::pair key(decided.sequence, decided.digest);
    if (std::exchange(last_decided_, key) == key) return;
    if (const auto slot = find_recent(slots_, key); slot != slots_.end())
      slot->second.decided = std::min(slot->second.decided, time);
  }

  void on_executed(const Executed& executed, Time time) {
    // The upper 16 bits of a request's number name its session.
    constexpr std::uint64_t kPlainNumberMask = (std::uint64_t{1} << 48) - 1;
    const std::pair request(executed.client, executed.request & kPlainNumberMask);

    // Replicas execute a request at about the same time, so most events repeat the previous one.
    if (std::exchange(last_executed_, request) == request) return;
    const auto known = find_recent(requests_, request);
    Progress& progress = known != requests_.end() ? known->second : requests_[request];
    if (progress.executed != kNever) return;
    if (const auto slot = find_recent(slots_, {executed.sequence, executed.digest}); slot != slots_.end())
      progress = {progress.issued, slot->second, time};
  }

  const Roster& roster_;
  const std::string_view before_issue_ = waits_after("consensus", "");
  const std::string_view before_proposal_ = waits_after("consensus", RequestIssued::kName);
  const std::string_view after_proposal_ = waits_after("consensus", Proposed::kName);
  const std::string_view after_decision_ = waits_after("consensus", Decided::kName);
  const std::string_view after_execution_ = waits_after("consensus", Executed::kName);
  std::vector<Replica> replicas_;                  ///< The index is the agent.
  std::map<AgentId, Leadership> first_proposers_;  ///< The key is the first agent of a group.
  std::map<std::pair<std::uint64_t, Digest>, Slot> slots_;
  Requests requests_;
  Requests::const_iterator last_listed_ = requests_.end();
  std::set<std::string_view> bundled_kinds_;
  /// The bundles that have waited for a session.
  std::map<std::pair<AgentId, std::uint64_t>, EventPlace> queued_;
  /// The key is the owner and the first transaction of a bundle.
  std::map<std::pair<AgentId, std::uint64_t>, EventPlace> sealed_;
  EventPlace last_started_;
  std::pair<std::uint64_t, Digest> last_decided_;
  std::pair<AgentId, std::uint64_t> last_executed_{kNobody, 0};
  WorkEnds ends_;
};

/// A broadcast has one stage, because its votes name no later one.
class BroadcastStages final : public StageTracker {
 public:
  explicit BroadcastStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override {
    return is_kind_among<BroadcastStarted, BroadcastDelivered>(type);
  }

  void observe(const Event& event) override {
    if (const auto* delivered = event.record->as<BroadcastDelivered>()) {
      ends_.add(event, delivered->origin, delivered->number);
    } else {
      has_broadcasts_ = true;
    }
  }

  WorkEnds* ends_of(std::string_view kind) override { return kind == kBroadcastsWork ? &ends_ : nullptr; }
  bool covers(std::string_view kind) const override { return kind == kBroadcastsWork && has_broadcasts_; }
  void list(std::string_view, const StagedUnit&, EventSteps&, std::vector<UnitStage>& stages) override {
    stages.push_back({{}, after_start_});
  }

 private:
  const std::string_view after_start_ = waits_after("consensus", BroadcastStarted::kName);
  bool has_broadcasts_ = false;
  WorkEnds ends_;
};

/// A change of members has only an end, when the second of its two steps is both decided and in use.
class MemberChangeStages final : public StageTracker {
 public:
  explicit MemberChangeStages(const Roster&) {}

  bool reads_record(const RecordType& type) const override {
    return is_kind_among<ChangeDecided, StageConfigured>(type);
  }

  void observe(const Event& event) override {
    const auto* decided = event.record->as<ChangeDecided>();
    const std::uint64_t stage = decided ? decided->stage : event.record->as<StageConfigured>()->stage;
    if (stage % 2 == 0) ends_.add(event, kNobody, stage / 2);
  }

  WorkEnds* ends_of(std::string_view kind) override { return kind == kMemberChangesWork ? &ends_ : nullptr; }
  bool covers(std::string_view) const override { return false; }
  void list(std::string_view, const StagedUnit&, EventSteps&, std::vector<UnitStage>&) override {}

 private:
  WorkEnds ends_;
};

const bool registered = add_stage_tracker<RequestStages>() && add_stage_tracker<BroadcastStages>() &&
                        add_stage_tracker<MemberChangeStages>();

}  // namespace

}  // namespace conclave
