// What a consensus run reports: one round per slot, from proposal to decision, and who was caught lying.
//
// Definitions. A round's consensus is reached when the first honest replica decides: it does so when it has seen the
// quorum of its own protocol, and nothing can change the slot any more. The latency runs from the oldest of the
// requests that the round orders (from the proposal if their client is not seen) to that decision. Participants are the
// honest replicas that decided. Confidence is the share of the group's honest replicas that are known to have decided
// that value: 1 means that nobody honest is left behind, 0 that consensus was not reached. It says nothing about a
// Byzantine replica, or about one that has crashed without deciding. Groups have slots of their own. Replicas are
// counted, never events: one that refuses a proposal twice has refused it.
//
// Requests are the clients' side. request_summary.hpp counts and times them from the moment the workload offers them.
//
// Recall is the share of all faulty agents whom an honest one has accused. Who is only silent or slow cannot be.
//
// A round that fails says in which phase and why: the first reason for which a replica refused its proposal, or that it
// timed out, or that the run ended. Its phases count the honest replicas that saw a quorum in each, and its
// votes those that voted for its first proposal.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/containers/packed_table.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/hosting/disk_events.hpp"
#include "core/hosting/executor_events.hpp"
#include "core/quorum.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/results/streamed_outcome.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/ledgers/consensus/lagging_replicas.hpp"
#include "observers/ledgers/consensus/short_digest.hpp"
#include "observers/ledgers/executor_ledger.hpp"
#include "observers/ledgers/group_table.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "observers/outcomes/consensus/batch_limits.hpp"
#include "observers/outcomes/consensus/change_results.hpp"
#include "observers/outcomes/consensus/diagnosis.hpp"
#include "observers/outcomes/consensus/issued_requests.hpp"
#include "observers/outcomes/consensus/leader_slots.hpp"
#include "observers/outcomes/consensus/proposal_results.hpp"
#include "observers/outcomes/consensus/request_summary.hpp"
#include "observers/outcomes/consensus/slot_attempts.hpp"
#include "observers/outcomes/consensus/stake_results.hpp"
#include "observers/outcomes/consensus/timer_costs.hpp"
#include "observers/outcomes/consensus/twin_proposals.hpp"
#include "observers/outcomes/values.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/refusals.hpp"

namespace conclave {
namespace {

/// Rounds written out at most; the totals cover all.
constexpr std::size_t kRoundsListed = 1000;

/// Requests without an answer written out at most.
constexpr std::size_t kOpenListed = 1000;

/// Accusations written out at most; the counts cover all.
constexpr std::size_t kAccusationsListed = 1000;

class ConsensusOutcome final : public StreamedOutcome {
 public:
  ConsensusOutcome(const NoOptions&, const RunFacts& facts)
      : roster_(facts.roster),
        stop_at_(facts.stop_at),
        workload_(facts),
        changes_(facts),
        diagnosis_(facts, workload_.timeline(), *changes_),
        timers_(facts),
        lagging_(facts.roster, workload_.timeline(), *changes_, &facts.estimate),
        twins_(facts.roster),
        batch_limits_(facts),
        proposals_(facts, workload_.account()) {
    if (ExecutorLedger::has_executors(facts.estimate, facts.roster)) executors_.emplace();
  }

  EventKinds interests() const override {
    return RequestLedger::kInterests | (timers_.needs_timer_events() ? EventKinds{EventKind::timer} : EventKinds{}) |
           (proposals_.active() ? EventKinds{EventKind::sent} : EventKinds{});
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<RequestIssued, Proposed, Voted, Certified, Decided, Executed, RequestCompleted>(kind) ||
           is_kind_among<ProposalRefused, PhaseTimedOut, ViewEntered, Checkpointed, Accused, DagLeaderDecided>(kind) ||
           is_kind_among<DiskRecovered, BatchLimitChanged, RefusalAccepted, FaultInjected>(kind) ||
           TimerCosts::reads_record(kind) || workload_.reads_record(kind) || changes_.reads_record(kind) ||
           (executors_ && executors_->reads_record(kind));
  }
  bool follows_agent(AgentId id) const override { return timers_.has_retry_timer(id); }

