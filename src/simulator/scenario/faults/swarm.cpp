#include "simulator/scenario/faults/swarm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>

#include "core/groups/group_stake.hpp"
#include "core/host/clock_options.hpp"
#include "core/member_plan.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/groups/stake_selection.hpp"

namespace conclave {

namespace {

/// Steps in which a quantity is drawn between the ends of its range.
constexpr std::uint64_t kSteps = 1000;

/// Where between the ends of its ranges a fault is taken.
struct Point {
  enum class Where { low, high, drawn };
  Where where;
  Stream draws{};
  bool fractions = false;  ///< a range between two integers also gives the numbers between them
};

std::uint64_t pick(std::uint64_t low, std::uint64_t high, const Point& point) {
  switch (point.where) {
    case Point::Where::low: return low;
    case Point::Where::high: return high;
    case Point::Where::drawn: return low + Random(point.draws).below(high - low + 1);
  }
  return low;
}

std::string between(Duration low, Duration high, std::uint64_t step) {
  return text(low + (high - low) / static_cast<std::int64_t>(kSteps) * static_cast<std::int64_t>(step));
}
std::string between(Probability low, Probability high, std::uint64_t step) {
  const double share = static_cast<double>(step) / static_cast<double>(kSteps);
  return fmt::format("{:.4f}%", 100 * (low.value() + (high.value() - low.value()) * share));
}
std::string between(Bandwidth low, Bandwidth high, std::uint64_t step) {
  return text(Bandwidth{low.bits_per_second + (high.bits_per_second - low.bits_per_second) / kSteps * step});
}
std::string between(ByteCount low, ByteCount high, std::uint64_t step) {
  return text(ByteCount{low.bytes + (high.bytes - low.bytes) / kSteps * step});
}
std::string between(Factor low, Factor high, std::uint64_t step) {
  return text(Factor{low.millionths + (high.millionths - low.millionths) / kSteps * step});
}

/// If both texts are quantities of this type in ascending order: one between them.
template <class Quantity>
std::optional<std::string> draw_quantity(std::string_view low, std::string_view high, const Point& point) {
  Quantity from{}, to{};
  if (parse(low, from) || parse(high, to)) return std::nullopt;
  if constexpr (std::is_same_v<Quantity, Probability>) {
    if (from.value() > to.value()) return std::nullopt;
  } else if (to < from) {
    return std::nullopt;
  }
  if (point.where == Point::Where::low) return std::string(low);
  if (point.where == Point::Where::high) return std::string(high);
  return between(from, to, pick(0, kSteps, point));
}

/// The same for durations that have a sign, such as the steps of a clock.
std::optional<std::string> draw_signed_duration(std::string_view low, std::string_view high, const Point& point) {
  using Signed = ParamType<SignedDuration>;
  Diagnostics ignored;
  const auto from = Signed::read(Value::scalar(std::string(low)), ignored);
  const auto to = Signed::read(Value::scalar(std::string(high)), ignored);
  if (!from || !to || to->value < from->value) return std::nullopt;
  const Duration step = (to->value - from->value) / static_cast<std::int64_t>(kSteps);
  return Signed::write({from->value + step * static_cast<std::int64_t>(pick(0, kSteps, point))}).text;
}

std::optional<std::uint64_t> read_integer(std::string_view text) {
  std::uint64_t value = 0;
  const auto [end, failed] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failed != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

/// `low..high` of integers or quantities as one of them; anything else as it is.
std::string draw_text(const std::string& written, const Point& point) {
  const std::size_t dots = written.find("..");
  if (dots == std::string::npos) return written;
  const std::string_view low = std::string_view(written).substr(0, dots);
  const std::string_view high = std::string_view(written).substr(dots + 2);
  const auto from = read_integer(low), to = read_integer(high);
  if (from && to && *from <= *to && !point.fractions) return std::to_string(pick(*from, *to, point));
  if (auto drawn = draw_quantity<Duration>(low, high, point)) return *drawn;
  if (auto drawn = draw_quantity<Probability>(low, high, point)) return *drawn;
  if (auto drawn = draw_quantity<Bandwidth>(low, high, point)) return *drawn;
  if (auto drawn = draw_quantity<ByteCount>(low, high, point)) return *drawn;
  if (auto drawn = draw_quantity<Factor>(low, high, point)) return *drawn;
  return draw_signed_duration(low, high, point).value_or(written);
}

/// True for the real-valued options whose ranges always give fractions. Other options, including those of users' own
/// behaviours, need a decimal point in the range, because existing files must keep sampling the same integers.
bool samples_fractions(std::string_view behaviour, std::string_view option) {
  return !option.empty() && traits_of(BehaviourKind::kName, behaviour).fault.factors == option;
}

Value draw_value(const Value& written, const Point& point, std::string_view behaviour = {}) {
  if (const Value* name = written.is_map() ? written.find("behaviour") : nullptr) behaviour = name->text;
  Value drawn = written;
  if (written.is_scalar()) drawn.text = draw_text(written.text, point);
  for (std::size_t i = 0; i < drawn.items.size(); i++)
    drawn.items[i] = draw_value(written.items[i], {point.where, point.draws.child(i)}, behaviour);
  for (std::size_t i = 0; i < drawn.entries.size(); i++) {
    const Point inner{point.where, point.draws.child(i), samples_fractions(behaviour, written.entries[i].key)};
    drawn.entries[i].value = draw_value(written.entries[i].value, inner, behaviour);
  }
  return drawn;
}

/// Reports each range that would be valid with its ends exchanged.
void check_range_order(const Value& written, Diagnostics& diagnostics) {
  for (const Value& item : written.items) check_range_order(item, diagnostics);
  for (const auto& entry : written.entries) check_range_order(entry.value, diagnostics);
  const std::size_t dots = written.is_scalar() ? written.text.find("..") : std::string::npos;
  if (dots == std::string::npos) return;
  const std::string exchanged = written.text.substr(dots + 2) + ".." + written.text.substr(0, dots);
  const auto is_range = [](const std::string& text) { return draw_text(text, {Point::Where::low}) != text; };
  if (!is_range(written.text) && is_range(exchanged))
    diagnostics.error(written.at, fmt::format("the range `{}` is reversed", written.text),
                      fmt::format("expected the lower end first: `{}`", exchanged));
}

/// Behaviours get a victim; links say themselves whom they are about.
Value for_victim(Value fault, AgentId victim, const Roster& roster) {
  if (fault.is_map() && fault.find("behaviour") && !fault.find("agents"))
    fault.set("agents", Value::scalar(roster.name(victim), true, fault.at));
  return fault;
}

/// What is wrong with these faults, taken together.
/// Returns the number of faults that are not switched off.
std::size_t judge(const Draft& draft, std::vector<Value> faults, Diagnostics& found) {
  Draft trial{.document = draft.document, .files = draft.files, .diagnostics = found};
  trial.section = draft.section;
  trial.scenario = draft.scenario;
  trial.section.faults.written = Value::list(std::move(faults));
  read_faults(trial);
  for (const auto& check : trial.checks_of_components) check();
  return trial.section.faults.written.items.size();
}

/// Each range must make sense at both its ends.
void check_templates(const SwarmSection& swarm, AgentId victim, Draft& draft) {
  for (const Value& written : swarm.draw.written.items) {
    const std::size_t errors_before = draft.diagnostics.count();
    check_range_order(written, draft.diagnostics);
    if (draft.diagnostics.count() > errors_before) continue;
    for (const Point::Where where : {Point::Where::low, Point::Where::high})
      judge(draft, {for_victim(draw_value(written, {where}), victim, draft.scenario.roster)}, draft.diagnostics);
  }
}

/// True if the victims are within the swarm's share of the group's stake, in every configuration.
bool within_stake(const SwarmSection& swarm, const Group& group, const WeightedVotes& victims) {
  if (group.plan && !swarm.stake) return group.plan->tolerates(victims.voters().words());
  if (group.plan)
    return std::ranges::all_of(group.plan->configurations(), [&](const PlannedConfiguration& each) {
      return std::is_lteq(swarm.stake->compare(each.stake.weight_of(victims.voters()), each.stake.total()));
    });
  const std::uint64_t weight = victims.weight();
  if (swarm.stake) return std::is_lteq(swarm.stake->compare(weight, Stake(group).total()));
  return !group.stake || weight <= tolerated_stake(group);
}

/// Distinct agents of the ranges. One that would exceed the swarm's share of the stake is passed over.
std::vector<AgentId> draw_victims(const SwarmSection& swarm, const std::vector<AgentRange>& among, std::uint64_t count,
                                  const Roster& roster, Random random) {
  std::vector<AgentId> pool, victims;
  std::map<AgentId, WeightedVotes> taken;  // the victims, by the first agent of their group
  for (const AgentRange range : among) pool.insert(pool.end(), range.begin(), range.end());
  while (victims.size() < count && !pool.empty()) {
    const auto chosen = pool.begin() + static_cast<std::ptrdiff_t>(random.below(pool.size()));
    const Group& group = roster.group_of(*chosen);
    WeightedVotes more = taken[group.agents.first];
    more.add(group.agents.rank(*chosen), Stake(group));
    if (within_stake(swarm, group, more)) {
      taken[group.agents.first] = std::move(more);
      victims.push_back(*chosen);
    }
    pool.erase(chosen);
  }
  return victims;
}

void draw(const SwarmSection& swarm, const std::vector<AgentRange>& among, Draft& draft) {
  const Stream draws(draft.section.seed, "swarm");
  const auto drawn = [&](std::uint64_t purpose) { return Point{Point::Where::drawn, draws.child(purpose)}; };
  enum : std::uint64_t { kVictims, kVictimCount, kFaultCount, kOrder, kVictimOf, kValues };
  const std::uint64_t wanted = pick(swarm.victims.least, swarm.victims.most, drawn(kVictimCount));
  const std::vector<AgentId> victims =
      draw_victims(swarm, among, wanted, draft.scenario.roster, Random(draws.child(kVictims)));
  const Group& group = draft.scenario.roster.group_of(among.front().first);
  if (victims.size() < wanted && (swarm.stake || group.stake || group.plan))
    draft.diagnostics.note("fewer_victims",
                           fmt::format("the swarm has {} of {} victims, because no more are within its share of the "
                                       "stake (`swarm.stake`)",
                                       victims.size(), wanted),
                           {{"victims", victims.size()}, {"wanted", wanted}});
  const std::vector<Value>& templates = swarm.draw.written.items;
  std::vector<std::size_t> order(templates.size());
  for (std::size_t i = 0; i < order.size(); i++) order[i] = i;
  const Stream rank = draws.child(kOrder);
  std::sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) { return rank.at(a) < rank.at(b); });
  order.resize(std::min<std::size_t>(order.size(), pick(swarm.faults.least, swarm.faults.most, drawn(kFaultCount))));

