// What a run reports of its failure detector: how long detections and rejoins took, how often it was wrong, and what it
// cost. membership_keys.cpp defines each value.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/outcome.hpp"
#include "core/results/result_detail.hpp"
#include "core/results/run_cause.hpp"
#include "core/statistics/percentile.hpp"
#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "core/work/derived_end.hpp"
#include "observers/ledgers/keyed_units.hpp"
#include "observers/ledgers/membership/model.hpp"
#include "observers/ledgers/run_context.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/outcomes/membership/pending_suspicions.hpp"
#include "observers/outcomes/optional_duration.hpp"
#include "observers/outcomes/values.hpp"
#include "words/membership/bounds.hpp"

namespace conclave {
namespace {

constexpr std::int64_t kSeriesStepsMax = 200;
/// Later failures count in the statistics, but are not listed.
constexpr std::size_t kFailuresListedMax = 10'000;

/// The members of a group that have yet to change their lists.
class AwaitedMembers {
 public:
  explicit AwaitedMembers(AgentRange group) : group_(group), awaited_(group.count) {}

  bool empty() const { return count_ == 0; }
  void add(AgentId member) {
    count_ += !awaited_[group_.rank(member)];
    awaited_[group_.rank(member)] = true;
  }
  void remove(AgentId member) {
    if (!group_.contains(member) || !awaited_[group_.rank(member)]) return;
    awaited_[group_.rank(member)] = false;
    count_--;
  }

 private:
  AgentRange group_;
  std::vector<bool> awaited_;
  std::uint32_t count_ = 0;
};

OrderedJson duration_statistics(const DurationSummary& summary) {
  const OrderedJson all = summary.value();
  OrderedJson figures{{"count", all["count"]}, {"mean", all["mean"]}, {"median", all["p50"]}, {"max", all["max"]}};
  return with_histogram(std::move(figures), summary.histogram);
}

class MembershipOutcome final : public Outcome, public EndDemand, private MembershipModel {
 public:
  MembershipOutcome(const NoOptions&, const RunFacts& facts)
      : MembershipModel(facts),
        has_stop_at_(facts.stop_at != Time(kNoStopAt)),
        pending_(facts.roster.size()),
        faults_(facts),
        detection_account_({.name = "detections",
                            .definition = "a failure of an honest member, completed when all live members list it as "
                                          "dead; one that restarts before that needs no detection"},
                           faults_, [this](Time, const WorkAccount::Visit& visit) { list_detections(visit); }),
        rejoin_account_({.name = "rejoins",
                         .definition = "a live member that others list as dead, completed when no live member does"},
                        faults_, [this](Time, const WorkAccount::Visit& visit) { list_rejoins(visit); }),
        suspicion_account_({.name = "suspicions",
                            .definition = "one member's suspicion of another, completed by a declaration of death; it "
                                          "has failed if it is refuted",
                            .role = WorkRole::auxiliary},
                           faults_, [this](Time, const WorkAccount::Visit& visit) { suspicions_.each(visit); }),
        demand_(hold_open(facts, *this)) {
    const Duration period = (clusters().empty() ? SwimOptions{} : clusters().front().options).probe_interval;
    const Duration length = has_stop_at_ ? facts.stop_at - kStartOfRun : period;
    step_ = period * std::max<std::int64_t>(1, (length / period - 1) / kSeriesStepsMax + 1);
  }

  EventKinds interests() const override { return kInterests | EventKinds{EventKind::sent}; }

  void observe(const Event& event) override {
    while (event.time > step_start(steps_.size() + 1)) {
      advance(step_start(steps_.size() + 1));
      steps_.push_back(with_levels(std::exchange(current_, {})));
      if (std::ssize(steps_) == 2 * kSeriesStepsMax) join_steps();
    }

    if (event.kind == EventKind::sent) return count_message(event);
    faults_.observe(event);
    applied_ = event;
    apply(event);

    if (event.kind != EventKind::emitted || !is_member(event.agent)) return;
    if (result_detail().auxiliary_work) follow_suspicions(event);
    failed_probes_ += event.record->as<ProbeFailed>() != nullptr;
    refutations_ += event.record->as<ClaimRefuted>() != nullptr;
  }