  void observe(const Event& event) override {
    if (event.kind == EventKind::sent) {
      if (proposals_.active()) proposals_.observe(event);
      return;
    }
    if (event.kind == EventKind::timer) return timers_.observe(event);
    workload_.observe(event);
    changes_.observe(event);
    if (executors_) executors_->observe(event);
    if (event.kind != EventKind::emitted) return;
    twins_.observe(event);
    if (proposals_.active()) proposals_.observe(event);
    const Record& record = *event.record;
    if (const auto* issued = record.as<RequestIssued>()) {
      requests_.issue(event, *issued);
      timers_.set_open(!requests_.open().empty(), event.time);
    } else if (const auto* proposed = record.as<Proposed>()) {
      on_proposed(event, *proposed);
    } else if (const auto* completed = record.as<RequestCompleted>()) {
      requests_.complete({event.agent, completed->request});
      timers_.set_open(!requests_.open().empty(), event.time);
    } else if (const auto* refusal = record.as<RefusalAccepted>()) {
      requests_.refuse({event.agent, refusal->request});
      timers_.set_open(!requests_.open().empty(), event.time);
    } else if (const auto* limit = record.as<BatchLimitChanged>()) {
      batch_limits_.observe(event, *limit);
    } else if (!roster_.is_attacker(event.agent)) {
      diagnosis_.observe(event);
      observe_replica(event);
    } else if (!AgentExcuses(roster_).for_event(event.agent).is_permanent) {
      lagging_.observe(event);
    }
    timers_.on_emitted(event);
  }

  bool empty() const override {
    return requests_.issued() == 0 && rounds_total_ == 0 && changes_->account().count(kNever).offered == 0;
  }

  void write(const RunEnd& end, JsonSink& sink) const override {
    OrderedJson out{{"requests_offered", workload_.account().count(end.at).offered},
                    {"requests_issued", requests_.issued()},
                    {"requests_completed", requests_.completed()}};
    out["requests_refused"] = requests_.refused();
    if (proposals_.active()) add_proposals(out, end.at);
    workload_.add_figures(out, end.at);
    add_open_requests(out);
    out["rounds_total"] = rounds_total_;
    out["rounds_decided"] = rounds_decided_;
    if (!leaders_.empty()) out["leader_slots"] = leaders_.value();
    out["rounds_listed"] =
        std::min<std::uint64_t>(rounds_total_, result_detail().entries_shown("rounds", kRoundsListed));
    out["round_latency_ns"] = round_latency(false).value();
    out["highest_view"] = views_;
    out["timers"] = timers_.value();
    if (executors_) out["execution"] = execution_json(*executors_, end.measured);
    out["accusations"] = accused_total_;
    out["recall"] = recall();
    if (OrderedJson stake = stake_results(roster_, *changes_, caught_, result_detail()); !stake.empty())
      out["stake"] = std::move(stake);
    if (OrderedJson changes = change_results(*changes_, roster_, end.at); !changes.empty())
      out["changes"] = std::move(changes);
    OrderedJson accusations = OrderedJson::array();
    for (const Accusation& each : accusations_) accusations.push_back(accusation_json(each));
    put_list(out, "byzantine_detected", std::move(accusations), accused_total_);
    sink.begin_object();
    begin_list(sink, std::move(out), "rounds", listed_.size(), rounds_total_);
    for (const auto& [slot, round] : listed_) sink.value(round_json(slot, round, end.at));
    sink.end();
    OrderedJson definitions = {
        {"rounds",
         "a round is a slot of the log; its latency runs from the sending of its oldest request, or else from "
         "its proposal, to the first honest decision"},
        {"requests_completed",
         "like `requests_issued`, it includes Byzantine clients, which `work.requests` leaves out"},
        {"requests_settled",
         "the requests that completed in the second half of the time from the first offer to the "
         "last completion"}};
    sink.member("definitions", std::move(definitions));
    sink.end();
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (empty()) return {};
    const WorkCount work = workload_.account().count(end.at);
    // Pipelined protocols always end with some slots begun. These matter only if a request or the group waits for them.
    const bool stuck = work.completed + work.refused < work.offered || rounds_decided_ == 0;
    const bool spare = rounds_decided_ < rounds_total_ && !stuck;
    const std::string decided = spare
                                    ? counted(rounds_decided_, "slot") + " decided"
                                    : fmt::format("{} of {} decided", rounds_decided_, counted(rounds_total_, "slot"));
    SummaryFigures figures;
    figures.add(fmt::format("{} of {} completed, {}", work.completed, counted(work.offered, "request"), decided),
                decided);
    if (!leaders_.empty()) figures.add_key(leaders_.summary());
    if (spare) figures.add(fmt::format("{} more begun, for which no request waits", rounds_total_ - rounds_decided_));
    if (proposals_.active())
      proposals_.add_figures(figures, end.at);
    else if (!refused_.empty())
      figures.add_key("refused: " + refused_.begin()->second);
    if (work.completed > 0) {
      workload_.add_latencies(figures, end.at);
    } else if (const DurationSummary slots = round_latency(true); slots.count > 0) {  // empty ones wait for others
      figures.add_key(fmt::format("slot latency {} median, {} worst", rounded(slots.p50), rounded(slots.max)));
    }
    add_change_figures(*changes_, end.at, figures);
    if (rounds_split_ > 0) figures.add_key(counted(rounds_split_, "slot") + " with conflicting decisions");
    const bool rotates = std::ranges::any_of(roster_.groups(), [](const Group& group) {
      return replica_traits(group).rotates_leader && !replica_traits(group).rounds_per_slot;
    });
    // With majority quorums, a view is called a term, as in Raft.
    const bool has_views = std::ranges::any_of(
        roster_.groups(), [](const Group& group) { return replica_traits(group).quorum > QuorumRule::majority; });
    const bool has_terms = std::ranges::any_of(
        roster_.groups(), [](const Group& group) { return replica_traits(group).quorum == QuorumRule::majority; });
    // Without requests, no latency shows how long the election took.
    if (has_terms && work.offered == 0 && first_leader_at_ != kNever && first_leader_at_ > kStartOfRun)
      figures.add_key("first leader elected at " + rounded(first_leader_at_ - kStartOfRun));
    if (views_ > 0)
      figures.add_key(fmt::format("{} {}{}", has_terms && !has_views ? "the last leader had term" : "reached view",
                                  views_, rotates ? " (views advance without faults too)" : ""));
    add_excess_faults(figures, end.at, stuck || rounds_split_ > 0);
    if (!caught_.empty())
      figures.add_key("detected as Byzantine: " + join_text(ranges({caught_.begin(), caught_.end()}), ", "));
    return figures;
  }