  std::vector<Value> faults = draft.section.faults.written.items;
  Diagnostics reported_later;
  std::size_t acting = judge(draft, faults, reported_later);
  for (const std::size_t i : order) {
    Value fault = draw_value(templates[i], {Point::Where::drawn, draws.child(kValues).child(i)});
    if (fault.find("behaviour") && !fault.find("agents")) {
      if (victims.empty()) continue;
      const std::uint64_t whose = Random(draws.child(kVictimOf).child(i)).below(victims.size());
      fault = for_victim(std::move(fault), victims[whose], draft.scenario.roster);
    }
    // Two faults may contradict each other, and a time drawn may lie after another: such a fault is left out.
    Diagnostics found;
    faults.push_back(std::move(fault));
    const std::size_t with_drawn = judge(draft, faults, found);
    if (!found.empty() || with_drawn == acting) {
      faults.pop_back();
    } else {
      acting = with_drawn;
      draft.scenario.drawn.push_back(flow_text(faults.back()));
    }
  }
  draft.section.faults.written = Value::list(std::move(faults), draft.section.faults.written.at);
}

}  // namespace

void read_swarm(Draft& draft, bool wanted) {
  if (!draft.section.swarm) {
    if (wanted) draft.diagnostics.error({}, "there is no section `swarm`", "see `conclave explain swarm`");
    return;
  }
  const SwarmSection swarm = *draft.section.swarm;
  draft.section.swarm.reset();  // what was drawn stands in `faults`: it must not be drawn again from there
  if (!draft.roster_complete) return;
  Value selection = Value::map();
  selection.set("of", swarm.of.written);
  const std::optional<Value> named = with_stake_selections(selection, draft);
  if (!named) return;
  const std::vector<AgentRange> among = select_agents(*named->find("of"), draft.scenario.roster, draft.diagnostics);
  if (among.empty() || among.front().count == 0) return;
  const std::size_t errors_before = draft.diagnostics.count();
  check_templates(swarm, among.front().first, draft);
  if (wanted && draft.diagnostics.count() == errors_before) draw(swarm, among, draft);
}

}  // namespace conclave
