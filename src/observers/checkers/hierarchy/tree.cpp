// Tree: the organisation is one tree. From what members say of their places: whoever reports to somebody is reported to
// it by nobody else; nobody is above itself; no manager has more reports than the structure allows; and those who take
// their places stand under the newest root within a bound.
//
// An orphan is a truthful live member whose manager is gone: it must have found its place again within `orphaned`,
// which is detection plus hand-over.
//
// A live member must not stay outside the tree for longer than `outside`, unless the root has decided so: it has no
// role for the member, or has dismissed it. The time does not run while the member is cut off from the root.
//
// Only a root gives out places, so neither time runs while too few electors are up to elect one. An elector that was
// down may not know the organisation, and designs a new one only for a job. Until then, the former tree is the
// evidence.
//
// A Byzantine root's claim to have an organisation counts only if a truthful member has taken a place in it.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/violation.hpp"
#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/faults/agent_excuses.hpp"
#include "core/groups/group_stack.hpp"
#include "core/text/wording.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/checkers/tcp_stalls.hpp"
#include "observers/ledgers/deadline_tally.hpp"
#include "observers/ledgers/fault_recorder.hpp"
#include "observers/ledgers/hierarchy/electorate.hpp"
#include "observers/ledgers/run_context.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/stop_events.hpp"

namespace conclave {
namespace {

class Tree final : public Checker, public TcpStalls, public EndDemand {
 public:
  struct Options {
    Duration orphaned = std::chrono::seconds(2);
    std::optional<Duration> outside;
    static const ParamTable& params() {
      static const auto table =
          Params<Options>()
              .add("orphaned", &Options::orphaned, "longest time without a live manager",
                   {.least = std::chrono::nanoseconds(1)})
              .derived()
              .add("outside", &Options::outside,
                   "longest time that a live member may stay outside the tree. By default `orphaned` plus the "
                   "members' `calm`, `join_within` and 20 heartbeats",
                   {.least = std::chrono::nanoseconds(1)});
      return table;
    }
  };

  Tree(const Options& options, const RunFacts& facts)
      : TcpStalls(facts),
        roster_(facts.roster),
        estimate_(facts.estimate),
        cuts_(connectivity_of(facts)),
        faults_(facts),
        tally_(facts, faults_),
        heal_at_(facts.heal_at),
        orphaned_(options.orphaned),
        outside_most_(options.outside),
        demand_(hold_open(facts, *this)) {}

  EventKinds interests() const override { return FaultTimeline::kInterests | EventKinds{EventKind::dropped}; }
  bool reads_record(const RecordType& kind) const override {
    return FaultTimeline::reads_record(kind) ||
           is_kind_among<StructureDesigned, StructureReady, ProfileDeclared, PlaceLeft, MemberJoined,
                         AssignmentCertified, RoleAssigned, MemberDeclined, MemberAccused, Reorganised, AbilityObserved,
                         LeaderElected, JobSubmitted, JobAccepted, JobStopped>(kind);
  }

  void observe(const Event& event) override {
    if (violation_) return;
    if (event.kind == EventKind::dropped) return on_dropped(event);
    if (faults_.observe(event)) {
      if (const auto drop = CutTimeline::drop_of(event)) on_isolated(*drop);
      if (down_since(event.agent, event.time) == event.time) on_down(event);
      if (const auto place = places_.find(event.agent);
          place != places_.end() && loses_state_in(event, roster_, StateOwner::protocol))
        place->second.epoch = {};
      return;
    }
    // Whoever has designed it: honest managers are held to what they were told.
    if (const auto* designed = event.record->as<StructureDesigned>()) span_ = std::max(span_, designed->span);
    note_membership(event);
    dispatch<JobAccepted, JobStopped>(*event.record, [&](const auto& ended) { open_jobs_.erase(ended.job); });
    if (const auto* ready = event.record->as<StructureReady>(); ready && ready->members > 0) on_ready(event, *ready);
    if (is_unreliable(event.agent)) return;
    if (const auto* joined = event.record->as<MemberJoined>()) on_joined(event, *joined);
  }