  std::vector<const WorkAccount*> work_accounts() const override {
    return {&workload_.account(), &changes_->account()};
  }

  std::vector<Advisory> notes(const RunEnd& end) const override {
    std::vector<Advisory> notes = batch_limits_.notes();
    for (const auto& [first, rounds] : groups_.entries())
      if (std::optional<Advisory> lag = lag_note(*rounds.group, rounds.value, end)) notes.push_back(std::move(*lag));
    if (std::optional<Advisory> twins = twins_.note(); twins && rounds_split_ == 0) notes.push_back(std::move(*twins));
    if (rounds_split_ > 0)
      notes.push_back({"unchecked_violation",
                       fmt::format("honest replicas made conflicting decisions in {}, and no check examines that; add "
                                   "`agreement` to `checks`",
                                   counted(rounds_split_, "slot")),
                       {{"count", rounds_split_}, {"checks", std::vector<std::string>{"agreement", "forensics"}}}});
    return notes;
  }

  RunCauses find_delay_causes(const RunEnd& end) const override {
    RunCauses causes = stuck_changes(*changes_, end.at);
    if (!causes.empty() && rounds_decided_ > 0) return causes;
    for (RunCause& cause : diagnosis_.missing_elections()) causes.push_back(std::move(cause));
    return causes;
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    if (empty() && workload_.account().count(end.at).offered == 0) return {};
    RunCauses causes = diagnosis_.causes(workload_.account(), end.at);
    std::map<std::string, std::size_t> refusals;
    std::set<Digest> open;
    for (const auto& [name, digest] : requests_.open()) open.insert(digest);
    for (const auto& [digest, reason] : refused_)
      if (requests_.refused() == 0 || open.contains(digest)) refusals[reason]++;  // An answered request is no cause.
    for (const auto& [reason, count] : refusals)
      causes.push_back(
          {fmt::format("the replicas rejected {} of {} issued requests: {}", count, requests_.issued(), reason),
           RunCause::reason,
           {"context"}});
    for (RunCause& cause : batch_limits_.causes()) causes.push_back(std::move(cause));
    for (RunCause& cause : workload_.causes(end.at)) causes.push_back(std::move(cause));
    return causes;
  }

