// Belief: what an honest client takes for the result of its request is true. For a request that was ordered, an honest
// replica has executed it with that result. For one that only reads, the result is a state that honest replicas have
// been in, and not one from before a write that had been answered when the read began (linearizability: Herlihy and
// Wing, 1990). Each group of replicas has a state of its own.

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/consensus/replica_group.hpp"
#include "observers/checkers/consensus/request_history.hpp"
#include "observers/checkers/consensus/safety_scope.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/events.hpp"

namespace conclave {
namespace {

class Belief final : public Checker {
 public:
  Belief(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), history_(facts) {
    for (const Group& group : roster_.groups())
      if (const Group* replicas = replica_group_of(group, facts))
        for (const AgentId client : group.agents) served_by_.emplace(client, replicas->agents.first);
  }

  bool reads_record(const RecordType& kind) const override {
    return is_kind_among<RequestIssued, ReadServed>(kind) || history_.reads_record(kind);
  }

  void observe(const Event& event) override {
    history_.observe(event);
    if (const auto* issued = event.record->as<RequestIssued>()) has_reads_ = has_reads_ || issued->read_only;
    if (const auto* served = event.record->as<ReadServed>(); served && scope_.covers(event.agent))
      served_.try_emplace({served->client, served->request}, event);
  }

  Verdict conclude(const RunEnd&) override {
    if (has_reads_) {  // only reads need the order of the states
      count_positions();
      note_answers();
    }
    std::uint64_t beliefs = 0, reads = 0;
    std::optional<RequestName> wrong;
    each_belief([&](const Believed& belief) {
      beliefs++;
      reads += is_unordered_read(belief);
      if ((!wrong || belief.name() < *wrong) && !judge(belief).text.empty()) wrong = belief.name();
    });
    if (wrong) return violation(*wrong, beliefs);
    if (beliefs == 0) return {true, "nothing was judged: no honest client has got an answer", beliefs};
    return {.detail = fmt::format("{} accepted by clients, {} from unordered reads", counted(beliefs, "result"), reads),
            .judged = beliefs};
  }

 private:
  using RequestName = RequestHistory::Name;
  using Believed = RequestHistory::Completion;
  using Execution = RequestHistory::Execution;
  /// A state that a client has been told, by its position.
  struct Answer {
    std::size_t position = 0;
    RequestName request{};
  };
  struct Problem {
    std::string text;
    std::optional<RequestName> missed{};  ///< by a stale read
  };
  using Positions = std::map<ShortDigest, std::size_t>;  ///< of states, from 1, in the order of the slots
  /// One group of replicas: each has a state of its own.
  struct Service {
    Positions positions;
    std::map<Time, Answer> answered;  ///< the latest state that a client had seen up to then

    /// Position of the last state that a client may know of from others before this time.
    Answer floor(Time at) const {
      const auto later = answered.lower_bound(at);
      return later == answered.begin() ? Answer{} : std::prev(later)->second;
    }
  };

  /// Only the first result of a request counts.
  template <class Visit>
  void each_belief(const Visit& visit) const {
    history_->completions().each([&](std::uint64_t, const Believed& belief) {
      if (belief.is_first) visit(belief);
    });
  }
  Believed belief_of(const RequestName& request) const {
    return *history_->completions().get(history_->first_completion(request));
  }

  bool is_unordered_read(const Believed& belief) const {
    if (!belief.issue.read_only) return false;
    const std::vector<Execution> executions = history_->executions(belief.name());
    return executions.empty() || executions.front().order > belief.order;
  }

  void count_positions() {
    std::vector<std::tuple<AgentId, std::uint64_t, std::uint64_t, ShortDigest>> states;
    history_->each_execution([&](AgentId client, const Execution& execution) {
      const AgentId group = roster_.group_of(execution.at.place().agent).agents.first;
      served_by_.try_emplace(client, group);
      states.emplace_back(group, execution.slot, execution.position, execution.result);
    });
    std::ranges::sort(states);
    services_.clear();
    for (const auto& [group, slot, within_slot, state] : states) {
      Positions& positions = services_[group].positions;
      positions.try_emplace(state, positions.size() + 1);
    }
  }

  /// Whether this may be the group that serves the client: any may serve one that only reads and names no group.
  bool serves(AgentId group, AgentId client) const {
    const auto known = served_by_.find(client);
    return known == served_by_.end() || known->second == group;
  }

