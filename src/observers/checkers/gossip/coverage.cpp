// Coverage: each message of a truthful origin reaches a share of its live truthful receivers within a bound.
//
// A receiver is excused if it was down, or if faults separated it from all holders of the message (excuses.hpp).
// Faults count only within the bound, and only while the message can still spread.
//
// Random loss, Byzantine neighbours and a disconnected overlay excuse nobody: tolerating them is the purpose of gossip.
//
// The bound starts at the workload's offer, so that a wait at the origin counts. If the origin was down since the
// offer, and for the planned `messages` of `gossip_peer`, it starts at the publication instead. A message counts as
// stopped, and is checked although the run ends within its bound, after at least 10 s without activity and with no copy
// in transit.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "checkers/violation.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/options/liveness_options.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "observers/checkers/gossip/activity.hpp"
#include "observers/checkers/gossip/excuses.hpp"
#include "observers/checkers/tcp_stalls.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/gossip/publication_work.hpp"
#include "observers/ledgers/older_work.hpp"
#include "observers/ledgers/served_work.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {
namespace {

/// The links whose connections a cut can have stalled early enough, and for long enough, to miss a deadline.
class StalledLinks final : public LinkCuts {
 public:
  /// Borrows the stalls, which must have cuts.
  StalledLinks(const TcpStalls& stalls, Time due) : stalls_(stalls), due_(due) {}

  bool cut(AgentId from, AgentId to, TimeWindow during) const override {
    const Time until = std::min(during.until, due_ - stalls_.stalling_cuts()->least_latency(from, to));
    return during.from < until && stalls_.stalled_until(from, to, {during.from, until}) > due_;
  }
  std::uint32_t side(AgentId id) const override { return stalls_.stalling_cuts()->side(id); }

 private:
  const TcpStalls& stalls_;
  Time due_;
};

constexpr std::size_t kMissedNamed = 3;
/// A message whose bound ends after the run is judged only after at least this time without activity.
constexpr Duration kShortestSilence = std::chrono::seconds(10);

class CoverageChecker final : public Checker, public TcpStalls {
 public:
  struct Options {
    Duration within = std::chrono::seconds(10);
    Probability share = Probability::of(1);
    bool catch_up = false;
    bool ignore_heal_at = false;
    std::optional<bool> after_older_work;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("within", &Options::within, "time in which a message must arrive, from its offer to the origin",
                   {.least = Duration(1)})
              .derived()
              .add("share", &Options::share, "share of the live honest receivers that each message must reach")
              .add("catch_up", &Options::catch_up,
                   "also check messages published before `heal_at`; their bound starts at `heal_at`")
              .add("ignore_heal_at", &Options::ignore_heal_at,
                   "check every message from its publication, as if the scenario had no `heal_at`")
              .add(kAfterOlderWorkOption, &Options::after_older_work, kAfterOlderWorkMeaning);
      return table;
    }
  };

  CoverageChecker(const Options& options, const RunFacts& facts)
      : TcpStalls(facts),
        options_(options),
        roster_(facts.roster),
        estimate_(facts.estimate),
        heal_at_(options.ignore_heal_at ? kStartOfRun : facts.heal_at),
        work_(facts),
        ledger_(work_->receipts()),
        activity_(facts.roster.size()),
        cuts_(facts),
        tally_(facts, ledger_.timeline()) {}

  EventKinds interests() const override { return work_->interests() | GossipActivity::kInterests; }

  bool reads_record(const RecordType& kind) const override {
    return work_.reads_record(kind) || FaultTimeline::reads_record(kind) ||
           is_kind_among<GossipReceived, GossipPublished>(kind);
  }

  void observe(const Event& event) override {
    cuts_.observe(event);
    if (event.kind == EventKind::emitted && (event.record->as<GossipReceived>() || event.record->as<GossipPublished>()))
      activity_.note_acquired(event);

    if (!GossipActivity::kInterests.contains(event.kind)) return work_.observe(event);
    activity_.observe(event);
    if (event.kind == EventKind::dropped && static_cast<DropReason>(event.amount) == DropReason::loss)
      lost_at_[event.agent].push_back(event.time);
  }