 private:
  using Slot = std::pair<AgentId, std::uint64_t>;  ///< the first agent of the group, and the slot's number
  /// What the totals need of every round. A time is that of the round's first event until its flag is set.
  struct Figures {
    Time proposed_at, reached_at, executed_at;
    Time requested_at;           ///< of the oldest request
    std::uint64_t decision = 0;  ///< the hash of the first one
    std::uint64_t requests = 0;
    std::uint64_t executor = 0;  ///< the replica whose executions are counted
    bool proposed = false, reached = false, executed = false, requested = false;
    bool split = false;    ///< honest replicas have decided more than one value
    bool skipped = false;  ///< decided without its leader's block
    std::array<bool, 2> padding{};

    /// Requires that consensus was reached.
    Duration latency() const {
      return requested ? reached_at - requested_at : proposed ? reached_at - proposed_at : Duration::zero();
    }
  };
  /// The details of a round that is listed.
  struct Round {
    SlotAttempts attempts;
    std::map<Digest, VoteSet> deciders;                   ///< honest ones, by rank
    std::vector<std::pair<std::string, VoteSet>> phases;  ///< honest replicas that saw a quorum in each
    std::string voted;                                    ///< the last phase in which anyone voted
    std::string timed_out;                                ///< the last phase that timed out
    std::map<std::string, VoteSet> refusals;              ///< honest replicas by their reasons
    std::optional<Digest> decision;
  };
  /// An Accused event in short: the evidence itself is in the trace.
  struct Accusation {
    AgentId accused;
    AgentId by;
    Offence offence;
    std::uint64_t view;
    std::uint64_t sequence;
    bool transferable;
    OrderedJson evidence;
  };

  struct SlotAccusations {
    std::uint64_t total = 0;
    std::vector<std::size_t> listed;  ///< positions in accusations_
  };

  void observe_replica(const Event& event) {
    dispatch<Voted, Certified, Decided, Executed, ProposalRefused, PhaseTimedOut, ViewEntered, Accused,
             DagLeaderDecided, Checkpointed, BlockExecuted>(
        *event.record,
        Overload{
            [&](const Voted& voted) {
              at(event, voted.sequence, [&](Round& round) { count_vote(event, round, voted); });
            },
            [&](const Certified& certified) {
              at(event, certified.sequence, [&](Round& round) { count_phase(event, round, certified.phase); });
            },
            [&](const Decided& decided) { on_decided(event, decided); },
            [&](const Executed& executed) { on_executed(event, executed); },
            [&](const ProposalRefused& refused) {
              if (refused.sequence == 0) refused_.try_emplace(refused.digest, refused.reason);
              if (Round* round = refused.sequence > 0 ? round_of(event, refused.sequence).second : nullptr)
                add(event, round->refusals[refused.reason]);
            },
            [&](const PhaseTimedOut& timeout) {
              if (Round* round = timeout.sequence > 0 ? round_of(event, timeout.sequence).second : nullptr)
                round->timed_out = timeout.phase;
            },
            [&](const ViewEntered& entered) {
              if (entered.leader == kNobody) return;
              views_ = std::max(views_, entered.view);
              first_leader_at_ = std::min(first_leader_at_, event.time);
            },
            [&](const Accused& accused) { on_accused(event, accused); },
            [&](const DagLeaderDecided& decided) {
              leaders_.add(slot_of(event.agent, decided.sequence).first, decided);
              round_of(event, decided.sequence).first.skipped = !decided.committed;
            },
            [&](const Checkpointed& checkpoint) { lagging_.on_checkpointed(event, checkpoint.sequence); },
            [&](const BlockExecuted& block) { lagging_.on_block_executed(event, block.sequence); },
        });
  }

  /// Only what has been proposed, or waited for in vain, is a round: votes on views or for checkpoints make none.
  template <class Change>
  void at(const Event& event, std::uint64_t sequence, Change&& change) {
    if (Round* round = find_listed(slot_of(event.agent, sequence))) change(*round);
  }

  [[gnu::always_inline]] Round* find_listed(const Slot& slot) {
    if (slot.first == last_listed_.first && slot.second > last_listed_.second) return nullptr;
    const auto round = listed_.find(slot);
    return round == listed_.end() ? nullptr : &round->second;
  }

  Slot slot_of(AgentId replica, std::uint64_t sequence) { return {groups_.of(replica).group->agents.first, sequence}; }

