// Belief: what an honest client takes for the result of its request is true. For a request that was ordered, an honest
// replica has executed it with that result. For one that only reads, the result is a state that honest replicas have
// been in, and not one from before a write that had been answered when the read began (linearizability: Herlihy and
// Wing, 1990). Each group of replicas has a state of its own.

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "checkers/consensus/replica_group.hpp"
#include "checkers/consensus/safety_scope.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "observe/agent_table.hpp"
#include "observe/fault_timeline.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/recovery.hpp"

namespace conclave {
namespace {

class Belief final : public Checker {
 public:
  Belief(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), last_executed_(facts.roster) {
    for (const Group& group : roster_.groups())
      if (const Group* replicas = replica_group_of(group, facts))
        for (const AgentId client : group.agents) served_by_.emplace(client, replicas->agents.first);
  }

  void observe(const Event& event) override {
    if (!scope_.covers(event.agent)) return;
    if (FaultTimeline::loses_state(event) || recovers_from_disk(event)) last_executed_[event.agent] = {};
    if (const auto* executed = event.record->as<Executed>()) {
      note_state(event, *executed);
    } else if (const auto* issued = event.record->as<RequestIssued>()) {
      asked_[{event.agent, issued->request}] = {issued->read_only, event, last_completed_[event.agent]};
    } else if (const auto* served = event.record->as<ReadServed>()) {
      served_.try_emplace({served->client, served->request}, event);
    } else if (const auto* completed = event.record->as<RequestCompleted>()) {
      const RequestName name{event.agent, completed->request};
      const Asked asked = asked_[name];
      last_completed_[event.agent] = name;
      if (beliefs_.try_emplace(name, Believed{completed->result, event, asked}).second)
        reads_ += asked.read_only && !results_.contains(name);
    }
  }

  Verdict conclude(const RunEnd&) override {
    for (auto& [group, service] : services_) service.count_positions();
    note_answers();
    for (const auto& [request, belief] : beliefs_)
      if (const Problem problem = judge(request, belief); !problem.text.empty())
        return violation(request, belief, problem);
    if (beliefs_.empty()) return {true, "nothing was judged: no honest client has got an answer", beliefs_.size()};
    return {.detail = fmt::format("{} results believed, {} of them of unordered reads", beliefs_.size(), reads_),
            .judged = beliefs_.size(),
            .reworded =
                fmt::format("{} results accepted by clients, {} from unordered reads", beliefs_.size(), reads_)};
  }

 private:
  using RequestName = std::pair<AgentId, std::uint64_t>;
  struct Asked {
    bool read_only = false;
    EventPlace at;
    std::optional<RequestName> previous{};  ///< the client's own latest completed request
  };
  struct Believed {
    Digest result;
    EventPlace at;
    Asked asked;
  };
  /// A state that a client has been told, by its position.
  struct Answer {
    std::size_t position = 0;
    RequestName request{};
  };
  struct Problem {
    std::string text;
    std::optional<RequestName> missed{};  ///< by a stale read
  };
  using Positions = std::map<Digest, std::size_t>;  ///< of states, from 1, in the order of the slots
  /// One group of replicas: each has a state of its own.
  struct Service {
    std::map<std::pair<std::uint64_t, std::uint32_t>, std::set<Digest>> states;  ///< by slot, and request in it
    Positions positions;
    std::map<Time, Answer> answered;  ///< the latest state that a client had seen up to then

    void count_positions() {
      for (const auto& [place, digests] : states)
        for (const Digest& digest : digests) positions.try_emplace(digest, positions.size() + 1);
    }
    /// Position of the last state that a client may know of from others before this time.
    Answer floor(Time at) const {
      const auto later = answered.lower_bound(at);
      return later == answered.begin() ? Answer{} : std::prev(later)->second;
    }
  };

  void note_state(const Event& event, const Executed& executed) {
    auto& [slot, count] = last_executed_[event.agent];
    count = slot == executed.sequence ? count + 1 : 0;
    slot = executed.sequence;
    if (!results_[{executed.client, executed.request}].emplace(executed.result, event.agent).second) return;
    const AgentId group = roster_.group_of(event.agent).agents.first;
    served_by_.try_emplace(executed.client, group);
    services_[group].states[{slot, count}].insert(executed.result);
  }

  /// Whether this may be the group that serves the client: any may serve one that only reads and names no group.
  bool serves(AgentId group, AgentId client) const {
    const auto known = served_by_.find(client);
    return known == served_by_.end() || known->second == group;
  }