  OrderedJson value(const RunEnd& end) const override {
    if (clusters().empty()) return {};
    const Step total = totals();
    OrderedJson out{{"members", member_count()},
                    {"failures", failures_.size()},
                    {"detected", detection_account_.count(end.at).completed},
                    {"first_suspicion_ns", duration_statistics(durations(&Failure::first_suspicion))},
                    {"first_declaration_ns", duration_statistics(durations(&Failure::first_declaration))},
                    {"all_informed_ns", duration_statistics(detection_account_.latency(end.at))},
                    {"rejoin_ns", duration_statistics(rejoin_account_.latency(end.at))},
                    {"false_suspicions", total.false_suspicions},
                    {"false_deaths", total.false_deaths},
                    {"refutations", refutations_},
                    {"live_listed_dead_at_end", live_listed_dead()},
                    {"probes", probes_},
                    {"failed_probes", failed_probes_},
                    {"messages", total.messages},
                    {"bytes", total.bytes},
                    {"messages_per_member_period", per_member_period(total.messages, end)},
                    {"bytes_per_member_period", per_member_period(total.bytes, end)}};

    put_list(out, "detections", failures_value(), failures_.size());
    out["series"] = series_value(end);
    return out;
  }

  std::string summary(const RunEnd& end) const override { return summary_figures(end).all(); }

  SummaryFigures summary_figures(const RunEnd& end) const override {
    if (clusters().empty()) return {};
    const DurationSummary informed = detection_account_.latency(end.at);
    SummaryFigures figures;
    figures.add(counted(member_count(), "member"));
    figures.add_key(fmt::format("{} of {} detected by all", informed.count, counted(failures_.size(), "failure")));

    std::vector<std::string> medians;
    const auto add_median = [&](std::string_view name, const DurationSummary& all) {
      if (all.count > 0) medians.push_back(fmt::format("{} {}", name, rounded(all.p50)));
    };
    add_median("first suspicion", durations(&Failure::first_suspicion));
    add_median("first declaration", durations(&Failure::first_declaration));
    add_median("all informed", informed);
    add_median("rejoin", rejoin_account_.latency(end.at));
    figures.new_line();
    if (!medians.empty()) figures.add_key("median time to " + join_text(medians, ", "));

    const Step total = totals();
    figures.new_line();
    if (total.false_suspicions > 0) figures.add_key(counted(total.false_suspicions, "false suspicion"));
    if (total.false_deaths > 0) figures.add_key(counted(total.false_deaths, "false death"));
    figures.add_key(fmt::format("{:.2f} messages and {:.0f} B per member and period",
                                per_member_period(total.messages, end), per_member_period(total.bytes, end)));
    return figures;
  }

  std::vector<const WorkAccount*> work_accounts() const override {
    return {&detection_account_, &rejoin_account_, &suspicion_account_};
  }

  /// Lasting loss causes suspicions for ever, so only those count that begin within one detection bound of the faults.
  Time effects_due(Time faults_end, Time) const override {
    Time due = kStartOfRun;
    for (const Cluster& cluster : clusters()) {
      const SwimOptions& options = cluster.options;
      const Time horizon = faults_end + detection_bound(options, cluster.agents.count, cluster.most_down);
      const Duration repair = repair_bound(options, cluster.agents.count, cluster.most_down);
      const Duration longest_probe = repeated(options.probe_interval, options.health_max_multiplier);
      due = std::max(due, pending_.last_timeout(horizon));
      for (const AgentId member : cluster.agents) {
        if (const Time began = pending_.probe_began(member); began < faults_end && is_live(member))
          due = std::max(due, began + longest_probe);
        if (detections_.contains(member)) due = std::max(due, faults_end + repair);
        if (const auto rejoin = rejoins_.find(member); rejoin != rejoins_.end() && rejoin->second.since <= horizon)
          due = std::max(due, std::max(faults_end, rejoin->second.since) + repair);
      }
    }
    return due;
  }

  RunCauses find_causes(const RunEnd& end, const CauseOptions&) const override {
    RunCauses found;
    if (!detections_.empty()) {
      const auto& [member, detection] = *detections_.begin();
      const Cluster& cluster = cluster_of(member);
      found.push_back({fmt::format("{} went down {} before the end, and a suspicion lasts up to {}",
                                   roster().name(member), rounded(end.at - failures_[detection.failure].at),
                                   rounded(cluster.options.suspicion_lasts(cluster.agents.count, 0))),
                       RunCause::reason,
                       {"stop_at"}});
    }

    if (const std::uint64_t listed = live_listed_dead(); listed > 0) {
      const auto never_reconnects = [](const Cluster& cluster) {
        return cluster.options.reconnect_interval == Duration::zero();
      };
      const std::string text = counted(listed, "live member") + " still listed as dead at the end";
      if (std::ranges::any_of(clusters(), never_reconnects))
        found.push_back({text + ", and members do not contact the dead", RunCause::reason, {"reconnect_interval"}});
      else
        found.push_back({text});
    }
    return found;
  }