  /// Makes the round if it is new. It has details while it is among the first ones, in the order of the slots.
  std::pair<Figures&, Round*> round_of(const Event& event, std::uint64_t sequence) {
    const Slot slot = slot_of(event.agent, sequence);
    PackedTable<Figures>& rounds = groups_.of(event.agent).value;
    Figures* figures = rounds.find(sequence);
    if (!figures) {
      figures = rounds.insert(sequence, {event.time, event.time, event.time, event.time}).first;
      rounds_total_++;
      const bool full = listed_.size() == result_detail().entries_most("rounds", kRoundsListed);
      if (full && slot < last_listed_) listed_.erase(last_listed_);
      if (!full || slot < last_listed_) listed_.try_emplace(slot);
      last_listed_ = listed_.rbegin()->first;
    }
    return {*figures, find_listed(slot)};
  }

  void on_proposed(const Event& event, const Proposed& proposed) {
    const auto [figures, round] = round_of(event, proposed.sequence);
    if (!std::exchange(figures.proposed, true)) figures.proposed_at = event.time;
    if (round) round->attempts.propose(event.agent, event.time, proposed);
  }

  void count_vote(const Event& event, Round& round, const Voted& voted) const {
    if (round.decision) return;
    const AgentRange group = roster_.group_of(event.agent).agents;
    round.voted = voted.phase;
    round.attempts.vote(voted, group.rank(event.agent), group.count);
  }

  void add(const Event& event, VoteSet& replicas) const {
    const AgentRange group = roster_.group_of(event.agent).agents;
    replicas.add(group.rank(event.agent), group.count);
  }

  void count_phase(const Event& event, Round& round, const std::string& phase) const {
    for (auto& [name, replicas] : round.phases)
      if (name == phase) return add(event, replicas);
    add(event, round.phases.emplace_back(phase, VoteSet()).second);
  }

  void on_decided(const Event& event, const Decided& decided) {
    lagging_.on_decided(event, decided.sequence);
    const auto [figures, round] = round_of(event, decided.sequence);
    if (round) add(event, round->deciders[decided.digest]);
    if (std::exchange(figures.reached, true)) {
      if (figures.decision != digest_hash(decided.digest)) rounds_split_ += !std::exchange(figures.split, true);
      return;
    }
    rounds_decided_++;
    figures.reached_at = event.time;
    figures.decision = digest_hash(decided.digest);
    if (!round) return;
    round->decision = decided.digest;
    round->attempts.decide(decided);
  }

  void on_executed(const Event& event, const Executed& executed) {
    lagging_.on_executed(event, executed.sequence);
    Figures& figures = round_of(event, executed.sequence).first;
    if (!std::exchange(figures.executed, true)) {
      figures.executor = index(event.agent);
      figures.executed_at = event.time;
    }
    if (figures.executor != index(event.agent)) return;
    if (event.time > figures.executed_at) return;  // executed again after a restart without state
    figures.requests++;
    const std::optional<Time> issued = requests_.execute(executed, event.time);
    if (!issued) return;
    figures.requested_at = std::exchange(figures.requested, true) ? std::min(figures.requested_at, *issued) : *issued;
  }

  void on_accused(const Event& event, const Accused& accused) {
    accused_total_++;
    caught_.insert(accused.accused);
    const bool is_listed = accusations_.size() < result_detail().entries_most("byzantine_detected", kAccusationsListed);

    // Either the accuser or the accused can be a client, whose group has no slots.
    std::set<AgentId> groups{roster_.group_of(event.agent).agents.first};
    if (index(accused.accused) < roster_.size()) groups.insert(roster_.group_of(accused.accused).agents.first);
    for (const AgentId group : groups) {
      SlotAccusations& of_slot = accusations_by_slot_[{group, accused.sequence}];
      of_slot.total++;
      if (is_listed) of_slot.listed.push_back(accusations_.size());
    }
    if (!is_listed) return;

    OrderedJson evidence = OrderedJson::array();
    for (const RecordPtr& record : accused.evidence)
      evidence.push_back({{"kind", record->type->name}, {"digest", Digest::of(record->encode().bytes).text()}});
    accusations_.push_back({accused.accused, event.agent, accused.offence, accused.view, accused.sequence,
                            accused.transferable, std::move(evidence)});
  }