  /// A tree whose root is being replaced violates nothing, but gives no evidence either.
  Time waits_until(Time, Time stop_at) const override {
    if (violation_) return kStartOfRun;
    if (!judge_end({stop_at, false}).holds) return kNever;
    const CaseCounts counts = cases(stop_at);
    return counts.held == 0 && counts.undecided > 0 ? kNever : kStartOfRun;
  }
  /// A member whose messages are cut off gets a later deadline with each of them, so the run does not wait for it.
  Time latest_deadline(Time now) const override {
    Time latest = kStartOfRun;
    if (!judge_end({now, false}).holds) return latest;
    for (const auto& [agent, outside] : outside_) {
      const Time due = place_due(agent, outside, now);
      if (due == kNever) continue;
      const Time cut_off = std::max(outside.cut_off, stalled_until(root_, agent, {outside.left.time, now}));
      if (cut_off <= outside.left.time || cut_off + orphaned_ <= now) latest = std::max(latest, due);
    }
    return latest;
  }
  Verdict conclude(const RunEnd& end) override {
    const Verdict verdict = judge_end(end);
    return verdict.holds ? with_cases(verdict, final_cases(end.at)) : verdict;
  }

 private:
  Verdict judge_end(const RunEnd& end) const {
    if (violation_) return violation_.verdict(places_.size());
    if (in_place_since() == kNever) return {false, "no organisation was ever in place", 0};
    repairable_since_ = std::max(heal_at_, root_possible_since(end.at));
    std::size_t inside = 0;
    for (const auto& [agent, place] : places_) {
      if (!takes_part(agent, end.at)) continue;
      inside += !outside_.contains(agent);
      if (outside_.contains(agent) && (root_awaits_job(end.at) || is_dissolved() || unwanted_.contains(agent)))
        continue;
      if (const std::string problem = judge(agent, place, end.at); !problem.empty() && !is_just_back(agent, end.at))
        return {false, problem, places_.size(), {{agent}, {}, {place.joined}}};
    }
    for (const auto& [agent, outside] : outside_)
      if (const std::string problem = judge_outside(agent, outside, end.at); !problem.empty())
        return {false, problem, places_.size(), {{agent}, {}, {outside.left}}};
    if (inside == 0 && is_dissolved())
      return {true, "the root has lost the organisation, and no job needs a new one", places_.size()};
    return {.detail = fmt::format("{} in one tree, at most {} each", counted(inside, "member"),
                                  counted(most_reports_, "subordinate")),
            .judged = places_.size()};
  }

  bool takes_part(AgentId member, Time at) const {
    return !AgentExcuses(roster_).for_event(member, at) && !faults_.down(member, at);
  }

  /// True if the member's reports show nothing from now on. A corrupted message can name an agent that does not exist.
  bool is_unreliable(AgentId member) const {
    return index(member) >= roster_.size() || AgentExcuses(roster_).for_event(member).is_permanent;
  }

  /// Requires judge_end(), and that it has found no violation.
  CaseCounts cases(Time end) const {
    CaseCounts counts;
    for (const auto& [agent, place] : places_) {
      const bool is_owed_place =
          takes_part(agent, end) && repairable_since_ != kNever && !is_dissolved() && !unwanted_.contains(agent);
      (has_live_superiors(agent, end) ? counts.held : is_owed_place ? counts.undecided : counts.excused)++;
    }
    for (const auto& [agent, outside] : outside_)
      counts.undecided += !places_.contains(agent) && place_due(agent, outside, end) != kNever;
    return counts;
  }

  /// If the run ends while the root is being replaced, the tree that stood before is the evidence. Requires what
  /// cases() does.
  CaseCounts final_cases(Time end) const {
    CaseCounts counts = cases(end);
    if (counts.held > 0 || !last_tree_ || !(is_dissolved() || in_time(last_tree_->until, end))) return counts;

    counts.held = std::min(last_tree_->members, counts.undecided + (counts_without_root(end) ? counts.excused : 0));
    const std::uint64_t undecided = std::min(counts.held, counts.undecided);
    counts.undecided -= undecided;
    counts.excused -= counts.held - undecided;
    return counts;
  }

  /// True if the former tree is evidence although no member is owed a place. Requires such a tree.
  bool counts_without_root(Time end) const {
    if (repairable_since_ != kNever) return is_dissolved();
    if (will_electors_return(end)) return is_dissolved() || last_tree_->until + orphaned_ > end;

    // A lasting loss of the electors must be so recent that no member can have missed a heartbeat of the default
    // period.
    constexpr Duration kUnnoticedLoss = std::chrono::milliseconds(100);
    return last_tree_->until + kUnnoticedLoss > end;
  }

  /// True if enough electors are up, or are only in one of the downtimes of churn.
  bool will_electors_return(Time end) const {
    const std::optional<Electorate> electors = Electorate::of(roster_.group_of(root_), estimate_);
    const auto up_from = [&](AgentId elector) { return faults_.is_down_for_good(elector, end) ? kNever : end; };
    return electors && electors->enough_from(up_from) != kNever;
  }

