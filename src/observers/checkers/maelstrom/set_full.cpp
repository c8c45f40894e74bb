// Elements that are added once must then be read forever (Jepsen's set-full). An element is lost if a read that began
// after it was known lacks it, and no later read has it. Stale reads are allowed and count towards the time until the
// element is stable. The final reads, which follow a recovery period, must not be stale.

#include <map>
#include <set>

#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/checkers/maelstrom/history.hpp"
#include "observers/ledgers/maelstrom/final_reads.hpp"
#include "observers/ledgers/maelstrom/set_history.hpp"

namespace conclave {
namespace {

/// Follows each read to its node. A history that was not made by clients of programs shows no nodes.
class ReadNodes {
 public:
  static constexpr EventKinds kInterests = OperationFaults::kInterests | EventKinds{EventKind::dropped};

  explicit ReadNodes(const RunFacts& facts) : roster_(facts.roster), faults_(facts) {}

  void observe(const Event& event) {
    if (event.kind == EventKind::dropped) {
      for (const AgentId client : {event.agent, event.peer})
        if (open_.contains(client)) open_.at(client).has_lost_message = true;
      return;
    }

    faults_.observe(event);
    if (event.kind == EventKind::sent && open_.contains(event.agent) && event.record->innermost().as<NodeMessage>())
      open_.at(event.agent).node = event.peer;
    if (event.kind != EventKind::emitted) return;

    if (const auto* begun = event.record->as<OperationBegun>()) {
      open_.erase(event.agent);
      if (begun->function == "read") open_[event.agent] = {.begun = event.time, .is_final = begun->final};
    } else if (const auto* ended = event.record->as<OperationEnded>()) {
      if (const auto read = open_.extract(event.agent)) on_ended(event, read.mapped(), ended->end == kOk);
    }
  }

  /// The number of nodes at which no read has succeeded.
  std::size_t never_read() const {
    std::map<AgentId, std::size_t> unread_of_group;
    for (const AgentId node : answered_) {
      const AgentRange nodes = roster_.group_of(node).agents;
      unread_of_group.try_emplace(nodes.first, nodes.count).first->second--;
    }

    std::size_t count = 0;
    for (const auto& [first, unread] : unread_of_group) count += unread;
    return count;
  }

  /// The first such node whose final read has failed although no fault explains that; or kNobody.
  AgentId first_unreadable() const {
    const auto found = std::ranges::find_if(failed_at_end_, [&](AgentId node) { return !answered_.contains(node); });
    return found == failed_at_end_.end() ? kNobody : *found;
  }

 private:
  struct Read {
    Time begun{};
    bool is_final = false;
    AgentId node = kNobody;
    bool has_lost_message = false;
  };

  void on_ended(const Event& event, const Read& read, bool has_succeeded) {
    if (read.node == kNobody) return;

    const TimeWindow open{read.begun, event.time + Duration(1)};
    if (has_succeeded)
      answered_.insert(read.node);
    else if (read.is_final && !read.has_lost_message && !faults_.excuses(event.agent, open))
      failed_at_end_.insert(read.node);
  }

  const Roster& roster_;
  OperationFaults faults_;
  std::map<AgentId, Read> open_;  ///< The key is the client.
  std::set<AgentId> answered_, failed_at_end_;
};

class SetFull final : public Checker {
 public:
  SetFull(const NoOptions&, const RunFacts& facts) : roster_(facts.roster), nodes_(facts) {}

  EventKinds interests() const override { return ReadNodes::kInterests; }

  void observe(const Event& event) override {
    nodes_.observe(event);
    if (event.kind != EventKind::emitted) return;

    history_.observe(event);
    final_reads_.observe(event);
  }

  Verdict conclude(const RunEnd&) override {
    Verdict verdict = judge();
    verdict.judged = history_.elements().size();
    return verdict;
  }

 private:
  Verdict judge() {
    if (history_.reads() == 0) return unknown_verdict("no read succeeded");

    std::vector<const SetHistory::Element*> lost;
    for (const SetHistory::Element& element : history_.elements())
      if (element.lost_in()) lost.push_back(&element);
    if (!lost.empty()) {
      const SetHistory::Operation &known = *lost.front()->known_by, &read = *lost.front()->lost_in();
      return {.holds = false,
              .detail = fmt::format(
                  "{} of {} lost, the first is {}: known at {:.6f} s, missing in the read of process {} at {:.6f} s",
                  lost.size(), counted(history_.elements().size(), "element"), lost.front()->name,
                  seconds(known.ended.time), read.process, seconds(read.begun.time)),
              .subject = {.agents = {}, .things = {}, .events = {known.begun, known.ended, read.begun, read.ended}}};
    }

    if (const AgentId node = nodes_.first_unreadable(); node != kNobody)
      return unknown_verdict(fmt::format("{} is up, but no read of it succeeded", roster_.name(node)));

    const std::vector<Duration> latencies = history_.stable_latencies();
    if (latencies.empty()) return unknown_verdict("no element was read by all in the end");
    const CaseCounts cases{.held = latencies.size(), .undecided = history_.elements().size() - latencies.size()};
    if (final_reads_.all_failed())  // Maelstrom accepts this history too
      return with_cases({true, fmt::format("{}, none lost in the earlier reads, but no final read succeeded",
                                           counted(latencies.size(), "element"))},
                        cases);

    const auto at = [&](std::size_t percent) { return rounded(SetHistory::percentile(latencies, percent)); };
    const bool lacks_final_read = final_reads_.succeeded() < final_reads_.begun();
    const std::size_t never_read = nodes_.never_read();
    const std::string_view readers = lacks_final_read || never_read > 0 ? "the nodes that answered" : "all";
    std::string detail = fmt::format("{}, none lost; readable by {} after {} median, {} p95, {} p99, {} worst",
                                     counted(latencies.size(), "element"), readers, at(50), at(95), at(99), at(100));
    if (never_read > 0) detail += fmt::format("; {} never read", counted(never_read, "node"));
    if (lacks_final_read)
      detail += fmt::format("; only {} of {} final reads succeeded", final_reads_.succeeded(), final_reads_.begun());
    return with_cases({true, detail}, cases);
  }

  const Roster& roster_;
  ReadNodes nodes_;
  SetHistory history_;
  FinalReads final_reads_;
};

const bool registered = CheckerCatalog::add<SetFull>(
    {.name = "set_full",
     .family = "maelstrom",
     .summary = "every added element is eventually read at every node",
     .about = "A case is an element. It is undecided if no read shows whether it has stayed.",
     .traits = {.applies_if = "maelstrom_client.workload is broadcast|g-set or python is given",
                .checker = {.property = PropertyKind::safety},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