  std::optional<Advisory> lag_note(const Group& group, const PackedTable<Figures>& rounds, const RunEnd& end) const {
    if (end.interrupted) return std::nullopt;
    const std::uint64_t common = lagging_.reached_by_all(group, end.at);
    std::vector<LaggingReplicas::ExecutedSlot> slots;
    std::uint64_t executed = 0;
    rounds.each([&](std::uint64_t sequence, const Figures& round) {
      executed += round.requests;
      if (round.executed && sequence > common) slots.push_back({sequence, round.requests, round.executed_at});
    });
    std::ranges::sort(slots, {}, &LaggingReplicas::ExecutedSlot::sequence);
    slots = lagging_.finished(group, std::move(slots));
    const std::optional<LaggingReplicas::Lag> lag =
        lagging_.lag(group, slots, end.at, end.at < stop_at_ && requests_.open().empty());
    if (!lag) return std::nullopt;
    const std::vector<std::string> names = ranges(lag->replicas);
    const bool alone = lag->replicas.size() == 1;
    return Advisory("replica_behind",
                    fmt::format("{} {} running but behind at the end: {} lacks {} of {}, from slot {} on",
                                join_text(names, ", "), alone ? "is" : "are", alone ? "it" : roster_.name(lag->last),
                                lag->missing_requests, counted(executed, "executed request"), lag->first_missing_slot),
                    {{"group", group.name},
                     {"agents", names},
                     {"missing_requests", lag->missing_requests},
                     {"first_missing_slot", lag->first_missing_slot}});
  }

  OrderedJson execution_json(const ExecutorLedger& executors, TimeWindow period) const {
    const auto [replica, share] = executors.busiest(roster_, period);
    return {{"busiest", replica == kNobody ? OrderedJson() : OrderedJson(roster_.name(replica))},
            {"busy_share", share},
            {"lag_max", executors.lag_max()}};
  }

  /// Null where nobody is faulty.
  OrderedJson recall() const {
    double faulty = 0, caught = 0;
    for (const Group& group : roster_.groups())
      for (const AgentId id : group.agents) {
        if (roster_.honest(id)) continue;
        faulty++;
        caught += caught_.contains(id);
      }
    return faulty == 0 ? OrderedJson() : OrderedJson(caught / faulty);
  }

  /// The requests that never completed, each with its reason.
  void add_open_requests(OrderedJson& out) const {
    OrderedJson all = OrderedJson::array();
    const std::size_t most = result_detail().entries_most("requests_open", kOpenListed);
    for (const auto& [name, digest] : requests_.open()) {
      if (all.size() == most) break;
      all.push_back({{"client", roster_.name(name.first)}, {"request", name.second}, {"reason", open_reason(digest)}});
    }
    put_list(out, "requests_open", std::move(all), requests_.open().size());
  }

  std::string open_reason(const Digest& digest) const {
    if (requests_.executed(digest)) return "executed, but too few replicas had answered when the run ended";
    const auto refused = refused_.find(digest);
    return refused == refused_.end() ? "no replica had executed it when the run ended" : "refused: " + refused->second;
  }

  /// Says so where more replicas are faulty than their protocol bears: it has then promised nothing.
  /// If that has done harm, a cause says it in the short summary.
  void add_excess_faults(SummaryFigures& figures, Time end, bool has_harmed) const {
    for (const Group& group : roster_.groups()) {
      const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
      const auto rounds = groups_.entries().find(group.agents.first);
      if (!protocol || rounds == groups_.entries().end() || rounds->second.value.empty()) continue;
      for (const ConfigurationPeriod& members : changes_->periods(group)) {
        if (members.window.until != kNever) continue;
        const std::uint64_t borne = diagnosis_.tolerated(group, members);
        const std::uint64_t faulty = weight_in(group, members, [&](AgentId id) {
          return !roster_.honest(id) &&
                 (!workload_.timeline().live(id, end) || workload_.timeline().lost_state(id, members.window));
        });
        std::string excess = diagnosis_.untolerated_liars(group, members, "are");
        if (excess.empty() && faulty > borne)
          excess = fmt::format("{} are faulty, and {} tolerates {}", replicas_text(group, members, faulty),
                               group.protocol, borne);
        if (!excess.empty()) figures.add(excess, has_harmed ? "" : excess);
      }
    }
  }

  /// Of all decided rounds that were not skipped, or of those that order requests.
  DurationSummary round_latency(bool with_requests) const {
    std::vector<Duration> latencies;
    latencies.reserve(rounds_decided_);
    for (const auto& [group, rounds] : groups_.entries())
      rounds.value.each([&](std::uint64_t, const Figures& round) {
        const bool began = !round.skipped && (round.proposed || round.requested);
        if (round.reached && began && (round.requests > 0 || !with_requests)) latencies.push_back(round.latency());
      });
    return DurationSummary(std::move(latencies));
  }

