#include "simulator/scenario/groups/stake_selection.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/hash.hpp"
#include "core/member_plan.hpp"
#include "core/stake.hpp"
#include "core/text/join_text.hpp"
#include "simulator/scenario/draft.hpp"
#include "simulator/scenario/faults/leaders.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/groups/stake_share.hpp"

namespace conclave {

namespace {

constexpr std::array<std::string_view, 5> kSelectingKeys{"agents", "between", "senders", "receivers", "of"};
/// Options of behaviours that take a list of single agents, but no ranges.
constexpr std::array<std::string_view, 2> kListingKeys{"to", "victims"};
constexpr std::string_view kRest = "[rest]";

bool is_share_term(const Value& value) {
  const std::size_t bracket = value.text.find('[');
  return bracket != std::string::npos && !value.text.starts_with("host:") &&
         (value.text.find("stake", bracket) != std::string::npos ||
          value.text.find('%', bracket) != std::string::npos || value.text.find('/', bracket) != std::string::npos);
}

bool is_rest_term(const Value& value) {
  return value.text.ends_with(kRest) && !value.text.starts_with("host:");
}

struct ShareTerm {
  enum class Order : std::uint8_t { largest, smallest, random };
  Order order = Order::largest;
  bool below = false;
  bool inclusive = false;
  StakeShare share;

  bool holds(std::uint64_t weight, std::uint64_t total) const {
    const std::strong_ordering compared = share.compare(weight, total);
    return std::is_eq(compared) ? inclusive : std::is_lt(compared) == below;
  }
};

/// Parses a term from its opening bracket on.
std::optional<ShareTerm> parse_share_term(std::string spaced) {
  std::erase(spaced, ' ');
  std::string_view text = spaced;
  const auto take = [&text](std::string_view prefix) {
    const bool found = text.starts_with(prefix);
    if (found) text.remove_prefix(prefix.size());
    return found;
  };

  ShareTerm term;
  if (!take("[") || !text.ends_with(']')) return std::nullopt;
  text.remove_suffix(1);
  if (!take("largest"))
    term.order = take("smallest") ? ShareTerm::Order::smallest
                 : take("random") ? ShareTerm::Order::random
                                  : ShareTerm::Order::largest;

  term.below = take("stake<");
  if (!term.below && !take("stake>")) return std::nullopt;
  term.inclusive = take("=");
  const std::optional<StakeShare> share = StakeShare::of(text);
  if (!share) return std::nullopt;
  term.share = *share;
  return term;
}

Stake initial_stake(const Group& group) {
  return group.plan ? group.plan->stake(0) : Stake(group);
}

/// Returns for each rank whether the member is selected.
std::vector<bool> members_with_share(const ShareTerm& term, const Group& group, std::uint64_t seed) {
  const Stake stake = initial_stake(group);
  const Stream draws(seed, "stake selection");
  std::vector<std::pair<std::uint64_t, std::uint32_t>> order;  // a key and a rank
  for (std::uint32_t rank = 0; rank < stake.members(); rank++) {
    const std::uint64_t weight = stake.weight(rank);
    if (weight == 0) continue;
    order.emplace_back(term.order == ShareTerm::Order::random     ? draws.at(hash64(group.name, rank))
                       : term.order == ShareTerm::Order::smallest ? weight
                                                                  : stake.total() - weight,
                       rank);
  }
  std::ranges::sort(order);

  std::vector<bool> selected(stake.members());
  std::uint64_t sum = 0;
  for (const auto& [key, rank] : order) {
    selected[rank] = term.below ? term.holds(sum + stake.weight(rank), stake.total()) : !term.holds(sum, stake.total());
    if (selected[rank]) sum += stake.weight(rank);
  }
  return selected;
}

/// Returns the names of the selected members. With `ranges`, neighbours are joined: `replica[0..2]`, `replica[5]`.
std::vector<std::string> member_names(const Group& group, const std::vector<bool>& selected, bool ranges) {
  std::vector<std::string> names;
  for (std::size_t first = 0; first < selected.size(); first++) {
    if (!selected[first]) continue;
    std::size_t last = first;
    while (ranges && last + 1 < selected.size() && selected[last + 1]) last++;
    names.push_back(first == last ? fmt::format("{}[{}]", group.name, first)
                                  : fmt::format("{}[{}..{}]", group.name, first, last));
    first = last;
  }
  return names;
}

class StakeSelector {
 public:
  /// With `beside_leaders`, the entry is one of many for the same fault, so its selections get no notes.
  StakeSelector(Value entry, Draft& draft, bool beside_leaders)
      : entry_(std::move(entry)), draft_(draft), beside_leaders_(beside_leaders) {}