  /// True if a fault has taken the organisation from the root, and no job is there for which it could design one.
  bool is_dissolved() const { return has_root_forgotten_ && open_jobs_.empty(); }

  void on_down(const Event& event) {
    if (event.agent == root_) note_last_tree(event.time);
    if (std::exchange(last_down_, event.time) != event.time) note_missed_deadlines(event.time - Duration(1));
  }

  /// The loss of the root or of its electors postpones the deadlines, but not those that had passed before it.
  void note_missed_deadlines(Time before) {
    if (outside_.empty()) return;

    repairable_since_ = std::max(heal_at_, root_possible_since(before));
    for (auto& [agent, outside] : outside_)
      if (!judge_outside(agent, outside, before).empty()) outside.missed = place_due(agent, outside, before);
  }

  /// Requires that the root goes down or gives up its place at this time.
  void note_last_tree(Time now) {
    std::uint64_t members = 0;
    for (const auto& [agent, place] : places_) members += has_live_superiors(agent, now - Duration(1));
    if (members > 0) last_tree_ = {members, now};
  }

  /// A root that was elected without knowing an organisation builds one only for the next job. Until then, the places
  /// that members have left cannot be replaced.
  bool root_awaits_job(Time end) const {
    return elected_since_job_ != kNobody && outside_.contains(elected_since_job_) &&
           takes_part(elected_since_job_, end);
  }

  /// Nothing is known of the places above a Byzantine manager.
  bool has_live_superiors(AgentId member, Time end) const {
    for (std::size_t steps = 0; steps <= places_.size() && member != kNobody; steps++) {
      if (faults_.down(member, end)) return false;
      if (is_unreliable(member)) return true;
      const auto place = places_.find(member);
      if (place == places_.end() || outside_.contains(member)) return false;
      if (member == root_) return true;
      member = place->second.manager;
    }
    return false;
  }

  struct Place {
    Epoch epoch;
    std::uint32_t position;
    AgentId manager;
    EventPlace joined;
  };

  struct FormerTree {
    std::uint64_t members;
    Time until;
  };

  struct Outside {
    EventPlace left;       ///< its place; or its start
    Time cut_off{};        ///< when a message between it and the root last met a partition or a link that was off
    Time missed = kNever;  ///< A deadline that had already passed when an agent went down.
  };

  void on_ready(const Event& event, const StructureReady& ready) {
    if (!is_unreliable(event.agent)) {
      ready_since_ = std::min(ready_since_, event.time);
      return;
    }
    const auto follows = [&](const auto& member) { return member.second.epoch.term == ready.epoch.term; };
    if (ready_since_ != kNever || ready.epoch < newest_ || std::ranges::none_of(places_, follows)) return;
    followed_since_ = std::min(followed_since_, event.time);
    change_root(event, event.agent, ready.epoch);
  }

  Time in_place_since() const { return ready_since_ != kNever ? ready_since_ : followed_since_; }

  void on_dropped(const Event& event) {
    const auto reason = static_cast<DropReason>(event.amount);
    if (!is_cut(reason)) return;

    for (const auto& [id, other] : {std::pair(event.agent, event.peer), std::pair(event.peer, event.agent)}) {
      const bool is_timely = note_cut(id, event.time);
      if (is_timely && other == root_ && outside_.contains(id)) outside_.at(id).cut_off = event.time;
    }
  }

  /// An isolation from other groups keeps no member from its root.
  void on_isolated(const CutTimeline::Drop& drop) {
    if (drop.to != kNobody && !roster_.group_of(drop.to).agents.contains(drop.from)) return;

    note_cut(drop.from, drop.time);
    if (drop.to != kNobody) note_cut(drop.to, drop.time);
  }

  /// Returns false, and notes nothing, if the cut comes too late to excuse the agent.
  bool note_cut(AgentId id, Time now) {
    const auto member = outside_.find(id);
    if (member != outside_.end() && is_overdue(id, member->second, now)) return false;

    last_cuts_[id] = now;
    return true;
  }

  /// A cut that begins after the member's deadline excuses nothing.
  bool is_overdue(AgentId member, const Outside& outside, Time now) {
    const bool continues_cut = last_cuts_.contains(member) && now < last_cuts_.at(member) + orphaned_;
    if (continues_cut) return false;

    repairable_since_ = std::max(heal_at_, root_possible_since(now));
    return !judge_outside(member, outside, now).empty();
  }