  Verdict conclude(const RunEnd& end) override {
    if (options_.after_older_work == true)
      older_.emplace([this](Time at, const WorkAccount::Visit& visit) { each_received(at, visit); }, end.at);
    work_->each(
        end.at, [&](const Entry& entry, Time offered) { judge(entry, offered, end); },
        [&](const WorkUnit& message) { judge_unpublished(message, end.at); });

    tally_.add_excused(before_healing_ + lost_with_origin_);
    if (!has_copies_in_transit_) tally_.look_for_stop(end.at);
    return with_cases(worded_verdict(), tally_.cases());
  }

  Advisories advisories() const override {
    Advisories found;
    if (too_late_ > 0)
      found.warn(
          "unjudged_cases",
          fmt::format("{} incomplete messages were not judged, because their bound of {} ends after the run; raise "
                      "`stop_at` or lower `within`",
                      too_late_, rounded(options_.within)),
          {{"cases", too_late_}});

    if (cuts_->limits_range() && cut_off_ > reached_)
      found.notes.push_back(
          {"mostly_excused",
           fmt::format("most receipts ({}) were excused, because no path to the peer stayed in range", cut_off_),
           {{"cases", cut_off_}}});
    return found;
  }

 private:
  Verdict worded_verdict() const {
    if (violation_) {
      const std::uint64_t failed = tally_.cases().violated;
      Verdict verdict = violation_.verdict(judged_);
      verdict.detail = fmt::format("{} of {}: {}", failed, counted(judged_, "message"), verdict.detail);
      verdict.values.emplace_back("count", failed);
      return verdict;
    }

    std::string detail;
    if (down_ > 0) detail += fmt::format("; {} excused because the peer was down", counted(down_, "receipt"));
    if (cut_off_ > 0)
      detail += fmt::format("; {} excused because {} cut the peer off", counted(cut_off_, "receipt"),
                            cuts_->limits_range() ? "the range or faults" : "faults");
    if (before_healing_ > 0)
      detail +=
          fmt::format("; {} published before `heal_at`", counted(before_healing_, "message was", "messages were"));
    if (too_late_ > 0)
      detail += fmt::format("; {} published too late to judge", counted(too_late_, "message was", "messages were"));
    if (lost_with_origin_ > 0)
      detail += fmt::format("; {} origin",
                            counted(lost_with_origin_, "message was lost with its", "messages were lost with their"));

    if (judged_ == 0) return {false, "no message could be judged" + detail, 0};
    if (older_ && has_queued_) detail += kQueuedWorkText;
    return {true, passed() + detail, judged_};
  }

  using Entry = CoverageLedger::Publications::value_type;
  using TimesByAgent = std::map<AgentId, std::vector<Time>>;

  /// A connected set of truthful agents that missed a message, and its neighbours in the overlay.
  struct Component {
    std::vector<AgentId> members;
    std::set<AgentId> informed;  ///< the truthful neighbours that had the message in time
    std::set<AgentId> byzantine;
  };

  /// When a message last showed any activity, and for how long after that it could still have reached a peer.
  struct Spreading {
    Time last;
    Duration margin;
    bool in_transit;  ///< some copies were neither received nor dropped
  };

  std::string passed() const {
    const bool whole = options_.share == Probability::of(1);
    const std::string messages = counted(judged_, too_late_ + lost_with_origin_ > 0 ? "judged message" : "message");
    if (down_ + cut_off_ == 0)
      return fmt::format("{} reached {} live honest peers within {}", messages,
                         whole ? "all" : text(options_.share) + " of the", rounded(options_.within));
    return fmt::format("{} made {} of {} within {}", messages, reached_, counted(receivers_, "receipt"),
                       rounded(options_.within));
  }

  Spreading spreading_of(const Entry& entry, Time start) {
    const auto& [id, publication] = entry;
    const GossipActivity::Message& activity = activity_.of(id);
    const Time received = std::max(start, publication.receipts.empty() ? start : publication.receipts.back().time);
    const Duration expected =
        estimate_.between({id.origin, 1}, publication.audience).broadcast({.bytes = activity.bytes, .signatures = 1});

    const bool in_transit = activity.sent > activity.dropped + publication.receipts.size() + publication.duplicates;
    // A layer without timers is done when its last copy has arrived. One that lost a copy might have retransmitted it.
    const bool done = activity.sent > 0 && activity.dropped == 0 && !in_transit && !activity_.has_timers();
    return {.last = std::max({received, publication.last_duplicate, activity.last}),
            .margin = done ? Duration::zero() : std::max(expected, received - start),
            .in_transit = in_transit};
  }

