// Deadlock: requests of honest clients are open and nothing happens any more. The honest replicas have said nothing for
// a while, though the network delivers and a view change, at least, should have been tried; or the run has ended for
// lack of anything to do. A group that tries in vain again and again is not deadlocked; `progress` finds that.
//
// Waiting for a timer is no deadlock. So a silence that ends with a timeout is allowed, and once a view has timed out,
// the limit grows with the time since the last decision as exponential backoff does. Requests do not count while their
// client is down.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "core/work/derived_end.hpp"
#include "core/work/run_end.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/consensus/replica_group.hpp"
#include "observers/ledgers/consensus/request_work.hpp"
#include "observers/ledgers/service_stop.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/consensus/configured.hpp"
#include "words/consensus/events.hpp"
#include "words/consensus/refusals.hpp"

namespace conclave {
namespace {

class Deadlock final : public Checker {
 public:
  struct Options {
    std::optional<Duration> quiet;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("quiet", &Options::quiet,
                   "longest allowed time without activity of any replica while requests are open, apart from backoff. "
                   "If not "
                   "set, 10 s or twice the protocol's view or election timeout, whichever is longer. A derived bound "
                   "also allows for the planned faults",
                   {.least = std::chrono::nanoseconds(1)})
              .derived();
      return table;
    }
  };

  Deadlock(const Options& options, const RunFacts& facts)
      : roster_(facts.roster),
        heal_at_(facts.heal_at),
        stop_at_(facts.stop_at),
        quiet_(options.quiet.value_or(default_quiet(facts))),
        timeline_(facts),
        requests_(facts.work ? &facts.work->source<RequestWork>(facts) : nullptr),
        plain_replica_(facts.roster.size()) {
    std::set<const Group*> serving;
    for (const Group& group : roster_.groups())
      if (const Group* replicas = replica_group_of(group, facts)) serving.insert({&group, replicas});
    for (const Group& group : roster_.groups()) {
      const bool involved =
          serving.contains(&group) || replica_traits(group).quorum != QuorumRule::undeclared ||
          (serving.empty() && !traits_of(ProtocolKind::kName, group.protocol).instance.addresses_groups);
      if (involved && stack_layers(facts.estimate, group).empty())
        for (const AgentId id : group.agents) plain_replica_[index(id)] = true;
    }
  }

  EventKinds interests() const override { return FaultTimeline::kInterests; }

  void observe(const Event& event) override {
    if (timeline_.observe(event)) return on_fault(event);
    if (event.record->as<RunEndRequested>()) ended_by_agent_ = true;
    if (AgentExcuses(roster_).for_event(event.agent).is_permanent) return;
    if (!suspended_.empty()) resume(event);
    if (const auto* issued = event.record->as<RequestIssued>()) {
      asked_++;
      add_open({{event.agent, issued->request}, event}, event.time);
    } else if (const auto* completed = event.record->as<RequestCompleted>()) {
      completed_ += open_.erase({event.agent, completed->request});
    } else if (const auto* refusal = event.record->as<RefusalAccepted>()) {
      completed_ += open_.erase({event.agent, refusal->request});
    } else if (event.record->as<PhaseTimedOut>()) {
      note(event.time, false);
      backs_off_ = true;
    } else if (plain_replica_[index(event.agent)] || is_consensus_step(*event.record)) {
      note(event.time);
      if (event.record->as<Decided>()) restart_backoff(event.time);
    }
  }

  Verdict conclude(const RunEnd& end) override {
    std::erase_if(open_, [&](const Open::value_type& request) { return is_excused(request, end.at); });
    if (!open_.empty() && !end.interrupted && !ended_by_agent_ && end.at < stop_at_ && stop_at_ != Time(kNoStopAt))
      return {false,      fmt::format("nothing was left to do at {:.6f} s: {}", seconds(end.at), open_text()),
              asked_,     oldest(),
              "deadlock", {{"open", open_.size()}, {"since_ns", end.at}}};
    const CaseCounts counts = cases(end.at);
    if (!open_.empty()) note(end.at);
    if (excess_ > Duration::zero()) {
      const std::string silence = fmt::format("for {} from {:.6f} s on: {}", rounded(excess_), seconds(silent_since_),
                                              open_.empty() ? "requests were open" : open_text());
      return {.holds = false,
              .detail = "the replicas were silent " + silence,
              .judged = asked_,
              .subject = oldest(),
              .kind = "silence",
              .values = {{"silent_ns", excess_}, {"since_ns", silent_since_}}};
    }
    return with_cases({true, fmt::format("silent for {} at most while requests were open", rounded(longest_)), asked_},
                      counts);
  }

 private:
  using Open = std::map<std::pair<AgentId, std::uint64_t>, EventPlace>;

  static Duration default_quiet(const RunFacts& facts) {
    Duration quiet = std::chrono::seconds(10);
    for (const Group& group : facts.roster.groups()) {
      const ComponentInfo* protocol = find_component(ProtocolKind::kName, group.protocol);
      if (protocol && protocol->family == "consensus")
        quiet = std::max(quiet, repeated(leader_timeout(facts.estimate, group), 2));
    }
    return quiet;
  }

  /// The events of a layer, such as its retransmissions, or of a bystander are no sign that the replicas are active.
  static bool is_consensus_step(const Record& event) {
    return event.as<Voted>() || event.as<Certified>() || event.as<Decided>() || event.as<Executed>() ||
           event.as<Proposed>() || event.as<ProposalRefused>() || event.as<ViewEntered>() || event.as<Checkpointed>() ||
           event.as<Accused>();
  }