  /// A member that was removed for the first reason, its silence, may return at once.
  static bool is_dismissal(const Reorganised& change) {
    return std::count(kRemovalReasons.begin() + 1, kRemovalReasons.end(), change.reason) > 0;
  }

  void note_membership(const Event& event) {
    dispatch<ProfileDeclared, PlaceLeft, MemberJoined, AssignmentCertified, RoleAssigned, MemberDeclined, MemberAccused,
             Reorganised, AbilityObserved, LeaderElected, JobSubmitted>(
        *event.record,
        Overload{
            [&](const ProfileDeclared&) { outside_[event.agent] = {event}; },
            [&](const PlaceLeft&) {
              if (event.agent == root_) note_last_tree(event.time);
              outside_.try_emplace(event.agent, Outside{event});
            },
            [&](const MemberJoined& joined) {
              outside_.erase(event.agent);
              if (joined.manager != kNobody) return;
              truthful_root_ = !is_unreliable(event.agent);
              has_root_forgotten_ = false;
            },
            [&](const AssignmentCertified& offer) { unwanted_.insert(offer.agents.begin(), offer.agents.end()); },
            [&](const RoleAssigned& role) { unwanted_.erase(role.holder); },
            [&](const MemberDeclined& declined) { unwanted_.insert(declined.member); },
            [&](const MemberAccused& accusation) { unwanted_.insert(accusation.accused); },
            [&](const Reorganised& change) {
              if (is_dismissal(change)) unwanted_.insert(change.about);
            },
            [&](const AbilityObserved& seen) { unwanted_.insert(seen.agent); },
            [&](const LeaderElected&) {
              elected_since_job_ = event.agent;
              has_root_forgotten_ = has_root_forgotten_ || faults_.lost_inputs(event.agent, {kStartOfRun, event.time});
            },
            [&](const JobSubmitted& submitted) {
              open_jobs_.insert(submitted.job);
              last_job_ = event.time;
              elected_since_job_ = kNobody;
              has_root_forgotten_ = false;
            },
        });
  }

  /// Since when enough electors have been up to elect a root: a majority for a lease, otherwise one. kNever if too few
  /// are up at the end.
  Time root_possible_since(Time end) const {
    if (root_ == kNobody) return {};
    const std::optional<Electorate> electors = Electorate::of(roster_.group_of(root_), estimate_);
    if (!electors) return {};
    const Time since = electors->enough_from([&](AgentId elector) { return faults_.up_since(elector, end); });
    const bool still_leads = !faults_.down(root_, end) && !outside_.contains(root_);
    return since == kNever && still_leads ? Time() : since;
  }

  /// True if a place that was lost at `lost` need not have been replaced by `end`.
  bool in_time(Time lost, Time end) const {
    return repairable_since_ == kNever || std::max(lost, repairable_since_) + orphaned_ > end;
  }

  /// True if the member's own downtimes or excuses leave it time, counted from the last change among its superiors.
  bool is_just_back(AgentId member, Time end) const {
    const bool was_down = !faults_.downtimes(member).empty() && faults_.up_since(member, end) + orphaned_ > end;
    if (!was_down && !AgentExcuses(roster_).for_work(member, {end - orphaned_, end})) return false;

    Time changed = std::max(repairable_since_, in_place_since());
    if (const auto root = places_.find(root_); root != places_.end())
      changed = std::max(changed, root->second.joined.time);
    auto place = places_.find(member);
    for (std::size_t steps = 0; steps < places_.size() && place != places_.end(); steps++) {
      const AgentId manager = place->second.manager;
      changed = std::max({changed, place->second.joined.time, down_since(manager, end).value_or(kStartOfRun)});
      place = places_.find(manager);
    }

    const Time due = tally_.deadline({.agent = member, .since = changed, .within = orphaned_}, end);
    return due > end || AgentExcuses(roster_).for_state(member, {changed, due}, orphaned_, end);
  }

  Duration outside_most(const Group& group) const {
    if (outside_most_) return *outside_most_;
    const auto option = [&](std::string_view name, Duration otherwise) {
      return option_in<Duration>(estimate_.options(group.name, group.protocol), name).value_or(otherwise);
    };
    return orphaned_ + option("calm", std::chrono::seconds(5)) + option("join_within", std::chrono::seconds(1)) +
           20 * option("heartbeat", std::chrono::milliseconds(100));
  }