 private:
  /// Its durations count from `at`.
  struct Failure {
    AgentId member;
    Time at;
    std::optional<Duration> first_suspicion{};
    std::optional<Duration> first_declaration{};
    std::optional<Duration> all_informed{};
    std::optional<Duration> restart{};
    EventPlace informed_in{};  ///< The event that set `all_informed`.
  };
  struct Detection {
    std::size_t failure;
    AwaitedMembers uninformed;
  };
  struct Rejoin {
    Time since;
    AwaitedMembers mistaken;
  };
  struct Step {
    std::uint64_t down = 0;
    double listed_dead = 0;  ///< The mean over the live members.
    std::uint64_t false_suspicions = 0;
    std::uint64_t false_deaths = 0;
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;

    void add_counts(const Step& other) {
      false_suspicions += other.false_suspicions;
      false_deaths += other.false_deaths;
      messages += other.messages;
      bytes += other.bytes;
    }
  };
  using Accusations = std::set<std::pair<AgentId, std::uint32_t>>;

  void count_message(const Event& event) {
    if (!is_member(event.agent) || !event.record) return;
    const Record& message = event.record->innermost();
    if (!swim_updates(message)) return;
    const std::uint64_t copies = std::uint64_t{event.copy} + 1;
    current_.messages += copies;
    current_.bytes += copies * event.amount;
    if (const auto* ping = message.as<SwimPing>(); ping && ping->begins_probe) {
      probes_++;
      pending_.begin_probe(event.agent, event.time);
    }
  }

  void on_down(const Event& event, Time since) override {
    const AgentId member = event.agent;
    periods_up_ += periods(member, since);
    rejoins_.erase(member);
    pending_.forget(member);
    stop_awaiting(member, event.time);
    if (!is_heard(member)) return;

    Detection detection{failures_.size(), AwaitedMembers(cluster_of(member).agents)};
    for (const AgentId observer : cluster_of(member).agents)
      if (observer != member && is_live(observer) && is_heard(observer) && !lists_dead(observer, member))
        detection.uninformed.add(observer);

    failures_.push_back({member, since});
    latest_failure_[member] = detection.failure;
    if (!detection.uninformed.empty())
      detections_.emplace(member, std::move(detection));
    else if (listed_by_live_member(member))  // All members still list it as dead.
      failures_.back().all_informed = Duration::zero();
  }

  /// Reports by or about an excused member are ignored, so a unit that waited for one would never end.
  bool is_heard(AgentId id) const { return roster().excused_since(id) == kNever; }

  bool listed_by_live_member(AgentId member) const {
    const AgentRange group = cluster_of(member).agents;
    return std::any_of(group.begin(), group.end(),
                       [&](AgentId observer) { return is_live(observer) && lists_dead(observer, member); });
  }

  void stop_awaiting(AgentId observer, Time now) {
    for (auto next = detections_.begin(); next != detections_.end();) inform((next++)->first, observer, now);
    for (auto next = rejoins_.begin(); next != rejoins_.end();) on_unlisted(observer, (next++)->first, now);
  }

  void inform(AgentId member, AgentId observer, Time now) {
    const auto detection = detections_.find(member);
    if (detection == detections_.end()) return;
    detection->second.uninformed.remove(observer);
    if (!detection->second.uninformed.empty()) return;
    Failure& failure = failures_[detection->second.failure];
    if (failure.first_declaration || listed_by_live_member(member)) failure.all_informed = now - failure.at;
    failure.informed_in = applied_;
    detections_.erase(detection);
  }

  void on_up(AgentId member, Time now, const Event*) override {
    if (Failure* failure = ongoing_failure(member)) failure->restart = now - failure->at;
    detections_.erase(member);

    Rejoin rejoin{now, AwaitedMembers(cluster_of(member).agents)};
    for (const AgentId observer : cluster_of(member).agents)
      if (is_live(observer) && is_heard(observer) && lists_dead(observer, member)) rejoin.mistaken.add(observer);
    if (!rejoin.mistaken.empty() && is_heard(member)) rejoins_.emplace(member, std::move(rejoin));
  }