  /// Visits the messages that have reached some peer. Each ends with its last receipt.
  void each_received(Time end, const WorkAccount::Visit& visit) const {
    const auto list = [&visit](const Entry& entry, Time offered) {
      if (entry.second.receipts.empty()) return;
      visit({.offered = offered, .ended = entry.second.receipts.back().time, .state = WorkState::completed});
    };
    work_->each(end, list, [](const WorkUnit&) {});
  }

  /// An unpublished message counts only at an origin that was never down, because one that was can skip messages.
  void judge_unpublished(const WorkUnit& message, Time end) {
    if (AgentExcuses(roster_, Standing::withholding).for_event(message.owner, message.offered)) return;

    Time due = work_deadline(message, options_.within, heal_at_, ledger_.timeline());
    if (older_) due = older_->deadline(message, due, options_.within, ledger_.timeline());
    const bool may_skip = work_->has_plan(message.owner) || !ledger_.timeline().downtimes(message.owner).empty();
    if (tally_.add(message, may_skip ? kNever : due, end) != Timeliness::overdue) return;

    judged_ += message.count;
    if (violation_) return;
    violation_.note(fmt::format("the message that was offered to {} at {:.6f} s was never published",
                                roster_.name(message.owner), seconds(message.offered)),
                    {{message.owner}, {{"request", message.number}}, {}}, kUnstartedWork,
                    {{"work", kGossipWork}, {"within_ns", options_.within}, {"deadline_ns", due}});
  }

  void judge(const Entry& entry, Time offered, const RunEnd& end) {
    const Time published = entry.second.published->time;
    if (published < heal_at_ && !options_.catch_up) {
      before_healing_++;
      return;
    }

    const Time received = entry.second.receipts.empty() ? kNever : entry.second.receipts.back().time;
    const Time turn = older_ ? older_->served_until(offered, received) : kStartOfRun;
    const AgentId origin = entry.first.origin;
    if (work_->has_plan(origin) || ledger_.timeline().was_down(origin, {offered, published})) offered = published;
    const Time start = std::max(published, heal_at_);
    const Time due = std::max(start, std::max({offered, heal_at_, turn}) + options_.within);
    has_queued_ = has_queued_ || (received <= due && received > std::max(offered, heal_at_) + options_.within);

    const Spreading spreading = spreading_of(entry, start);
    const TimeWindow period{start, std::min({due, end.at, spreading.last + spreading.margin}) + Duration(1)};
    if (ledger_.lost_with_origin(entry, {published, period.until})) {
      lost_with_origin_++;
      return;
    }

    CoverageLedger::Coverage coverage = ledger_.coverage(entry, period, due);
    for (std::vector<AgentId>* missed : {&coverage.missed, &coverage.missed_while_down})
      std::erase_if(*missed, [&](AgentId id) {
        return static_cast<bool>(AgentExcuses(roster_).for_work(id, {published, due}));
      });
    // A copy that was dropped before `heal_at` does not excuse a peer from catching up.
    const auto* blocked = published < heal_at_ ? nullptr : &activity_.of(entry.first).blocked;
    Excuses excuses = find_excuses(roster_, {entry.second, coverage, due, end.at, activity_.has_timers()},
                                   {ledger_.timeline(), &*cuts_, blocked, activity_.has_control(), period}, *cuts_);
    if (stalling_cuts()) excuse_stalled(entry, period, due, excuses);
    const std::size_t live = coverage.reached.size() + excuses.missed.size();

    const bool holds = coverage.reached.size() >= required(live);
    if (!holds && AgentExcuses(roster_).for_work(origin, {published, period.until})) return tally_.add_excused();

    // A copy to a crashed peer leaves no event, so it looks like one in transit.
    const bool stopped = spreading.last + std::max(spreading.margin, kShortestSilence) <= end.at &&
                         (!spreading.in_transit || coverage.down > 0);
    if (!holds && due > end.at && !stopped) {
      too_late_++;
      has_copies_in_transit_ = has_copies_in_transit_ || (spreading.in_transit && coverage.down == 0);
      return tally_.add_broadcast(offered, received, due, end.at);
    }

    down_ += coverage.caught_up + excuses.down;
    cut_off_ += excuses.cut_off;
    if (live == 0) return tally_.add_excused();
    judged_++;
    reached_ += coverage.reached.size();
    receivers_ += coverage.live() + coverage.down;
    if (holds) return tally_.add_broadcast(offered, received, std::nullopt, end.at);

    tally_.add_violated();
    if (violation_) return;

    std::string note =
        due > end.at
            ? fmt::format(". The run ended within the bound, but the message had stopped spreading at {:.6f} s",
                          seconds(spreading.last))
            : "";
    if (published - offered >= std::chrono::milliseconds(1))
      note += fmt::format(". The bound counts from its offer at {:.6f} s", seconds(offered));
    report(entry, {start, due + Duration(1)}, coverage.reached.size(), excuses.missed, note);
  }