  /// When a member outside the tree must have a place, as seen at `end`; kNever if it is owed none.
  Time place_due(AgentId agent, const Outside& outside, Time end) const {
    if (root_ == kNobody || !takes_part(agent, end) || unwanted_.contains(agent)) return kNever;
    if (outside.missed != kNever) return outside.missed;
    if (!truthful_root_ && !is_unreliable(root_)) return kNever;  // a Byzantine member has taken its office
    const Group& group = roster_.group_of(root_);
    if (!group.agents.contains(agent)) return kNever;
    Time since = std::max({outside.left.time, outside.cut_off, repairable_since_, in_place_since()});
    if (since < end && agent != root_) since = std::max(since, stalled_until(root_, agent, {since, end}));
    if (since == kNever) return kNever;
    if (outside_.contains(root_) || faults_.down(root_, end)) {
      // A root that knows no organisation builds one only for a job.
      if (last_job_ < std::max(since, faults_.up_since(agent, end))) return kNever;
      since = last_job_;
    }

    const Duration within = outside_most(group);
    const Time due = tally_.deadline({.agent = agent, .since = since, .within = within}, end);
    return AgentExcuses(roster_).for_state(agent, {since, due}, within, end) ? kNever : due;
  }

  /// Why a member should have a place at the end; empty if it need not.
  std::string judge_outside(AgentId agent, const Outside& outside, Time end) const {
    const Time due = place_due(agent, outside, end);
    if (due > end || (outside.missed == kNever && is_kept_from_root(agent, outside.left.time, end))) return {};
    return fmt::format("{} is live and has had no place since {:.6f} s; it should have had one by {:.6f} s",
                       roster_.name(agent), seconds(outside.left.time), seconds(due));
  }

  /// The start of the agent's current downtime, if it is down.
  std::optional<Time> down_since(AgentId agent, Time at) const {
    for (const Downtime& down : faults_.downtimes(agent, {at, at}))
      if (down.window.contains(at)) return down.window.from;
    return std::nullopt;
  }

  void on_joined(const Event& event, const MemberJoined& joined) {
    if (joined.reports > span_)
      return fail(event, fmt::format("has {} reports, where {} are the most", joined.reports, span_));
    if (joined.manager == event.agent) return fail(event, "reports to itself");
    most_reports_ = std::max(most_reports_, joined.reports);
    const auto known = places_.find(event.agent);
    if (known != places_.end() && joined.epoch < known->second.epoch)
      return fail(event, "takes a place of an epoch that is over");
    places_[event.agent] = {joined.epoch, joined.position, joined.manager, event};
    if (joined.manager == kNobody && !(joined.epoch < newest_)) change_root(event, event.agent, joined.epoch);
    if (event.agent == root_ && joined.epoch.term < newest_.term) return_to_term(event, joined.epoch);
  }

  /// The newest root has lost its state, and has joined a tree whose root has never heard of it. That root leads again.
  void return_to_term(const Event& event, Epoch epoch) {
    for (const auto& [member, place] : places_)
      if (place.manager == kNobody && place.epoch.term == epoch.term) return change_root(event, member, place.epoch);
  }

  /// A deposed root that has not heard of its successor never leaves its place, but it is outside the tree.
  void change_root(const Event& event, AgentId root, Epoch epoch) {
    const auto former = places_.find(root_);
    if (root_ != root && former != places_.end() && former->second.manager == kNobody)
      outside_.try_emplace(root_, Outside{event});

    if (root_ != root) root_since_ = event.time;
    newest_ = epoch;
    root_ = root;
  }

  /// True if a cut has kept the member from the root since it needed a place, and has left it too little time. A
  /// member that does not know the root sends nothing to it, so any of its messages can show that the cut has acted.
  bool is_kept_from_root(AgentId member, Time since, Time end) const {
    const auto last_cut = last_cuts_.find(member);
    const bool has_met_cut = last_cut != last_cuts_.end() && last_cut->second >= since;
    return (has_met_cut || stalling_cuts()) && lacks_link_to_root(member, since, end);
  }

  /// True if the link was missing both in the member's time to find a place and recently. A total loss counts too.
  bool lacks_link_to_root(AgentId member, Time since, Time end) const {
    const Duration within = outside_most(roster_.group_of(member));
    return cuts_ && cuts_->separates(root_, member, {since, std::min(since + within, end)}) &&
           cuts_->separates(root_, member, {std::max(since, end - within), end});
  }