  void on_suspected(const Event& event, const MemberSuspected& suspected) override {
    Failure* failure = ongoing_failure(suspected.member);
    if (failure && !failure->first_suspicion) failure->first_suspicion = event.time - failure->at;
    if (!falsely_accused(suspected.member, suspected.incarnation)) return;
    current_.false_suspicions += false_suspicions_.emplace(suspected.member, suspected.incarnation).second;
    if (!has_stop_at_) pending_.suspect(event.agent, suspected.member, {event.time, event.time + suspected.timeout});
  }

  void on_alive(const Event& event, const MemberAlive& alive) override { pending_.resolve(event.agent, alive.member); }

  void on_dead(const Event& event, const MemberDead& dead) override {
    pending_.resolve(event.agent, dead.member);
    if (Failure* failure = ongoing_failure(dead.member)) {
      if (!failure->first_declaration) failure->first_declaration = event.time - failure->at;
      return inform(dead.member, event.agent, event.time);
    }

    if (falsely_accused(dead.member, dead.incarnation))
      current_.false_deaths += false_deaths_.emplace(dead.member, dead.incarnation).second;
    if (!rejoins_.contains(dead.member))
      rejoins_.emplace(dead.member, Rejoin{event.time, AwaitedMembers(cluster_of(dead.member).agents)});
    rejoins_.at(dead.member).mistaken.add(event.agent);
  }

  void on_unlisted(AgentId observer, AgentId member, Time now) override {
    const auto rejoin = rejoins_.find(member);
    if (rejoin == rejoins_.end()) return;
    rejoin->second.mistaken.remove(observer);
    if (!rejoin->second.mistaken.empty()) return;
    rejoined_.push_back(unit_about(member, rejoin->second.since));
    rejoined_.back().end(now, true);
    rejoined_.back().end_event = applied_;
    rejoins_.erase(rejoin);
  }

  Failure* ongoing_failure(AgentId member) {
    const auto latest = latest_failure_.find(member);
    return latest != latest_failure_.end() && is_down(member) ? &failures_[latest->second] : nullptr;
  }

  /// Makes a unit without an owner, because no single agent owns it.
  static WorkUnit unit_about(AgentId member, Time since) {
    return {.peer = member, .offered = since, .started = since};
  }

  void list_detections(const WorkAccount::Visit& visit) const {
    for (std::size_t i = 0; i < failures_.size(); i++) {
      const Failure& failure = failures_[i];
      WorkUnit unit = unit_about(failure.member, failure.at);
      unit.number = i + 1;
      if (failure.all_informed) unit.end(failure.at + *failure.all_informed, true);
      unit.end_event = failure.informed_in;
      const auto awaited = detections_.find(failure.member);
      if (failure.all_informed || (awaited != detections_.end() && awaited->second.failure == i)) visit(unit);
    }
  }

  void list_rejoins(const WorkAccount::Visit& visit) const {
    for (const WorkUnit& unit : rejoined_) visit(unit);
    for (const AgentId member : listed_dead()) {
      if (!is_live(member) || !listed_by_live_member(member)) continue;
      const auto rejoin = rejoins_.find(member);
      visit(unit_about(member, rejoin == rejoins_.end() ? up_since(member) : rejoin->second.since));
    }
  }

  void follow_suspicions(const Event& event) {
    const auto key = [&](AgentId member) { return KeyedUnits::Key{index(event.agent), index(member)}; };
    if (const auto* suspected = event.record->as<MemberSuspected>()) {
      WorkUnit unit = unit_about(suspected->member, event.time);
      unit.owner = event.agent;
      if (!suspicions_.is_open(key(suspected->member))) suspicions_.start(key(suspected->member), unit);
    } else if (const auto* dead = event.record->as<MemberDead>()) {
      suspicions_.end(key(dead->member), event, true);
    } else if (const auto* alive = event.record->as<MemberAlive>()) {
      suspicions_.end(key(alive->member), event, false);
    }
  }

  DurationSummary durations(std::optional<Duration> Failure::*stage) const {
    std::vector<Duration> all;
    for (const Failure& failure : failures_)
      if (const std::optional<Duration>& reached = failure.*stage) all.push_back(*reached);
    return DurationSummary(std::move(all));
  }

  std::uint64_t member_count() const {
    std::uint64_t count = 0;
    for (const Cluster& cluster : clusters()) count += cluster.agents.count;
    return count;
  }

  std::uint64_t live_listed_dead() const {
    return static_cast<std::uint64_t>(std::ranges::count_if(
        listed_dead(), [&](AgentId member) { return is_live(member) && listed_by_live_member(member); }));
  }