  /// An open request is evidence once it has waited for longer than `quiet`, because a deadlock would have shown.
  CaseCounts cases(Time end) const {
    CaseCounts counts{.held = completed_, .excused = asked_ - completed_ - open_.size()};
    for (const auto& [request, issued] : open_)
      (std::max(issued.time, heal_at_) + quiet_ < end ? counts.held : counts.undecided)++;
    if (counts.undecided == 0 || counts.held > completed_ || !requests_) return counts;
    counts.decided_at = std::max({last_, heal_at_, first_open()->second.time}) + quiet_;
    if (const auto stop = service_stop(requests_->account().owed(), end)) counts.unserved_since = stop->since;
    return counts;
  }

  void add_open(const Open::value_type& request, Time now) {
    if (open_.empty()) {  // until then silence was right
      note(now);
      if (!backs_off_) stalled_since_ = now;
    }
    open_.insert(request);
  }

  /// True if the client was excused for good after the request, and before the present silence became too long.
  bool is_excused(const Open::value_type& request, Time now) const {
    const TimeWindow open{request.second.time, std::min(now, std::max(last_, heal_at_) + quiet_)};
    return AgentExcuses(roster_).for_work(request.first.first, open).is_permanent;
  }

  /// Returns the start of the present silence. An excuse of a client restarts it for the requests of that client.
  Time start_of_silence(Time now) const {
    const Time quiet_since = std::max(last_, heal_at_);
    Time earliest = now;
    for (const auto& [request, issued] : open_) {
      Time since = quiet_since;
      while (since < now) {
        const AgentExcuse excuse =
            AgentExcuses(roster_).for_work(request.first, {since, std::min(now, since + quiet_)});
        if (!excuse) break;
        since = excuse.period.until;
      }

      if (since == quiet_since) return since;
      earliest = std::min(earliest, since);
    }
    return earliest;
  }

  void restart_backoff(Time now) {
    backs_off_ = false;
    stalled_since_ = now;
  }

  void on_fault(const Event& event) {
    const auto of_agent = [&](const Open::value_type& request) { return request.first.first == event.agent; };
    if (loses_state_in(event, roster_, StateOwner::protocol)) std::erase_if(suspended_, of_agent);
    if (!timeline_.down(event.agent, event.time)) return resume(event);
    const auto first = open_.lower_bound({event.agent, 0});
    const auto last = std::find_if_not(first, open_.end(), of_agent);
    if (first == last) return;
    if (first == open_.begin() && last == open_.end()) note(event.time);
    suspended_.insert(first, last);
    open_.erase(first, last);
  }

  void resume(const Event& event) {
    auto next = suspended_.lower_bound({event.agent, 0});
    while (next != suspended_.end() && next->first.first == event.agent && !timeline_.down(event.agent, event.time)) {
      add_open(*next, event.time);
      next = suspended_.erase(next);
    }
  }

  /// Something happens: how long has nothing? `limited` is false for a silence that is allowed at any length.
  void note(Time now, bool limited = true) {
    while (!open_.empty() && is_excused(*open_.begin(), now)) open_.erase(open_.begin());
    const Time since = start_of_silence(now);
    last_ = now;
    if (open_.empty() || now <= since) return;
    const Duration silence = now - since;
    longest_ = std::max(longest_, silence);
    const Duration backoff = backs_off_ ? repeated(since - stalled_since_, 2) : Duration::zero();
    if (!limited || silence - backoff <= quiet_ || silence <= excess_) return;
    excess_ = silence;
    silent_since_ = since;
  }

  Open::const_iterator first_open() const {
    return std::min_element(open_.begin(), open_.end(),
                            [](const auto& a, const auto& b) { return a.second.time < b.second.time; });
  }
  std::string open_text() const {
    const auto& [request, since] = *first_open();
    return fmt::format("{}, first request {} of {}, issued at {:.6f} s",
                       counted(open_.size(), "request is open", "requests are open"), request.second,
                       roster_.name(request.first), seconds(since.time));
  }
  Subject oldest() const {
    if (open_.empty()) return {};
    const auto& [request, since] = *first_open();
    return {{request.first}, {{"request", request.second}}, {since}};
  }

  const Roster& roster_;
  const Time heal_at_;
  const Time stop_at_;
  bool ended_by_agent_ = false;
  const Duration quiet_;
  FaultTimeline timeline_;
  const RequestWork* requests_;      ///< null in a search, which looks only for violations
  std::vector<bool> plain_replica_;  ///< by agent: all its events count as activity
  Open open_;
  Open suspended_;          ///< of clients that are down
  bool backs_off_ = false;  ///< a view has timed out since the last decision
  Time stalled_since_ = kStartOfRun;
  std::uint64_t asked_ = 0;
  std::uint64_t completed_ = 0;
  Time last_ = kStartOfRun;
  Duration longest_{};
  Duration excess_{};  ///< the longest silence that was not allowed
  Time silent_since_ = kStartOfRun;
};

const bool registered = CheckerCatalog::add<Deadlock>(
    {.name = "deadlock",
     .family = "consensus",
     .summary = "replicas stay active while requests are open",
     .about = "A case is a request that has completed, or has been open for longer than `quiet`.",
     .traits = {.checker = {.property = PropertyKind::liveness}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