  std::optional<Value> replaced() {
    const std::size_t errors_before = draft_.diagnostics.count();
    replace_terms(is_share_term, &StakeSelector::by_share);
    each_side([&](Value& side, bool) { note_named(side); });

    // Each view has another rest. A link fault at a given time takes the whole group, because the leader has no link to
    // itself.
    const bool by_view = !leader_.empty() && entry_.find("when");
    beside_leaders_ = beside_leaders_ || !leader_.empty();
    if (!leader_.empty() && !entry_.find("link")) unknown_ = leader_;
    if (!by_view) replace_terms(is_rest_term, &StakeSelector::rest);

    if (empty_side_ || draft_.diagnostics.count() > errors_before) return std::nullopt;
    return std::move(entry_);
  }

 private:
  using Select = std::vector<bool> (StakeSelector::*)(const Value& term, const Group& group);

  /// Calls visit(side, takes_ranges). A side is one name or a list of names.
  template <class Visit>
  void each_side(const Visit& visit) {
    for (Value::Entry& key : entry_.entries) {
      if (key.key == "between") {
        for (Value& side : key.value.items) visit(side, true);
      } else if (std::ranges::count(kSelectingKeys, key.key) > 0) {
        visit(key.value, true);
      } else if (std::ranges::count(kListingKeys, key.key) > 0) {
        visit(key.value, false);
      }
    }
  }

  void replace_terms(bool (*is_term)(const Value&), Select select) {
    each_side([&](Value& side, bool ranges) {
      const std::vector<Value> terms = side.is_list() ? side.items : std::vector<Value>{side};
      if (std::ranges::none_of(terms, is_term)) return;

      side = Value::list({}, side.at);
      for (const Value& term : terms) {
        if (!is_term(term)) {
          side.items.push_back(term);
          continue;
        }
        for (std::string& name : names_of(term, select, ranges))
          side.items.push_back(Value::scalar(std::move(name), true, term.at));
      }
      empty_side_ = empty_side_ || side.items.empty();
    });
  }

  std::vector<std::string> names_of(const Value& term, Select select, bool ranges) {
    const Roster& roster = draft_.scenario.roster;
    const std::string name = term.text.substr(0, term.text.find('['));
    const Group* group = roster.find(name);
    if (!group) select_agents(Value::scalar(name, true, term.at), roster, draft_.diagnostics);  // reports it
    if (!group || group->agents.count == 0) return {};

    const std::vector<bool> selected = (this->*select)(term, *group);
    if (selected.empty()) return {};
    report(term, *group, selected, member_names(*group, selected, true));
    return member_names(*group, selected, ranges);
  }

  /// Returns for each rank whether the term selects it, or an empty list after an error.
  std::vector<bool> by_share(const Value& term, const Group& group) {
    const std::optional<ShareTerm> parsed = parse_share_term(term.text.substr(group.name.size()));
    if (!parsed) {
      draft_.diagnostics.error(term.at, fmt::format("`{}` is not a share of the stake", term.text),
                               fmt::format("expected such as `{0}[stake < 1/3]`, `{0}[smallest stake >= 25%]` or "
                                           "`{0}[random stake <= 10%]`",
                                           group.name));
      return {};
    }
    if (!parsed->holds(parsed->below ? 0 : 1, 1)) {
      draft_.diagnostics.error(term.at, fmt::format("no members can have the share in `{}`", term.text),
                               "use `<=` or `>=`");
      return {};
    }

    asks_for_nobody_ = parsed->share.numerator == 0;
    return members_with_share(*parsed, group, draft_.section.seed);
  }