  void note_answers() {
    for (auto& [group, service] : services_) {
      for (const auto& [request, belief] : beliefs_) {
        const auto position = service.positions.find(belief.result);
        if (position == service.positions.end() || !serves(group, request.first)) continue;
        Answer& latest = service.answered[belief.at.time];
        if (position->second > latest.position) latest = {position->second, request};
      }
      Answer latest;
      for (auto& [at, answer] : service.answered) latest = answer = answer.position > latest.position ? answer : latest;
    }
  }

  /// A client can issue a read in the step in which its previous request completes, so times alone miss that order.
  Answer floor_of(const Service& service, const Asked& asked) const {
    const Answer earlier = service.floor(asked.at.time);
    if (!asked.previous) return earlier;
    const auto own = service.positions.find(beliefs_.at(*asked.previous).result);
    if (own == service.positions.end() || own->second <= earlier.position) return earlier;
    return {own->second, *asked.previous};
  }

  /// What is wrong with a belief; empty if it is true.
  Problem judge(const RequestName& request, const Believed& belief) const {
    if (!belief.asked.read_only) {
      const auto results = results_.find(request);
      if (results == results_.end()) return {"but no honest replica has executed it"};
      if (results->second.contains(belief.result)) return {};
      return {fmt::format("but {} executed it with {}", roster_.name(results->second.begin()->second),
                          results->second.begin()->first.text())};
    }
    const bool first_state = belief.result == Digest{};
    Problem problem{first_state ? "" : "which was never the state of an honest replica"};
    for (const auto& [group, service] : services_) {
      const auto position = service.positions.find(belief.result);
      if (!serves(group, request.first) || (!first_state && position == service.positions.end())) continue;
      const Answer floor = floor_of(service, belief.asked);
      const std::size_t seen = first_state ? 0 : position->second;
      if (seen >= floor.position) return {};
      problem.missed = floor.request;
      problem.text = first_state ? "the state before all writes"
                                 : fmt::format("the state after {} writes, though {} had been answered when it asked",
                                               seen, floor.position);
    }
    return problem;
  }

  /// For a stale read, the evidence includes the answer that it has missed, its own beginning, and who served it.
  Verdict violation(const RequestName& request, const Believed& belief, const Problem& problem) const {
    std::string text = fmt::format("at {:.6f} s that request {} gave {}, {}", seconds(belief.at.time), request.second,
                                   belief.result.text(), problem.text);
    Subject subject{{request.first}, {{"request", request.second}}, {}};
    if (problem.missed) {
      const EventPlace& missed = beliefs_.at(*problem.missed).at;
      text += fmt::format(": a stale read, issued at {:.6f} s after request {} of {} had completed at {:.6f} s",
                          seconds(belief.asked.at.time), problem.missed->second, roster_.name(missed.agent),
                          seconds(missed.time));
      subject.events = {missed, belief.asked.at};
      const auto served = served_.find(request);
      if (served != served_.end()) subject.events.push_back(served->second);
    }
    subject.events.push_back(belief.at);
    return {.holds = false,
            .detail = fmt::format("{} believed {}", roster_.name(request.first), text),
            .judged = beliefs_.size(),
            .subject = std::move(subject),
            .reworded = fmt::format("{} accepted {}", roster_.name(request.first), text)};
  }

  const Roster& roster_;
  const SafetyScope scope_{roster_};
  std::map<AgentId, std::optional<RequestName>> last_completed_;
  std::map<RequestName, std::map<Digest, AgentId>> results_;  ///< of honest executions
  std::map<AgentId, Service> services_;                       ///< by the first replica of the group
  std::map<AgentId, AgentId> served_by_;                      ///< clients, and the group that serves them
  AgentTable<std::pair<std::uint64_t, std::uint32_t>> last_executed_;  ///< by agent: the slot, and which request of it
  std::map<RequestName, Asked> asked_;
  std::map<RequestName, EventPlace> served_;  ///< reads that a leader has answered
  std::map<RequestName, Believed> beliefs_;
  std::uint64_t reads_ = 0;
};

const bool registered =
    CheckerCatalog::add<Belief>({.name = "belief",
                                 .family = "consensus",
                                 .summary = "results that honest clients accept are correct",
                                 .about = "A case is a result that an honest client accepts.",
                                 .traits = {.checker = {.property = PropertyKind::safety}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