  double confidence(const Group& replicas, std::uint64_t slot, const VoteSet& deciders, Time end) const {
    if (deciders.count() == 0) return 0;
    const AgentRange group = replicas.agents;
    const PlanStage stage = replicas.plan ? changes_->stage_for(replicas, slot).stage : 0;
    const auto expected = std::count_if(group.begin(), group.end(), [&](AgentId id) {
      const bool member = !replicas.plan || replicas.plan->is_member(group.rank(id), stage);
      return deciders.contains(group.rank(id)) ||
             (member && (roster_.honest(id) || workload_.timeline().live(id, end)));
    });
    return static_cast<double>(deciders.count()) / static_cast<double>(expected);
  }

  void add_proposals(OrderedJson& out, Time end) const {
    const auto add_support = [&](OrderedJson& row, const Group& group, std::uint64_t slot, const VoteSet& replicas) {
      std::vector<AgentId> agents;
      for (const AgentId replica : group.agents)
        if (replicas.contains(group.agents.rank(replica))) agents.push_back(replica);
      row["participants"] = ranges(std::move(agents));
      row["confidence"] = confidence(group, slot, replicas, end);
    };
    const auto round_failure = [&](const Group& group, std::uint64_t slot) -> std::string {
      const auto rounds = groups_.entries().find(group.agents.first);
      const auto figures = rounds == groups_.entries().end() ? std::nullopt : rounds->second.value.get(slot);
      if (!figures || figures->reached) return {};
      const auto round = listed_.find({group.agents.first, slot});
      if (round == listed_.end()) return "its round was not decided";
      return fmt::format("its round failed in {}: {}", failed_phase(group, round->second), failure(round->second));
    };
    proposals_.add_results(out, end, result_detail(), add_support, round_failure);
  }

  OrderedJson round_json(const Slot& slot, const Round& round, Time end) const {
    const auto& [first, sequence] = slot;
    const Group& group = roster_.group_of(first);
    const Figures figures = *groups_.entries().at(first).value.get(sequence);
    OrderedJson all{{"round_id", sequence}, {"group", group.name}};
    const SlotAttempts::Attempt* const attempt = round.attempts.shown();
    if (attempt) {
      all["proposal"] = attempt->digest.text();
      all["proposer"] = roster_.name(attempt->by);
      all["proposed_at_ns"] = nanoseconds(attempt->at);
    }
    all["view"] = number_or_null(round.attempts.view());
    all["requests"] = number_or_null(requests_of(slot, figures, attempt));
    all["participants"] = ranges(participants(group, round));
    all["phases"] = OrderedJson::object();
    for (const auto& [phase, replicas] : round.phases) all["phases"][phase] = replicas.count();
    for (const auto& [reason, replicas] : round.refusals)
      all["refused"].push_back({{"reason", reason}, {"replicas", replicas.count()}});
    all["consensus_reached"] = figures.reached;
    if (figures.reached) {
      all["decision"] = round.decision->text();
      if (figures.skipped) all["skipped"] = true;
      all["latency_ns"] = figures.latency().count();
      if (round.deciders.size() > 1) all["decisions"] = decisions_json(group, round);
    } else {
      all["votes"] = OrderedJson::object();
      if (attempt)
        for (const auto& [phase, replicas] : attempt->votes) all["votes"][phase] = replicas.count();
      all["failed_in"] = failed_phase(group, round);
      all["reason"] = failure(round);
    }
    add_accusations(all, slot);
    all["confidence"] = round.decision ? confidence(group, sequence, round.deciders.at(*round.decision), end) : 0.0;
    return all;
  }

  static OrderedJson number_or_null(std::optional<std::uint64_t> number) {
    return number ? OrderedJson(*number) : OrderedJson();
  }

  /// The requests of an undecided slot are known only if messages are examined, as they are for named proposals.
  std::optional<std::uint64_t> requests_of(const Slot& slot, const Figures& figures,
                                           const SlotAttempts::Attempt* attempt) const {
    if (figures.reached || figures.executed || !attempt) return figures.requests;
    return proposals_.proposed().count(slot.first, slot.second, attempt->view);
  }

  /// The honest replicas that decided, whatever it was.
  static std::vector<AgentId> participants(const Group& group, const Round& round) {
    std::vector<AgentId> all;
    for (const AgentId replica : group.agents)
      if (std::any_of(round.deciders.begin(), round.deciders.end(),
                      [&](const auto& entry) { return entry.second.contains(group.agents.rank(replica)); }))
        all.push_back(replica);
    return all;
  }

