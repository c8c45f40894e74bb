// Each generator draws the shapes of schedules that it promises. A search would not show a useless generator, because
// the others find the known bugs.

#include <doctest/doctest.h>

#include <algorithm>
#include <bit>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "tools/explorer/generation/generators.hpp"
#include "tools/explorer/generation/lasting_faults.hpp"
#include "unit/search/recorded_execution.hpp"

namespace conclave::recorded {
namespace {

using Act = Deviation::Act;
using ScheduleTest = std::function<bool(const Schedule&)>;
using DeviationTest = std::function<bool(const Deviation&)>;

constexpr int kDrawsPerMix = 600;

/// Faults of the parent from which half of the schedules are derived: one in the first view, and one in a late view.
constexpr Deviation kEarlyFault{.act = Act::part, .others = 0x3, .view = {kFirstView}};
constexpr Deviation kLateFault{.act = Act::part, .others = 0x5, .view = {kFirstView + 40}};

struct Drawn {
  std::vector<Schedule> fresh;    ///< from the empty schedule
  std::vector<Schedule> derived;  ///< from kEarlyFault and kLateFault
};

const Recording& recording() {
  static const Recording once;
  return once;
}

/// Draws from every mix, so a generator without a weight has no schedules.
const std::map<std::string_view, Drawn>& drawn_by_generator() {
  static const auto all = [] {
    std::map<std::string_view, Drawn> drawn;
    Random random(Stream(1, "generator shapes"));
    for (const Schedule& parent : {Schedule(), Schedule{kEarlyFault, kLateFault}}) {
      const GeneratorInput input{
          parent, recording().execution, recording().scenario.roster, recording().adversary, kHop, random};
      for (int mix = 0; mix <= static_cast<int>(Mix::repeats); mix++) {
        for (int i = 0; i < kDrawsPerMix; i++) {
          Generated generated = generate(static_cast<Mix>(mix), input);
          Drawn& own = drawn[generated.generator];
          std::vector<Schedule>& list = parent.empty() ? own.fresh : own.derived;
          list.push_back(std::move(generated.schedule));
        }
      }
    }
    return drawn;
  }();
  return all;
}

ScheduleTest has(const DeviationTest& test) {
  return [test](const Schedule& schedule) { return std::ranges::any_of(schedule, test); };
}

/// The schedule has each of these acts.
ScheduleTest has_acts(const std::vector<Act>& acts) {
  return [acts](const Schedule& schedule) {
    return std::ranges::all_of(acts, [&](Act act) { return std::ranges::count(schedule, act, &Deviation::act) > 0; });
  };
}

ScheduleTest only_has(const DeviationTest& test) {
  return [test](const Schedule& schedule) { return !schedule.empty() && std::ranges::all_of(schedule, test); };
}

ScheduleTest has_random(Act act) {
  return has([act](const Deviation& each) { return each.act == act && each.percent < 100; });
}

template <class Kind>
ScheduleTest has_in_view(Act act) {
  return has(
      [act](const Deviation& each) { return each.act == act && each.kind == &kRecordType<Kind> && !each.view.any(); });
}

bool keeps_parent(const Schedule& schedule) {
  return std::ranges::count(schedule, kEarlyFault) == 1 && std::ranges::count(schedule, kLateFault) == 1;
}

bool has_two_byzantine(const Schedule& schedule) {
  return std::popcount(byzantine_agents(schedule)) == 2;
}

bool begins_at_step(const Deviation& deviation) {
  return std::ranges::any_of(recording().execution.states.steps, [&](const NotableStep& step) {
    return deviation.at == step.at || deviation.at == step.at + kHop / 4;
  });
}

enum class Frequency { sometimes, always, sometimes_from_parent, always_from_parent };

struct Promise {
  std::string_view generator;
  Frequency frequency;
  std::string_view shape;
  ScheduleTest test;
};

using enum Frequency;

std::vector<Promise> promises_of_timed_faults() {
  const auto has_successive_faults = [](const Schedule& schedule) {
    const auto follows = [](const Deviation& a, const Deviation& b) { return a.percent == 100 && b.at == a.until; };
    return std::ranges::adjacent_find(schedule, follows) != schedule.end();
  };
  const auto has_three_shapes = [](const Schedule& schedule) {
    std::set<Act> acts;
    for (const Deviation& each : schedule)
      if (each.percent == 100 && each.act != Act::reseed) acts.insert(each.act);
    return acts.size() == 3;
  };
  const auto delays_most = [](const Deviation& each) { return each.act == Act::reorder && each.percent >= 60; };
  const auto delays_step = [](const Deviation& each) {
    return each.act == Act::delay && each.kind && begins_at_step(each) && each.until < each.at + kHop && each.by > kHop;
  };
  return {
      {"noise", sometimes, "random losses", has_random(Act::lose)},
      {"noise", sometimes, "random delays", has_random(Act::reorder)},
      {"noise", sometimes, "random duplicates", has_random(Act::duplicate)},
      {"noise", sometimes, "noise of one kind",
       has([](const Deviation& each) { return each.kind && each.percent < 100; })},
      {"noise", sometimes, "faults of agents", has_acts({Act::restart, Act::power_failure})},
      {"noise", always, "a new seed", has_acts({Act::reseed})},
      {"fault_sequence", sometimes, "one fault after another", has_successive_faults},
      {"fault_sequence", sometimes, "three shapes", has_three_shapes},
      {"fault_sequence", sometimes, "noise", has_random(Act::lose)},
      {"race", always, "a random delay of most messages", has(delays_most)},
      {"race", sometimes, "separated rivals", has_acts({Act::part})},
      {"race", sometimes, "repeated restarts",
       [](const Schedule& schedule) { return std::ranges::count(schedule, Act::restart, &Deviation::act) > 3; }},
      {"fault_at_step", sometimes, "only faults at steps", only_has(begins_at_step)},
      {"fault_at_step", sometimes, "a partition", has_acts({Act::part})},
      {"fault_at_step", sometimes, "a pause", has_acts({Act::pause})},
      {"fault_at_step", sometimes, "a kill", has_acts({Act::kill})},
      {"fault_at_step", sometimes, "a reset", has_acts({Act::reset})},
      {"fault_at_step", sometimes_from_parent, "a further fault",
       [](const Schedule& schedule) { return keeps_parent(schedule) && schedule.size() > 2; }},
      {"late_delivery", always, "a delay of one step's messages", has(delays_step)},
      {"late_delivery", sometimes_from_parent, "a loss that becomes a delay", has([](const Deviation& each) {
         return each.others == kEarlyFault.others && !each.view.any() && each.by > kHop;
       })},
  };
}

std::vector<Promise> promises_of_variations() {
  const auto has_size = [](std::size_t size) -> ScheduleTest {
    return [size](const Schedule& schedule) { return schedule.size() == size; };
  };
  return {
      {"variation", sometimes_from_parent, "a further deviation",
       [](const Schedule& schedule) { return keeps_parent(schedule) && schedule.size() == 3; }},
      {"variation", sometimes_from_parent, "a removed deviation", has_size(1)},
      {"variation", sometimes_from_parent, "a replaced deviation",
       [](const Schedule& schedule) { return !keeps_parent(schedule) && schedule.size() == 2; }},
      {"link_fault", always, "one link fault", has_size(1)},
      {"link_fault", sometimes, "lost votes of a view", has_in_view<Accept>(Act::lose)},
      {"link_fault", sometimes, "a late proposal of a view", has_in_view<Offer>(Act::delay)},
      {"link_fault", sometimes, "duplicates", has_acts({Act::duplicate})},
      {"link_fault", sometimes, "a partition", has_acts({Act::part})},
      {"link_fault", sometimes, "a fault in slot 0", has([](const Deviation& each) { return each.slot.number == 0; })},
      {"disk_fault", sometimes, "a stall", has_acts({Act::disk_stall})},
      {"disk_fault", sometimes, "a process kill", has_acts({Act::process_kill})},
      {"disk_fault", sometimes, "a power failure with losses", has_acts({Act::power_failure, Act::lose})},
      {"twin_at_message", always, "a twin that sends", has_acts({Act::tell})},
      {"twin_at_message", sometimes, "a twin that misses votes", has_in_view<Accept>(Act::miss)},
      {"collusion", always, "only colluding agents",
       only_has([](const Deviation& each) { return each.act == Act::collude; })},
      {"collusion", always, "all Byzantine agents", has_two_byzantine},
      {"clock_skew", always, "fast clocks",
       only_has([](const Deviation& each) { return each.act == Act::skew && (each.others & kReplicas) != 0; })},
      {"clock_skew", sometimes, "reversed offsets", has([](const Deviation& each) { return !each.nth.any(); })},
  };
}

std::vector<Promise> promises_by_view() {
  const auto isolates_leader = [](const Deviation& each) {
    return each.act == Act::part && each.others == only(leader_of(each.view.number));
  };
  const auto is_of_twins = [](const Deviation& each) { return each.act == Act::part || each.act == Act::tell; };
  const auto conceals = [](const Schedule& schedule) {
    return schedule.size() > 2 && schedule[0].act == Act::miss && schedule[1].act == Act::tell &&
           schedule[0].view == schedule[1].view && schedule[1].further_views > 0;
  };
  const auto changes_sides = [](const Deviation& each) {
    return each.act == Act::tell && each.view.number > kFirstView && each.further_views == Deviation::kAllFurther;
  };
  return {
      {"views", sometimes, "a partition in the first view",
       has([](const Deviation& each) { return each.act == Act::part && each.view.number == kFirstView; })},
      {"views", sometimes, "a lost proposal", has_in_view<Offer>(Act::lose)},
      {"views", sometimes, "lost votes", has_in_view<Accept>(Act::lose)},
      {"views", sometimes, "a loss in slot 0", has([](const Deviation& each) { return each.slot.number == 0; })},
      {"views", sometimes, "a twin that misses votes", has_in_view<Accept>(Act::miss)},
      {"views", sometimes, "a twin that sends, and then silence", has_acts({Act::tell, Act::withhold})},
      {"later_views", always_from_parent, "the parent's early fault without its late one",
       [](const Schedule& schedule) { return schedule.at(0).others == kEarlyFault.others && !keeps_parent(schedule); }},
      {"later_views", sometimes_from_parent, "lost votes", has_in_view<Accept>(Act::lose)},
      {"isolated_leaders", sometimes, "several leaders in turn",
       [=](const Schedule& schedule) { return schedule.size() > 3 && only_has(isolates_leader)(schedule); }},
      {"isolated_leaders", always, "only isolated replicas",
       only_has([](const Deviation& each) { return each.act == Act::part && std::has_single_bit(each.others); })},
      {"fork", always, "all Byzantine agents", has_two_byzantine},
      {"fork", always, "a change of sides in a later view", has(changes_sides)},
      {"twin_partitions", sometimes, "a twin and a partition", has_acts({Act::part, Act::tell})},
      {"twin_partitions", always, "no other fault",
       [=](const Schedule& schedule) { return std::ranges::all_of(schedule, is_of_twins); }},
      {"concealment", always, "a twin that misses a view and sends beyond it", conceals},
      {"concealment", sometimes, "lost votes", has_in_view<Accept>(Act::lose)},
  };
}

std::vector<Promise> promises_of_other_generators() {
  const auto cuts_off = [](const Deviation& each) {
    return each.agent != kNobody && each.others == (kReplicas & ~only(each.agent)) && begins_at_step(each);
  };
  const auto crashes = [](std::ptrdiff_t count) -> ScheduleTest {
    return [count](const Schedule& schedule) {
      return std::ranges::count(schedule, Act::crash, &Deviation::act) == count;
    };
  };
  const auto follows_write = [](const Deviation& each) {
    return each.act == Act::kill_at_write &&
           recording().execution.write_points.at(each.nth.number - 1).agent == each.agent;
  };
  const auto splits_evenly = [](const Deviation& each) {
    return each.act == Act::split && std::popcount(each.others & kReplicas) >= 2 &&
           std::popcount(each.opposite & kReplicas) >= 2 && (each.others & each.opposite) == 0;
  };
  return {
      {"hidden_step", always, "an agent that is cut off at its step", has(cuts_off)},
      {"hidden_step", sometimes, "a forgetful twin", has_acts({Act::tell, Act::miss})},
      {"hidden_step", sometimes, "lost writes", has_acts({Act::disk_stall, Act::power_failure})},
      {"hidden_step", sometimes, "a withheld cause", has_in_view<Accept>(Act::lose)},
      {"forgery", sometimes, "a forged proposal", has_in_view<Offer>(Act::alter)},
      {"forgery", sometimes, "two forgers", has_two_byzantine},
      {"forgery", sometimes, "a forgery that comes first", has_acts({Act::alter, Act::delay})},
      {"permanent_crash", always, "a crash", has_acts({Act::crash})},
      {"permanent_crash", sometimes, "one crash", crashes(1)},
      {"permanent_crash", sometimes, "f crashes", crashes(2)},
      {"long_outage", always, "an outage beyond the lease",
       [](const Schedule& schedule) { return longest_outage(schedule, recording().adversary.heal_at) > kLease; }},
      {"long_outage", sometimes, "a restart", only_has([](const Deviation& each) { return each.act == Act::restart; })},
      {"long_outage", sometimes, "a pause", only_has([](const Deviation& each) { return each.act == Act::pause; })},
      {"long_outage", sometimes, "an isolation", only_has([](const Deviation& each) { return each.act == Act::part; })},
      {"consistent_split", always, "all Byzantine agents", has_two_byzantine},
      {"consistent_split", sometimes, "even sides", has(splits_evenly)},
      {"consistent_split", sometimes, "a twin that misses a request", has_acts({Act::part, Act::split, Act::miss})},
      {"consistent_split", sometimes, "an altered field", has_acts({Act::part, Act::split, Act::alter})},
      {"repetition", always, "repeated messages", has_acts({Act::repeat})},
      {"repetition", sometimes, "no other fault",
       only_has([](const Deviation& each) { return each.act == Act::repeat; })},
      {"repetition", sometimes, "a split", has(splits_evenly)},
      {"kill_at_write", always, "a kill after a write of its agent", only_has(follows_write)},
      {"kill_at_write", sometimes, "a long kill", has([](const Deviation& each) { return each.by > kTimeout; })},
      {"segmentation", always, "segments of all streams",
       only_has([](const Deviation& each) { return each.act == Act::segment && each.others == kReplicas; })},
      {"segmentation", always_from_parent, "the parent's faults", keeps_parent},
  };
}

std::vector<Promise> all_promises() {
  std::vector<Promise> all;
  for (const auto& part :
       {promises_of_timed_faults(), promises_of_variations(), promises_by_view(), promises_of_other_generators()})
    all.insert(all.end(), part.begin(), part.end());
  return all;
}

/// Whether the recorded execution has a message of this kind with a view, and in the slot, where those are selected.
bool can_select_message(const Deviation& deviation) {
  return std::ranges::any_of(recording().execution.injection_points, [&](const InjectionPoint& point) {
    return point.kind == deviation.kind && (deviation.view.any() || !point.view.any()) &&
           (deviation.slot.any() || deviation.slot == point.slot);
  });
}

TEST_CASE("every generator promises some shape") {
  const std::vector<Promise> promises = all_promises();
  for (const std::string_view name : kSearchGenerators)
    CHECK_MESSAGE(std::ranges::count(promises, name, &Promise::generator) > 0, std::string(name));
}

TEST_CASE("each generator draws the shapes that it promises") {
  for (const Promise& promise : all_promises()) {
    INFO(std::string(promise.generator), ": ", std::string(promise.shape));
    REQUIRE(drawn_by_generator().contains(promise.generator));
    const Drawn& drawn = drawn_by_generator().at(promise.generator);
    const bool from_parent = promise.frequency == sometimes_from_parent || promise.frequency == always_from_parent;
    const std::vector<Schedule>& schedules = from_parent ? drawn.derived : drawn.fresh;

    const auto matching = std::ranges::count_if(schedules, promise.test);
    CHECK(matching > 0);
    if (promise.frequency == always || promise.frequency == always_from_parent)
      CHECK(matching == std::ssize(schedules));
  }
}

TEST_CASE("no generator selects a view before the first, or a view or slot that its kind of message lacks") {
  const auto is_idle = [](const Deviation& each) {
    return each.view.number < kFirstView || (each.kind && !can_select_message(each));
  };
  for (const auto& entry : drawn_by_generator()) {
    INFO(std::string(entry.first));
    CHECK(std::ranges::count_if(entry.second.fresh, has(is_idle)) == 0);
    CHECK(std::ranges::count_if(entry.second.derived, has(is_idle)) == 0);
  }
}

}  // namespace
}  // namespace conclave::recorded
