#include "simulator/scenario/faults/leaders.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "core/leader_order.hpp"

namespace conclave {

namespace {

/// The most views that one entry may name. If leaders also depend on the slot, it limits the views times the slots.
constexpr std::uint64_t kMomentsMax = 10'000;
constexpr std::uint64_t kViewsSampled = 16;

/// A term such as `replica[leader]`, which means the leader of a message's view or of a later one. Elected leaders are
/// recognised by their proposals.
struct LeaderTerm {
  std::string_view group;
  std::uint64_t views_later = 0;
};

std::optional<LeaderTerm> leader_term_in(std::string_view text) {
  constexpr std::pair<std::string_view, std::uint64_t> kTerms[] = {
      {"[leader]", 0}, {"[proposer]", 0}, {"[next_leader]", 1}};
  for (const auto& [name, later] : kTerms)
    if (text.size() > name.size() && text.ends_with(name))
      return LeaderTerm{text.substr(0, text.size() - name.size()), later};
  return std::nullopt;
}

/// Calls visit(scalar) for each text in the value.
template <class AnyValue, class Visit>
void each_scalar(AnyValue& value, const Visit& visit) {
  if (value.is_scalar()) visit(value);
  for (auto& item : value.items) each_scalar(item, visit);
  for (auto& entry : value.entries) each_scalar(entry.value, visit);
}

using Numbers = std::vector<std::uint64_t>;

/// Lists the numbers one by one. Returns nothing if they have no end or are too many.
std::optional<Numbers> enumerated(const NumberRanges& numbers) {
  Numbers all;
  for (const auto& [first, last] : numbers.ranges) {
    if (last - first >= kMomentsMax - all.size()) return std::nullopt;
    for (std::uint64_t number = first; number <= last; number++) all.push_back(number);
  }
  return all;
}

/// The agents that each leader term stands for, in the order in which the entry names the terms.
using TermAgents = std::vector<std::vector<AgentId>>;

class LeaderExpansion {
 public:
  LeaderExpansion(const Value& entry, Draft& draft) : entry_(entry), draft_(draft) {}

  std::vector<Value> entries(std::size_t position) {
    bool any = false, known = true;
    each_scalar(entry_, [&](const Value& scalar) {
      const std::optional<LeaderTerm> term = leader_term_in(scalar.text);
      any = any || term;
      known = known && (!term || note_order(*term, scalar));
    });

    if (!any) return {entry_};
    if (!known) return {};
    if (elected_) return elected();

    const bool by_slot =
        std::any_of(orders_.begin(), orders_.end(), [](const auto& each) { return each.second->by_slot(); });
    const std::optional<Numbers> views = named("view"), slots = by_slot ? named("slot") : Numbers{0};
    if (!views || !slots) return {};
    if (views->size() * slots->size() > kMomentsMax) {
      report("view");
      return {};
    }

    std::vector<std::pair<TermAgents, std::uint64_t>> order;  // the keys of `led`, in the order of their appearance
    std::map<std::pair<TermAgents, std::uint64_t>, NumberRanges> led;
    for (const std::uint64_t slot : *slots)
      for (const std::uint64_t view : *views)
        for (TermAgents& agents : leaders_of(view, slot)) {
          std::pair chosen(std::move(agents), slot);
          NumberRanges& ranges = led[chosen];
          if (ranges.ranges.empty()) order.push_back(chosen);
          if (!ranges.ranges.empty() && ranges.ranges.back().last + 1 == view) {
            ranges.ranges.back().last = view;
          } else {
            ranges.ranges.push_back({view, view});
          }
        }

    std::vector<Value> all;
    all.reserve(order.size());
    for (const auto& chosen : order)
      all.push_back(entry_for(chosen.first, led.at(chosen), by_slot ? std::optional(chosen.second) : std::nullopt));
    if (all.size() > 1 && !entry_.find(kPartOfKey))
      for (Value& each : all)
        each.set(std::string(kPartOfKey), Value::scalar(name_of_whole(position), true, entry_.at));
    return all;
  }

 private:
  /// Remembers in which order the group's agents lead. Returns false after reporting that there is no usable order.
  bool note_order(const LeaderTerm& term, const Value& scalar) {
    if (orders_.contains(term.group)) return true;

    const auto& groups = draft_.scenario.groups;
    const auto group =
        std::find_if(groups.begin(), groups.end(), [&](const GroupSection& each) { return each.name == term.group; });
    const Group* agents = draft_.scenario.roster.find(term.group);
    if (group == groups.end() || !agents) {
      std::vector<std::string> names;
      names.reserve(groups.size());
      for (const GroupSection& each : groups) names.push_back(each.name);
      draft_.diagnostics.error(scalar.at, fmt::format("unknown group `{}`", term.group), suggestion(term.group, names));
      return false;
    }
    if (agents->agents.count == 0) return false;  // the empty group has been reported

    auto order = leader_order(group->protocol.name, group->protocol.options, *agents);
    if (order && agents->plan) {
      draft_.diagnostics.error(
          scalar.at, fmt::format("the leader is not known before the run: `{}` has `members` or `changes`", term.group),
          "name a replica, or " + time_remedy());
      return false;
    }
    if (!order && term.views_later == 0 && selects_messages_of_leader()) {
      elected_ = true;
      return true;
    }
    if (!order) {
      draft_.diagnostics.error(
          scalar.at, fmt::format("the leader is not known before the run: `{}` has no fixed order", agents->protocol),
          time_remedy() + "; `when` needs `[leader]` in the `agents` of a behaviour, or in the `senders` of a link");
      return false;
    }

    orders_.emplace(term.group, std::move(order));
    return true;
  }