  /// Where agreement is broken: each value with those that decided it.
  OrderedJson decisions_json(const Group& group, const Round& round) const {
    OrderedJson all = OrderedJson::array();
    for (const auto& [digest, deciders] : round.deciders) {
      std::vector<AgentId> by;
      for (const AgentId replica : group.agents)
        if (deciders.contains(group.agents.rank(replica))) by.push_back(replica);
      all.push_back({{"decision", digest.text()}, {"by", ranges(std::move(by))}});
    }
    return all;
  }

  /// Of a round without consensus.
  static std::string failed_phase(const Group& group, const Round& round) {
    if (!round.timed_out.empty()) return round.timed_out;
    if (!round.voted.empty()) return round.voted;
    return replica_traits(group).rotates_leader ? "proposal" : "pre_prepare";
  }

  static std::string failure(const Round& round) {
    if (round.voted.empty() && !round.refusals.empty()) return "refused: " + round.refusals.begin()->first;
    if (!round.timed_out.empty()) return "timed out without a quorum";
    return "the run ended without a quorum";
  }

  void add_accusations(OrderedJson& round, const Slot& slot) const {
    OrderedJson all = OrderedJson::array();
    const auto found = accusations_by_slot_.find(slot);
    const bool any = found != accusations_by_slot_.end();
    if (any)
      for (const std::size_t position : found->second.listed) all.push_back(accusation_json(accusations_[position]));
    put_list(round, "byzantine_detected", std::move(all), any ? found->second.total : 0);
  }

  OrderedJson accusation_json(const Accusation& each) const {
    return {{"agent", roster_.name(each.accused)},
            {"type", kOffenceNames[static_cast<std::size_t>(each.offence)]},
            {"detected_by", roster_.name(each.by)},
            {"view", each.view},
            {"sequence", each.sequence},
            {"transferable", each.transferable},
            {"evidence", each.evidence}};
  }

  /// Names with runs of neighbours joined: "replica[0..2]", "replica[5]".
  std::vector<std::string> ranges(std::vector<AgentId> agents) const {
    std::sort(agents.begin(), agents.end());
    std::vector<std::string> all;
    for (std::size_t i = 0; i < agents.size();) {
      std::size_t last = i;
      const Group& group = roster_.group_of(agents[i]);
      while (last + 1 < agents.size() && index(agents[last + 1]) == index(agents[last]) + 1 &&
             group.agents.contains(agents[last + 1])) {
        last++;
      }
      const std::uint32_t from = group.agents.rank(agents[i]);
      const std::uint32_t to = group.agents.rank(agents[last]);
      all.push_back(from == to ? fmt::format("{}[{}]", group.name, from)
                               : fmt::format("{}[{}..{}]", group.name, from, to));
      i = last + 1;
    }
    return all;
  }

  const Roster& roster_;
  const Time stop_at_;
  RequestSummary workload_;
  Time first_leader_at_ = kNever;
  WorkView<MemberChanges> changes_;
  ConsensusDiagnosis diagnosis_;
  TimerCosts timers_;
  LaggingReplicas lagging_;
  TwinProposals twins_;
  BatchLimits batch_limits_;
  ProposalResults proposals_;
  LeaderSlots leaders_;
  std::optional<ExecutorLedger> executors_;  ///< It is empty unless a group has `execution`.
  IssuedRequests requests_;
  std::map<Digest, std::string> refused_;             ///< requests that replicas would not keep, and the first reason
  GroupTable<PackedTable<Figures>> groups_{roster_};  ///< by slot
  std::map<Slot, Round> listed_;
  Slot last_listed_;
  std::uint64_t rounds_total_ = 0, rounds_decided_ = 0, rounds_split_ = 0;
  std::vector<Accusation> accusations_;
  std::map<Slot, SlotAccusations> accusations_by_slot_;
  std::uint64_t accused_total_ = 0;
  std::set<AgentId> caught_;  ///< whom honest agents have accused
  std::uint64_t views_ = 0;   ///< the highest view that anyone has entered
};

const bool registered =
    OutcomeCatalog::add<ConsensusOutcome>({.name = "consensus",
                                           .family = "consensus",
                                           .summary = "rounds: proposal, participants, decision, latency, confidence",
                                           .traits = {.idle_when_silent = true}});

}  // namespace
}  // namespace conclave