  /// What is wrong with a live member's place at the end; empty if nothing is, or if there is still time.
  std::string judge(AgentId agent, const Place& place, Time end) const {
    if (agent == root_) return {};
    AgentId at = place.manager;
    std::set<AgentId> path{agent};
    while (at != kNobody && !is_unreliable(at)) {
      if (!path.insert(at).second) return fmt::format("{} is above itself", roster_.name(agent));
      if (const std::optional<Time> dead = down_since(at, end)) {
        if (in_time(*dead, end) || is_kept_from_root(agent, std::max(*dead, root_since_), end)) return {};
        const Time due = std::max(*dead, repairable_since_) + orphaned_;
        if (!roster_.honest(at)) return judge_faulty(agent, at, end);
        return fmt::format("{} stands below {}, which is gone since {:.6f} s, and has no other place by {:.6f} s",
                           roster_.name(agent), roster_.name(at), seconds(*dead), seconds(due));
      }
      if (at == root_) return {};
      const auto above = places_.find(at);
      if (above == places_.end())
        return fmt::format("{} reports to {}, which has no place", roster_.name(agent), roster_.name(at));
      at = above->second.manager;
    }
    if (at != kNobody) {
      const std::optional<Time> dead = down_since(at, end);
      if (dead && is_kept_from_root(agent, std::max(*dead, root_since_), end)) return {};
      return judge_faulty(agent, at, end);
    }

    const Time since = std::max(place.joined.time, root_since_);
    if (in_time(place.joined.time, end) || is_kept_from_root(agent, since, end)) return {};

    // A deposed root that cannot hear of its successor has the deadline of any member outside the tree.
    if (outside_.contains(agent) && lacks_link_to_root(agent, since, end)) return {};
    return fmt::format("{} is not in the tree of the current root, {}", roster_.name(agent), roster_.name(root_));
  }

  /// A faulty manager may stand in the tree as long as it is not gone.
  std::string judge_faulty(AgentId agent, AgentId manager, Time end) const {
    const std::optional<Time> dead = down_since(manager, end);
    if (!dead || in_time(*dead, end)) return {};
    return fmt::format("{} stands below {}, which has crashed at {:.6f} s", roster_.name(agent), roster_.name(manager),
                       seconds(*dead));
  }

  void fail(const Event& event, const std::string& what) { violation_.note(roster_, event, what); }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const Connectivity* const cuts_;  ///< It is null if the driver records no faults.
  FaultTimeline faults_;
  DeadlineTally tally_;
  const Time heal_at_;
  const Duration orphaned_;
  const std::optional<Duration> outside_most_;
  std::map<AgentId, Place> places_;  ///< the last one of each
  std::map<AgentId, Outside> outside_;
  std::set<AgentId> unwanted_;         ///< a root has given them no role or dismissed them, or they were accused
  std::map<AgentId, Time> last_cuts_;  ///< When a cut last dropped a message from or to each agent.
  Time last_job_;
  AgentId elected_since_job_ = kNobody;
  std::set<std::uint64_t> open_jobs_;
  /// An elector that had been down has won since the last job, and no root has taken its place since then.
  bool has_root_forgotten_ = false;
  mutable Time repairable_since_;  ///< the network has healed and a root can be elected; set before each judgement
  bool truthful_root_ = true;
  std::uint32_t span_ = 0;
  std::uint32_t most_reports_ = 0;
  Time ready_since_ = kNever;     ///< under a truthful root
  Time followed_since_ = kNever;  ///< under a Byzantine one
  Epoch newest_;
  AgentId root_ = kNobody;
  Time root_since_{};
  Time last_down_ = kNever;              ///< When an agent last went down.
  std::optional<FormerTree> last_tree_;  ///< The tree that stood when a root last went down or stepped down.
  Violation violation_;
  Subscription demand_;
};

const bool registered = CheckerCatalog::add<Tree>(
    {.name = "tree",
     .family = "hierarchy",
     .summary = "all live members form one tree within its span, and orphans get a new manager",
     .about = "A case is a member at the end of the run. It is evidence if it and all its superiors are up, or were "
              "so before a crash of the root whose orphans still have time. Members "
              "that were dismissed, or for which the root has no role, are excused. If a new root has lost the "
              "organisation while it was down, it builds one only for a job, and the former tree is the evidence until "
              "then. Under a Byzantine root, the places that other members take from it are judged. "
              "A member's deadlines start again if it was down or cut off from the root, or if too few electors were "
              "up. This also applies to a deposed root.",
     .traits = {.checker = {.property = PropertyKind::liveness}, .idle_when_silent = true}});

}  // namespace
}  // namespace conclave