  /// True if the entry selects the messages that the leader sends.
  bool selects_messages_of_leader() const {
    const auto has_term = [this](std::string_view key) {
      bool found = false;
      if (const Value* side = entry_.find(key))
        each_scalar(*side, [&](const Value& scalar) { found = found || leader_term_in(scalar.text); });
      return found;
    };
    return entry_.find("behaviour") ? has_term("agents")
                                    : has_term("senders") && !has_term("receivers") && !has_term("between");
  }

  /// Returns the entry for leaders that are elected during the run. It selects whoever makes proposals in these views.
  std::vector<Value> elected() const {
    if (!named("view")) return {};
    Value plain = entry_;
    each_scalar(plain, [](Value& scalar) {
      if (const std::optional<LeaderTerm> term = leader_term_in(scalar.text)) scalar.text = std::string(term->group);
      if (scalar.text.ends_with("[rest]")) scalar.text.resize(scalar.text.rfind('['));  // any member can be one of them
    });

    Value& when = *plain.find("when");
    const Value* role = when.find("role");
    if (role && role->text != "proposal") {
      draft_.diagnostics.error(role->at, "an elected leader is known by its proposals", "leave out `role`");
      return {};
    }
    if (!role) when.set("role", Value::scalar("proposal"));
    return {plain};
  }

  /// The views or slots that `when` names; nullopt after reporting that it does not say which.
  std::optional<Numbers> named(std::string_view key) const {
    const Value* when = entry_.find("when");
    const Value* written = when && when->is_map() ? when->find(key) : nullptr;
    Diagnostics judged_later;
    const auto numbers = written ? ParamType<NumberRanges>::read(*written, judged_later) : std::nullopt;
    std::optional<Numbers> all = numbers ? enumerated(*numbers) : std::nullopt;
    if (!all) report(key);
    return all;
  }
  void report(std::string_view key) const {
    if (!entry_.find("when"))
      return draft_.diagnostics.error(
          entry_.at, fmt::format("the leader changes with the {}, so the fault must say when it applies", key),
          fmt::format("add a time, such as `{}: 2s`; or write `when: {{ {}: 2..5 }}`", time_key(), key));

    draft_.diagnostics.error(
        place_of(entry_, "when"),
        fmt::format("the leader changes with the {}: `when` must say which, {} at most", key, kMomentsMax),
        fmt::format("such as `when: {{ {}: 2..5 }}`; or {}", key, time_remedy()));
  }

  /// This form works for every protocol and every fault.
  std::string time_remedy() const {
    return fmt::format("select only `[leader]` and give a time instead of `when`, such as `{}: 2s`", time_key());
  }
  const char* time_key() const { return entry_.find("link") ? "from" : "at"; }

  /// Returns a name for the original entry, such as `replica[leader] in faults[2]`.
  std::string name_of_whole(std::size_t position) const {
    std::string selection;
    each_scalar(entry_, [&](const Value& scalar) {
      if (selection.empty() && leader_term_in(scalar.text)) selection = scalar.text;
    });
    return fmt::format("{} in faults[{}]", selection, position);
  }

  /// A behaviour gets one entry for each leader of the view, so that an agent needs one layer for all its views.
  std::vector<TermAgents> leaders_of(std::uint64_t view, std::uint64_t slot) const {
    TermAgents chosen;
    each_scalar(entry_, [&](const Value& scalar) {
      if (const std::optional<LeaderTerm> term = leader_term_in(scalar.text))
        chosen.push_back(orders_.at(term->group)->leaders(view + term->views_later, slot));
    });

    const Value* agents = entry_.find("behaviour") ? entry_.find("agents") : nullptr;
    if (chosen.size() > 1 || !agents || !leader_term_in(agents->text)) return {chosen};
    std::vector<TermAgents> single;
    for (const AgentId id : chosen.front()) single.emplace_back(1, std::vector{id});
    return single;
  }