  void note_answers() {
    each_belief([&](const Believed& belief) {
      const RequestName request = belief.name();
      for (auto& [group, service] : services_) {
        const auto position = service.positions.find(belief.result);
        if (position == service.positions.end() || !serves(group, request.first)) continue;
        Answer& latest = service.answered[belief.at.place().time];
        if (position->second > latest.position || (position->second == latest.position && request < latest.request))
          latest = {position->second, request};
      }
    });
    for (auto& [group, service] : services_) {
      Answer latest;
      for (auto& [at, answer] : service.answered) latest = answer = answer.position > latest.position ? answer : latest;
    }
  }

  /// A client can issue a read in the step in which its previous request completes, so times alone miss that order.
  Answer floor_of(const Service& service, const Believed& belief) const {
    const Answer earlier = service.floor(belief.issue.at.place().time);
    if (!belief.issue.has_previous) return earlier;
    const RequestName previous{belief.name().first, belief.issue.previous};
    const auto own = service.positions.find(belief_of(previous).result);
    if (own == service.positions.end() || own->second <= earlier.position) return earlier;
    return {own->second, previous};
  }

  /// What is wrong with a belief; empty if it is true.
  Problem judge(const Believed& belief) const {
    const RequestName request = belief.name();
    if (!belief.issue.read_only) {
      if (belief.was_executed || history_->execution(request, belief.result)) return {};
      const std::vector<Execution> executions = history_->executions(request);
      if (executions.empty()) return {"but no honest replica has executed it"};
      const Execution& other = *std::ranges::min_element(executions, std::less<>(), &Execution::result);
      return {fmt::format("but {} executed it with {}", roster_.name(other.at.place().agent), other.result.text())};
    }
    const bool first_state = belief.result == ShortDigest(Digest{});
    Problem problem{first_state ? "" : "which was never the state of an honest replica"};
    for (const auto& [group, service] : services_) {
      const auto position = service.positions.find(belief.result);
      if (!serves(group, request.first) || (!first_state && position == service.positions.end())) continue;
      const Answer floor = floor_of(service, belief);
      const std::size_t seen = first_state ? 0 : position->second;
      if (seen >= floor.position) return {};
      problem.missed = floor.request;
      problem.text = first_state ? "the state before all writes"
                                 : fmt::format("the state after {}, though {} had been answered when it asked",
                                               counted(seen, "write"), floor.position);
    }
    return problem;
  }

  /// For a stale read, the evidence includes the answer that it has missed, its own beginning, and who served it.
  Verdict violation(const RequestName& request, std::uint64_t beliefs) const {
    const Believed belief = belief_of(request);
    const Problem problem = judge(belief);
    const EventPlace issued = belief.issue.at.place(), completed = belief.at.place();
    std::string text = fmt::format("at {:.6f} s that request {} gave {}, {}", seconds(completed.time), request.second,
                                   belief.result.text(), problem.text);
    Subject subject{{request.first}, {{"request", request.second}}, {}};
    if (problem.missed) {
      const EventPlace missed = belief_of(*problem.missed).at.place();
      text +=
          fmt::format(": a stale read, issued at {:.6f} s after request {} of {} had completed at {:.6f} s",
                      seconds(issued.time), problem.missed->second, roster_.name(missed.agent), seconds(missed.time));
      subject.events = {missed, issued};
      const auto served = served_.find(request);
      if (served != served_.end()) subject.events.push_back(served->second);
    }
    subject.events.push_back(completed);
    return {.holds = false,
            .detail = fmt::format("{} accepted {}", roster_.name(request.first), text),
            .judged = beliefs,
            .subject = std::move(subject)};
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  WorkView<RequestHistory> history_;
  std::map<AgentId, Service> services_;       ///< by the first replica of the group
  std::map<AgentId, AgentId> served_by_;      ///< clients, and the group that serves them
  std::map<RequestName, EventPlace> served_;  ///< reads that a leader has answered
  bool has_reads_ = false;
};

const bool registered =
    CheckerCatalog::add<Belief>({.name = "belief",
                                 .family = "consensus",
                                 .summary = "results that honest clients accept are correct",
                                 .about = "A case is a result that an honest client accepts.",
                                 .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