  void note_named(const Value& side) {
    for (const Value& term : side.items) note_named(term);
    if (!side.is_scalar() || is_rest_term(side) || side.text.starts_with("host:")) return;
    if (is_leader_term(side)) {
      leader_ = side.text;
      return;
    }

    Diagnostics reported_later;
    const std::vector<AgentRange> ranges = select_agents(side, draft_.scenario.roster, reported_later);
    if (ranges.empty()) unknown_ = side.text;
    named_.insert(named_.end(), ranges.begin(), ranges.end());
  }

  /// Returns for each rank whether the entry leaves it unnamed, or an empty list after an error.
  std::vector<bool> rest(const Value& term, const Group& group) {
    if (!unknown_.empty() || (named_.empty() && leader_.empty() && !empty_side_)) {
      draft_.diagnostics.error(
          term.at,
          unknown_.empty()
              ? fmt::format("`{}` needs other members in the same fault", term.text)
              : fmt::format("`{}` needs members that are known before the run, not `{}`", term.text, unknown_),
          fmt::format(R"(expected such as `between: ["{0}[0..1]", "{0}[rest]"]`)", group.name));
      return {};
    }

    std::vector<bool> selected(group.agents.count, true);
    for (const AgentRange range : named_)
      for (const AgentId id : range)
        if (group.agents.contains(id)) selected[group.agents.rank(id)] = false;
    return selected;
  }

  void report(const Value& term, const Group& group, const std::vector<bool>& selected,
              const std::vector<std::string>& names) {
    constexpr std::size_t kNamesListed = 4;
    if (names.empty()) {
      const std::string text = fmt::format("`{}` selects no member", term.text);
      if (asks_for_nobody_) {
        draft_.diagnostics.note("empty_selection", text + ", and a fault without agents is left out",
                                {{"selection", term.text}});
      } else {
        draft_.diagnostics.error(term.at, text, "write another share, or add `count: 0` to leave the fault out");
      }
      return;
    }
    if (beside_leaders_) return;

    const Stake stake = initial_stake(group);
    std::uint64_t weight = 0;
    for (std::uint32_t rank = 0; rank < stake.members(); rank++) weight += selected[rank] ? stake.weight(rank) : 0;
    const std::string members = names.size() <= kNamesListed
                                    ? join_text(names, ", ")
                                    : fmt::format("{} members", std::ranges::count(selected, true));
    draft_.diagnostics.note(
        "stake_selection",
        fmt::format("`{}` selects {}, with a stake of {}", term.text, members, stake_text(weight, stake.total())),
        {{"selection", term.text},
         {"members", std::ranges::count(selected, true)},
         {"stake", weight},
         {"total_stake", stake.total()}});
  }

  Value entry_;
  Draft& draft_;
  bool beside_leaders_;
  std::vector<AgentRange> named_;  ///< the agents that the entry names, apart from `rest`
  std::string leader_;             ///< a term such as `replica[leader]`, if the entry has one
  std::string unknown_;            ///< a term whose members are not known
  bool empty_side_ = false;
  bool asks_for_nobody_ = false;  ///< the latest share is 0, as at one end of a sweep
};

}  // namespace

bool selects_by_stake(const Value& value) {
  return is_share_term(value) || is_rest_term(value) || std::ranges::any_of(value.items, selects_by_stake) ||
         std::ranges::any_of(value.entries, [](const Value::Entry& entry) { return selects_by_stake(entry.value); });
}

std::optional<Value> with_stake_selections(const Value& entry, Draft& draft) {
  if (!entry.is_map() || !selects_by_stake(entry)) return entry;
  return StakeSelector(entry, draft, false).replaced();
}

std::optional<Value> with_rest_beside_leaders(const Value& entry, Draft& draft) {
  if (!entry.is_map() || !selects_by_stake(entry)) return entry;
  return StakeSelector(entry, draft, true).replaced();
}

}  // namespace conclave