  /// Replaces the leader terms by their agents. Several agents join the enclosing list, unless that lists `sides`.
  void name_agents(Value& value, bool sides, TermAgents::const_iterator& next) const {
    if (value.is_scalar() && leader_term_in(value.text)) {
      std::vector<Value> names;
      for (const AgentId id : *next++)
        names.push_back(Value::scalar(draft_.scenario.roster.name(id), value.quoted, value.at));
      value = names.size() == 1 ? names.front() : Value::list(names, value.at);
      return;
    }

    for (Value& item : std::exchange(value.items, {})) {
      const bool was_scalar = item.is_scalar();
      name_agents(item, false, next);
      if (was_scalar && item.is_list() && !sides)
        value.items.insert(value.items.end(), item.items.begin(), item.items.end());
      else
        value.items.push_back(std::move(item));
    }
    for (Value::Entry& entry : value.entries) name_agents(entry.value, entry.key == "between", next);
  }

  Value entry_for(const TermAgents& chosen, const NumberRanges& views, std::optional<std::uint64_t> slot) const {
    Value plain = entry_;
    auto next = chosen.begin();
    name_agents(plain, false, next);

    Value& when = *plain.find("when");
    const Location at = when.at;
    when.set("view", ParamType<NumberRanges>::write(views));
    if (slot) when.set("slot", Value::scalar(std::to_string(*slot)));
    each_scalar(when, [at](Value& scalar) {
      if (scalar.at.line == 0) scalar.at = at;
    });
    return plain;
  }

  const Value& entry_;
  Draft& draft_;
  std::map<std::string_view, std::unique_ptr<const LeaderOrder>> orders_;  ///< the order of each named group
  bool elected_ = false;  ///< a named group elects its leaders, so it has no order
};

/// A fault at a given time applies to one agent, also where a round has several leaders.
void note_further_leaders(const std::string& name, Draft& draft) {
  const auto group = std::ranges::find(draft.scenario.groups, name, &GroupSection::name);
  const Group* agents = draft.scenario.roster.find(name);
  if (!draft.diagnostics.empty() || group == draft.scenario.groups.end() || !agents || agents->agents.count == 0)
    return;

  const auto order = leader_order(group->protocol.name, group->protocol.options, *agents);
  std::size_t most = 0;  // with stake, one agent can lead a whole round
  for (std::uint64_t view = 1; order && view <= kViewsSampled; view++)
    most = std::max(most, order->leaders(view, 1).size());
  if (most > 1)
    draft.diagnostics.note(
        "one_of_several_leaders",
        fmt::format("`{}[leader]` at a given time is the first of the round's {} leaders; with `when: "
                    "{{ view: … }}` it selects all of them",
                    name, most),
        {{"group", name}, {"leaders", most}});
}

/// Returns the groups of a link fault that begins at a time, has no `when`, and whose leader terms all mean the present
/// leader. It is empty for any other entry.
std::vector<std::string> groups_of_timed_link_leaders(const Value& entry) {
  if (!entry.find("link") || !entry.find("from") || entry.find("when")) return {};

  std::vector<std::string> groups;
  bool are_present = true;
  each_scalar(entry, [&](const Value& scalar) {
    if (const std::optional<Value> group = group_of_present_leader(scalar)) {
      groups.push_back(group->text);
    } else if (is_leader_term(scalar)) {
      are_present = false;
    }
  });
  return are_present ? groups : std::vector<std::string>();
}

}  // namespace

bool is_leader_term(const Value& term) {
  return leader_term_in(term.text).has_value();
}

std::optional<Value> group_of_present_leader(const Value& term) {
  const std::optional<LeaderTerm> leader = leader_term_in(term.text);
  if (!leader || leader->views_later > 0 || leader->group.find('[') != std::string_view::npos) return std::nullopt;
  return Value::scalar(std::string(leader->group), false, term.at);
}

std::optional<Value> group_of_timed_leader(const Value& entry) {
  if (!entry.is_map() || !entry.find("behaviour") || entry.find("when")) return std::nullopt;
  const Value* agents = entry.find("agents");
  if (!agents || !agents->is_scalar() || (!entry.find("at") && !entry.find("from"))) return std::nullopt;
  return group_of_present_leader(*agents);
}

void report_leader_before_run(Location at, Diagnostics& diagnostics) {
  diagnostics.error(at, "no agent is known to lead before the run begins",
                    "give a later time, or name the agent by its number");
}

std::vector<Value> spread_over_leaders(const Value& entry, std::size_t position, Draft& draft) {
  // Without either key, the entry is no fault yet, and its reader reports that.
  if (!entry.is_map() || (!entry.find("behaviour") && !entry.find("link"))) return {entry};
  // Which selections are valid depends on the rule, so an unknown one is reported first.
  if (const Value* rule = entry.find("link"); rule && !LinkCatalog::has(rule->text)) return {entry};

  std::vector<std::string> timed = groups_of_timed_link_leaders(entry);
  if (const std::optional<Value> group = group_of_timed_leader(entry)) timed.push_back(group->text);
  if (timed.empty()) return LeaderExpansion(entry, draft).entries(position);

  for (const std::string& group : timed) note_further_leaders(group, draft);
  return {entry};
}

}  // namespace conclave