  /// The number of probe periods since the member's start or latest restart.
  double periods(AgentId member, Time now) const {
    return seconds(now - up_since(member)) / seconds(cluster_of(member).options.probe_interval);
  }

  double per_member_period(std::uint64_t amount, const RunEnd& end) const {
    double all = periods_up_;
    for (const Cluster& cluster : clusters())
      for (const AgentId member : cluster.agents)
        if (!is_down(member)) all += periods(member, end.at);
    return all > 0 ? static_cast<double>(amount) / all : 0;
  }

  Time step_start(std::size_t number) const { return kStartOfRun + step_ * static_cast<std::int64_t>(number); }

  Step with_levels(Step step) const {
    std::uint64_t live = 0, listed = 0;
    for (const Cluster& cluster : clusters()) {
      step.down += cluster.down;
      for (const AgentId member : cluster.agents) {
        if (!is_live(member)) continue;
        live++;
        listed += dead_in_list(member);
      }
    }
    if (live > 0) step.listed_dead = static_cast<double>(listed) / static_cast<double>(live);
    return step;
  }

  /// Doubles the length of the steps, in a run whose length was not known.
  void join_steps() {
    for (std::size_t i = 0; i < steps_.size() / 2; i++) {
      Step joined = steps_[2 * i + 1];
      joined.add_counts(steps_[2 * i]);
      steps_[i] = joined;
    }
    steps_.resize(steps_.size() / 2);
    step_ *= 2;
  }

  Step totals() const {
    Step total = current_;
    for (const Step& step : steps_) total.add_counts(step);
    return total;
  }

  OrderedJson failures_value() const {
    OrderedJson list = OrderedJson::array();
    const std::size_t most = result_detail().entries_most("detections", kFailuresListedMax);
    for (const Failure& failure : std::span(failures_).first(std::min(failures_.size(), most)))
      list.push_back({{"member", roster().name(failure.member)},
                      {"down_at_ns", nanoseconds(failure.at)},
                      {"first_suspicion_ns", nanoseconds_or_null(failure.first_suspicion)},
                      {"first_declaration_ns", nanoseconds_or_null(failure.first_declaration)},
                      {"all_informed_ns", nanoseconds_or_null(failure.all_informed)},
                      {"restart_ns", nanoseconds_or_null(failure.restart)}});
    return list;
  }

  OrderedJson series_value(const RunEnd& end) const {
    OrderedJson list = OrderedJson::array();
    for (std::size_t i = 0; i <= steps_.size(); i++) {
      const bool last = i == steps_.size();
      const Step step = last ? with_levels(current_) : steps_[i];
      const Time until = last ? end.at : step_start(i + 1);
      const double length = seconds(until - step_start(i));
      if (length <= 0) continue;
      list.push_back({{"until_ns", nanoseconds(until)},
                      {"down", step.down},
                      {"listed_dead", step.listed_dead},
                      {"false_suspicions", step.false_suspicions},
                      {"false_deaths", step.false_deaths},
                      {"messages_per_s", static_cast<double>(step.messages) / length},
                      {"bytes_per_s", static_cast<double>(step.bytes) / length}});
    }
    return list;
  }

  std::vector<Failure> failures_;
  std::map<AgentId, std::size_t> latest_failure_;
  std::map<AgentId, Detection> detections_;  ///< The detections in progress.
  std::map<AgentId, Rejoin> rejoins_;        ///< The rejoins in progress.
  std::vector<WorkUnit> rejoined_;
  KeyedUnits suspicions_;
  EventPlace applied_;  ///< The event that is being applied.
  Accusations false_suspicions_;
  Accusations false_deaths_;
  std::uint64_t probes_ = 0;
  std::uint64_t failed_probes_ = 0;
  std::uint64_t refutations_ = 0;
  double periods_up_ = 0;  ///< The probe periods of all members before their latest failures.
  Duration step_{};
  std::vector<Step> steps_;
  Step current_;
  const bool has_stop_at_;
  PendingSuspicions pending_;  ///< It has suspicions only if the run's end is derived.
  FaultTimeline faults_;
  WorkAccount detection_account_, rejoin_account_, suspicion_account_;
  Subscription demand_;
};

// Its rates are those of the periodic probes, so it needs the whole run.
const bool registered = OutcomeCatalog::add<MembershipOutcome>(
    {.name = "membership",
     .family = "membership",
     .summary = "failure detection: detection and rejoin times, false suspicions and deaths, traffic per member",
     .traits = {.idle_when_silent = false}});

}  // namespace
}  // namespace conclave