  /// Excuses the receivers that only stalled connections separate from the holders.
  void excuse_stalled(const Entry& entry, TimeWindow period, Time due, Excuses& excuses) const {
    const StalledLinks stalled(*this, due);
    GossipFaults faults{ledger_.timeline(), nullptr, nullptr, false, period, false};
    const std::vector<AgentId> anyway = separated_receivers(roster_, entry.second, excuses.missed, faults);
    faults.cuts = &stalled;
    const std::vector<AgentId> separated = separated_receivers(roster_, entry.second, excuses.missed, faults);
    excuses.cut_off += static_cast<std::uint32_t>(std::erase_if(excuses.missed, [&](AgentId id) {
      return std::ranges::binary_search(separated, id) && !std::ranges::binary_search(anyway, id);
    }));
  }

  /// A Probability is rounded to 2^-32, which must not make 90% of 100 receivers 91.
  std::size_t required(std::size_t live) const {
    const double exact = (options_.share.value() - 0x1p-32) * static_cast<double>(live);
    return exact <= 0 ? 0 : static_cast<std::size_t>(exact) + 1;
  }

  /// The component of the first of `missed`. Requires an overlay.
  Component first_component(const Entry& entry, TimeWindow bound, const std::vector<AgentId>& missed) const {
    const Overlay& overlay = *overlay_of(roster_, missed.front());
    std::set<AgentId> holders{entry.first.origin}, visited{missed.front()};
    for (const CoverageLedger::Receipt& receipt : entry.second.receipts)
      if (receipt.time < bound.until) holders.insert(receipt.agent);

    Component component{.members = {missed.front()}, .informed = {}, .byzantine = {}};
    for (std::size_t next = 0; next < component.members.size(); next++) {
      for (const AgentId neighbour : overlay.neighbours(component.members[next])) {
        if (roster_.is_attacker(neighbour)) {
          component.byzantine.insert(neighbour);
        } else if (holders.contains(neighbour)) {
          component.informed.insert(neighbour);
        } else if (visited.insert(neighbour).second) {
          component.members.push_back(neighbour);
        }
      }
    }
    return component;
  }

  static std::size_t count_within(const TimesByAgent& times, AgentId id, TimeWindow window) {
    const auto found = times.find(id);
    if (found == times.end()) return 0;
    const std::vector<Time>& all = found->second;
    return static_cast<std::size_t>(std::ranges::lower_bound(all, window.until) -
                                    std::ranges::lower_bound(all, window.from));
  }

  std::vector<std::string> first_names(const std::vector<AgentId>& agents) const {
    std::vector<std::string> named;
    for (std::size_t i = 0; i < std::min(agents.size(), kMissedNamed); i++) named.push_back(roster_.name(agents[i]));
    return named;
  }

  std::string names(const std::vector<AgentId>& agents) const {
    const std::vector<std::string> named = first_names(agents);
    const std::size_t others = agents.size() - named.size();
    return fmt::format("{}{}", join_text(named, ", "), others > 0 ? fmt::format(" and {} more", others) : "");
  }

