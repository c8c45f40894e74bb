// What a run reports of its failure detector: how long detections and rejoins took, how often it was wrong, and what it
// cost. docs/membership.md defines each value.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "core/component.hpp"
#include "core/median.hpp"
#include "core/outcome.hpp"
#include "observe/membership/model.hpp"
#include "outcomes/values.hpp"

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

OrderedJson nanoseconds_or_null(std::optional<Duration> duration) {
  return duration ? OrderedJson(duration->count()) : OrderedJson();
}

OrderedJson duration_statistics(const std::vector<Duration>& durations) {
  if (durations.empty()) return {{"count", 0}, {"mean", nullptr}, {"median", nullptr}, {"max", nullptr}};
  const Duration sum = std::accumulate(durations.begin(), durations.end(), Duration::zero());
  return {{"count", durations.size()},
          {"mean", sum.count() / static_cast<std::int64_t>(durations.size())},
          {"median", median(durations).count()},
          {"max", std::ranges::max(durations).count()}};
}

std::string counted(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

class MembershipOutcome final : public Outcome, private MembershipModel {
 public:
  MembershipOutcome(const NoOptions&, const RunFacts& facts) : MembershipModel(facts) {
    const Duration period = (clusters().empty() ? SwimOptions{} : clusters().front().options).probe_interval;
    step_ = period * std::max<std::int64_t>(1, ((facts.stop_at - kStartOfRun) / period - 1) / kSeriesStepsMax + 1);
  }

  EventKinds interests() const override { return kInterests | EventKinds{EventKind::sent}; }

  void observe(const Event& event) override {
    while (event.time > step_start(steps_.size() + 1)) {
      advance(step_start(steps_.size() + 1));
      steps_.push_back(with_levels(std::exchange(current_, {})));
    }
    if (event.kind == EventKind::sent) return count_message(event);
    apply(event);
    if (event.kind != EventKind::emitted || !is_member(event.agent)) return;
    failed_probes_ += event.record->as<ProbeFailed>() != nullptr;
    refutations_ += event.record->as<ClaimRefuted>() != nullptr;
  }

  OrderedJson value(const RunEnd& end) const override {
    if (clusters().empty()) return {};
    const Step total = totals();
    return {{"members", member_count()},
            {"failures", failures_.size()},
            {"detected", durations(&Failure::all_informed).size()},
            {"first_suspicion_ns", duration_statistics(durations(&Failure::first_suspicion))},
            {"first_declaration_ns", duration_statistics(durations(&Failure::first_declaration))},
            {"all_informed_ns", duration_statistics(durations(&Failure::all_informed))},
            {"rejoin_ns", duration_statistics(rejoin_times_)},
            {"false_suspicions", total.false_suspicions},
            {"false_deaths", total.false_deaths},
            {"refutations", refutations_},
            {"live_listed_dead_at_end", live_listed_dead()},
            {"probes", probes_},
            {"failed_probes", failed_probes_},
            {"messages", total.messages},
            {"bytes", total.bytes},
            {"messages_per_member_period", per_member_period(total.messages, end)},
            {"bytes_per_member_period", per_member_period(total.bytes, end)},
            {"detections", failures_value()},
            {"series", series_value(end)}};
  }

  std::string summary(const RunEnd& end) const override {
    if (clusters().empty()) return {};
    const std::vector<Duration> informed = durations(&Failure::all_informed);
    std::string text = fmt::format("{} · {} of {} detected by all", counted(member_count(), "member"), informed.size(),
                                   counted(failures_.size(), "failure"));
    std::vector<std::string> medians;
    const auto add_median = [&](std::string_view name, const std::vector<Duration>& all) {
      if (!all.empty()) medians.push_back(fmt::format("{} {}", name, rounded(median(all))));
    };
    add_median("first suspicion", durations(&Failure::first_suspicion));
    add_median("first declaration", durations(&Failure::first_declaration));
    add_median("all informed", informed);
    add_median("rejoin", rejoin_times_);
    if (!medians.empty()) text += fmt::format("\nmedian time to {}", fmt::join(medians, ", "));
    const Step total = totals();
    return text + fmt::format("\n{}, {} · {:.2f} messages and {:.0f} B per member and period",
                              counted(total.false_suspicions, "false suspicion"),
                              counted(total.false_deaths, "false death"), per_member_period(total.messages, end),
                              per_member_period(total.bytes, end));
  }

  /// A member that restarts before all have noticed its failure needs no detection.
  std::vector<WorkCount> work(const RunEnd&) const override {
    const std::uint64_t detected = durations(&Failure::all_informed).size();
    return {
        {.kind = "detections", .offered = detected + detections_.size(), .completed = detected},
        {.kind = "rejoins", .offered = rejoin_times_.size() + live_listed_dead(), .completed = rejoin_times_.size()}};
  }

  std::vector<std::string> causes(const RunEnd& end) const override {
    std::vector<std::string> found;
    if (!detections_.empty()) {
      const auto& [member, detection] = *detections_.begin();
      const Cluster& cluster = cluster_of(member);
      found.push_back(fmt::format("{} went down {} before the end (`stop_at`), and a suspicion lasts up to {}",
                                  roster().name(member), rounded(end.at - failures_[detection.failure].at),
                                  rounded(cluster.options.suspicion_lasts(cluster.agents.count, 0))));
    }
    if (const std::uint64_t listed = live_listed_dead(); listed > 0) {
      const auto never_reconnects = [](const Cluster& cluster) {
        return cluster.options.reconnect_interval == Duration::zero();
      };
      found.push_back(fmt::format("{} still listed as dead at the end{}", counted(listed, "live member"),
                                  std::ranges::any_of(clusters(), never_reconnects)
                                      ? ", and members do not contact the dead (`reconnect_interval`)"
                                      : ""));
    }
    return found;
  }

 private:
  /// Times count from `at`.
  struct Failure {
    AgentId member;
    Time at;
    std::optional<Duration> first_suspicion{};
    std::optional<Duration> first_declaration{};
    std::optional<Duration> all_informed{};
    std::optional<Duration> restart{};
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
    double listed_dead = 0;  ///< the mean over the live members
    std::uint64_t false_suspicions = 0;
    std::uint64_t false_deaths = 0;
    std::uint64_t messages = 0;
    std::uint64_t bytes = 0;
  };
  using Accusations = std::set<std::pair<AgentId, std::uint32_t>>;

  void count_message(const Event& event) {
    if (!is_member(event.agent) || !event.record) return;
    const Record& message = event.record->innermost();
    if (!swim_updates(message)) return;
    const std::uint64_t copies = std::uint64_t{event.copy} + 1;
    current_.messages += copies;
    current_.bytes += copies * event.amount;
    if (const auto* ping = message.as<SwimPing>()) probes_ += ping->begins_probe;
  }

  void on_down(const Event& event, Time since) override {
    const AgentId member = event.agent;
    periods_up_ += periods(member, since);
    rejoins_.erase(member);
    stop_awaiting(member, event.time);
    if (!roster().truthful(member)) return;
    Detection detection{failures_.size(), AwaitedMembers(cluster_of(member).agents)};
    for (const AgentId observer : cluster_of(member).agents)
      if (observer != member && is_live(observer) && !lists_dead(observer, member)) detection.uninformed.add(observer);
    failures_.push_back({member, since});
    latest_failure_[member] = detection.failure;
    if (!detection.uninformed.empty())
      detections_.emplace(member, std::move(detection));
    else if (listed_by_live_member(member))  // all still list it as dead
      failures_.back().all_informed = Duration::zero();
  }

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
    detections_.erase(detection);
  }

  void on_up(AgentId member, Time now, const Event*) override {
    if (Failure* failure = ongoing_failure(member)) failure->restart = now - failure->at;
    detections_.erase(member);
    Rejoin rejoin{now, AwaitedMembers(cluster_of(member).agents)};
    for (const AgentId observer : cluster_of(member).agents)
      if (is_live(observer) && lists_dead(observer, member)) rejoin.mistaken.add(observer);
    if (!rejoin.mistaken.empty()) rejoins_.emplace(member, std::move(rejoin));
  }

  void on_suspected(const Event& event, const MemberSuspected& suspected) override {
    Failure* failure = ongoing_failure(suspected.member);
    if (failure && !failure->first_suspicion) failure->first_suspicion = event.time - failure->at;
    if (falsely_accused(suspected.member, suspected.incarnation))
      current_.false_suspicions += false_suspicions_.emplace(suspected.member, suspected.incarnation).second;
  }

  void on_dead(const Event& event, const MemberDead& dead) override {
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
    rejoin_times_.push_back(now - rejoin->second.since);
    rejoins_.erase(rejoin);
  }

  Failure* ongoing_failure(AgentId member) {
    const auto latest = latest_failure_.find(member);
    return latest != latest_failure_.end() && is_down(member) ? &failures_[latest->second] : nullptr;
  }

  std::vector<Duration> durations(std::optional<Duration> Failure::*stage) const {
    std::vector<Duration> all;
    for (const Failure& failure : failures_)
      if (const std::optional<Duration>& reached = failure.*stage) all.push_back(*reached);
    return all;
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

  /// Since the member's start or latest restart.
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
      for (const AgentId member : cluster.agents)
        if (is_live(member)) live++, listed += dead_in_list(member);
    }
    if (live > 0) step.listed_dead = static_cast<double>(listed) / static_cast<double>(live);
    return step;
  }

  Step totals() const {
    Step total = current_;
    for (const Step& step : steps_) {
      total.false_suspicions += step.false_suspicions;
      total.false_deaths += step.false_deaths;
      total.messages += step.messages;
      total.bytes += step.bytes;
    }
    return total;
  }

  OrderedJson failures_value() const {
    OrderedJson list = OrderedJson::array();
    for (const Failure& failure : std::span(failures_).first(std::min(failures_.size(), kFailuresListedMax)))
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
  std::map<AgentId, Detection> detections_;  ///< in progress
  std::map<AgentId, Rejoin> rejoins_;        ///< in progress
  std::vector<Duration> rejoin_times_;
  Accusations false_suspicions_;
  Accusations false_deaths_;
  std::uint64_t probes_ = 0;
  std::uint64_t failed_probes_ = 0;
  std::uint64_t refutations_ = 0;
  double periods_up_ = 0;  ///< of all members, before their latest failures
  Duration step_{};
  std::vector<Step> steps_;
  Step current_;
};

const bool registered = OutcomeCatalog::add<MembershipOutcome>(
    {.name = "membership",
     .family = "membership",
     .summary = "failure detection: detection and rejoin times, false suspicions and deaths, traffic per member"});

}  // namespace
}  // namespace conclave