  /// Explains why the first of `missed` did not have the message in time. Adds the neighbours that it names to
  /// `values`.
  std::string reason(const Entry& entry, TimeWindow bound, const std::vector<AgentId>& missed,
                     NamedValues& values) const {
    const AgentId id = missed.front();
    const std::vector<CoverageLedger::Receipt>& receipts = entry.second.receipts;
    if (const auto late = std::ranges::find(receipts, id, &CoverageLedger::Receipt::agent); late != receipts.end())
      return fmt::format("received it only after {}, at hop {}", rounded(late->time - entry.second.published->time),
                         late->hops);

    const std::size_t lost = count_within(lost_at_, id, bound);
    const std::string loss = lost > 0 ? fmt::format("; loss dropped {} to it", counted(lost, "message")) : "";
    if (!overlay_of(roster_, id)) return "never received it" + loss;

    const Component component = first_component(entry, bound, missed);
    const auto listed = [&](const std::set<AgentId>& agents) {
      values.emplace_back("first_neighbours", first_names({agents.begin(), agents.end()}));
      return names({agents.begin(), agents.end()});
    };
    if (!component.informed.empty())
      return fmt::format("never received it, although {} had it and {}{}", listed(component.informed),
                         component.members.size() == 1 ? "could have sent it directly" : "a path leads from there",
                         loss);
    if (component.byzantine.empty()) return "has no path to the origin in the overlay";
    return fmt::format("is reachable only through Byzantine peers: {}", listed(component.byzantine));
  }

  void report(const Entry& entry, TimeWindow bound, std::size_t reached, const std::vector<AgentId>& missed,
              const std::string& note) {
    const std::size_t live = reached + missed.size();
    const EventPlace& published = *entry.second.published;
    NamedValues values{{"work", kGossipWork},
                       {"within_ns", options_.within},
                       {"needed", required(live)},
                       {"missed", missed.size()},
                       {"first_missed", first_names(missed)}};
    const std::string why = reason(entry, bound, missed, values);

    std::string told = fmt::format(
        "the message that {} published at {:.6f} s reached {} of {} within {}, and needed {}. It missed {}. {} {}{}",
        roster_.name(published.agent), seconds(published.time), reached, counted(live, "live honest peer"),
        rounded(options_.within), required(live), names(missed), roster_.name(missed.front()), why, note);
    violation_.note(std::move(told),
                    {{missed.front(), published.agent}, {{"reached", reached}, {"live", live}}, {published}},
                    kUnfinishedWork, std::move(values));
  }

  const Options options_;
  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const Time heal_at_;
  WorkView<PublicationWork> work_;
  const CoverageLedger& ledger_;
  GossipActivity activity_;
  CutsView cuts_;
  BroadcastTally tally_;
  std::optional<OlderWork> older_;
  bool has_queued_ = false;
  bool has_copies_in_transit_ = false;  ///< whether an undecided message has some, so that the peers still serve
  TimesByAgent lost_at_;                ///< the times of drops by loss, by receiver
  std::uint64_t judged_ = 0;
  std::uint64_t before_healing_ = 0;
  std::uint64_t too_late_ = 0;
  std::uint64_t lost_with_origin_ = 0;
  std::uint64_t receivers_ = 0;  ///< the receivers of the judged messages, including the excused ones
  std::uint64_t reached_ = 0;    ///< the receipts that came in time
  std::uint64_t down_ = 0;       ///< the receipts that are excused because the peer was down
  std::uint64_t cut_off_ = 0;    ///< the receipts that are excused because the peer was cut off
  Violation violation_;
};

const bool registered = CheckerCatalog::add<CoverageChecker>(
    {.name = "coverage",
     .family = "gossip",
     .summary = "each gossip message reaches a share of the live honest peers within a bound",
     .about =
         "Checks every message that an honest agent publishes through a dissemination layer. A peer is excused if it "
         "was down, or if faults separated it from all holders of the message while that could still spread. A fault "
         "excuses only the delay that it can have caused. Random "
         "loss, Byzantine neighbours and a disconnected overlay excuse nobody. A failure names the peers that were "
         "missed, and the reason for the first. A case is a message with a receiver that is not excused.",
     .example = "checks: [{ coverage: { within: 2s, share: 99% } }]",
     .traits = {.links = LinkAssumption::timely,
                .links_if = "catch_up is false",
                .checker = {.property = PropertyKind::liveness, .timely_search_options = "ignore_heal_at: true"},
                .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
