// Entries of `faults` with the key `link`: which messages, and what happens to them.

#include "simulator/scenario/faults/link_faults.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/hosting/host_sockets.hpp"
#include "core/link_rule.hpp"
#include "simulator/scenario/faults/fault_count.hpp"
#include "simulator/scenario/faults/leaders.hpp"
#include "simulator/scenario/faults/link_leaders.hpp"
#include "simulator/scenario/faults/switched_off.hpp"
#include "simulator/scenario/groups/selection.hpp"
#include "simulator/scenario/schema/component_hint.hpp"

namespace conclave {

namespace {

/// Names of agents are judged here; those of hosts by the engine, which knows the platform.
LinkSide read_end(const Value& written, Draft& draft) {
  constexpr std::string_view kHost = "host:";
  LinkSide side;
  Value agents = Value::list();
  agents.at = written.at;
  const auto sort_out = [&](const Value& term) {
    if (const std::optional<Value> group = group_of_present_leader(term)) {
      for (const AgentRange members : select_agents(*group, draft.scenario.roster, draft.diagnostics))
        if (members.count > 0) side.leaders_of.push_back(members);
      return;
    }
    if (!term.text.starts_with(kHost)) return void(agents.items.push_back(term));
    if (term.text.size() == kHost.size()) draft.diagnostics.error(term.at, "the name of the host is empty");
    side.hosts.push_back(term.text.substr(kHost.size()));
  };
  if (written.is_scalar()) sort_out(written);
  for (const Value& item : written.items) sort_out(item);
  if (!agents.items.empty() || (written.is_list() && written.items.empty()))
    side.agents = select_agents(agents, draft.scenario.roster, draft.diagnostics);
  return side;
}

std::vector<LinkDirection> read_between(const LinkFaultSection& section, const Value& entry, Draft& draft) {
  const Location at = place_of(entry, "between");
  std::vector<LinkSide> sides;
  for (const LinkEnd& end : *section.between) sides.push_back(read_end(end.written, draft));
  if (sides.size() < 2 || sides.size() > kLinkDirectionsMax) {
    draft.diagnostics.error(at, fmt::format("`between` names {} sides", sides.size()),
                            fmt::format("expected 2 to {}, such as `[replica[0..1], replica[2..3]]`; "
                                        "`[replica, replica]` is all links among replicas",
                                        kLinkDirectionsMax));
    return {};
  }
  std::vector<LinkDirection> directions;
  for (std::size_t i = 0; i < sides.size(); i++) {
    LinkDirection direction{sides[i], sides};
    direction.receivers.erase(direction.receivers.begin() + static_cast<std::ptrdiff_t>(i));
    directions.push_back(std::move(direction));
  }
  return directions;
}

std::vector<LinkDirection> read_directions(const LinkFaultSection& section, const Value& entry, Draft& draft) {
  const bool one_way = section.senders || section.receivers;
  const int ways = section.agents.has_value() + section.between.has_value() + one_way;
  if (ways > 1) {
    draft.diagnostics.error(entry.at, "this fault selects its links in more than one way",
                            "expected `agents`, or `between`, or `senders` and `receivers`");
    return {};
  }
  if (section.between) return read_between(section, entry, draft);
  if (section.agents) {
    const LinkSide side = read_end(section.agents->written, draft);
    return {{side, {LinkSide{}}}, {LinkSide{}, {side}}};
  }
  if (!one_way) return {};
  LinkDirection direction{{}, {LinkSide{}}};
  if (section.senders) direction.senders = read_end(section.senders->written, draft);
  if (section.receivers) direction.receivers = {read_end(section.receivers->written, draft)};
  return {std::move(direction)};
}

std::vector<const RecordType*> read_kinds(const LinkFaultSection& section, const Value& entry, Draft& draft) {
  std::vector<const RecordType*> kinds;
  const Value* written = entry.find("kinds");
  for (std::size_t i = 0; i < section.kinds.size(); i++) {
    const RecordType* kind = find_record_type(section.kinds[i]);
    if (!kind)
      draft.diagnostics.error(written->items[i].at, fmt::format("unknown kind of message `{}`", section.kinds[i]),
                              suggestion(section.kinds[i], record_type_names()));
    kinds.push_back(kind);
  }
  return kinds;
}

/// A rule that loses messages ends when the network heals.
void read_window(const LinkFaultSection& section, const Value& entry, bool loses, Draft& draft, LinkFault& fault) {
  const Duration stop = draft.section.stop_at, heal = draft.section.heal_at;
  const bool heals = loses && heal > Duration::zero();
  const auto report = [&](std::string_view key, const std::string& what) {
    draft.diagnostics.error(place_of(entry, key), what);
  };
  if (section.until && *section.until <= section.from) {
    report("until", fmt::format("over at {}, before it begins at {}", text(*section.until), text(section.from)));
  } else if (heals && section.until && *section.until > heal) {
    report("until", fmt::format("loses messages until {}, but the network delivers from {} on (`heal_at`)",
                                text(*section.until), text(heal)));
  } else if (stop > Duration::zero() && section.from >= stop) {
    report("from", fmt::format("begins at {}, when the run is over at {}", text(section.from), text(stop)));
  } else if (heals && section.from >= heal) {
    report("from", fmt::format("begins at {}, when the network delivers from {} on (`heal_at`)", text(section.from),
                               text(heal)));
  }
  fault.from = Time(section.from);
  fault.until = section.until ? Time(*section.until) : heals ? Time(heal) : kNever;
}

/// A cut of bandwidth is of whole access links.
void check_bandwidth(const LinkFaultSection& section, const Value& entry, Draft& draft) {
  const auto refuse = [&](std::string_view key, bool given) {
    if (!given) return;
    draft.diagnostics.error(place_of(entry, key),
                            fmt::format("`{}` has no effect on the bandwidth of access links", key),
                            "select the access links with `agents`");
  };
  refuse("between", section.between.has_value());
  refuse("senders", section.senders.has_value());
  refuse("receivers", section.receivers.has_value());
  refuse("kinds", !section.kinds.empty());
  refuse("when", section.when.has_value());
  refuse("probability", section.probability != Probability::of(1));
}

/// A reset happens at one instant, to whole connections.
void check_reset(const LinkFaultSection& section, const Value& entry, Draft& draft) {
  const auto refuse = [&](std::string_view key, bool given) {
    if (!given) return;
    draft.diagnostics.error(place_of(entry, key), fmt::format("`{}` has no effect on a reset of connections", key),
                            "expected a time, such as `at: 5s`, and optionally the links");
  };
  refuse("until", section.until.has_value());
  refuse("kinds", !section.kinds.empty());
  refuse("when", section.when.has_value());
  refuse("probability", section.probability != Probability::of(1));
}

/// TCP retransmits a lost message, and the rule selects it again.
void note_endless_stall(const LinkFault& fault, std::string_view name, Draft& draft) {
  const bool by_content = !fault.kinds.empty() || fault.when;
  if (!draft.section.network.tcp() || !by_content || fault.until != kNever) return;
  const bool counts = fault.when && (fault.when->nth || fault.when->nth_on_link);
  if (fault.probability != Probability::of(1) || counts) return;
  if (std::ranges::any_of(fault.kinds, &RecordType::datagram)) return;
  draft.diagnostics.note(
      "endless_tcp_stall",
      fmt::format("the `{}`{} also drops each retransmission by TCP, so all later messages of those connections wait "
                  "until `network.user_timeout`: give it an `until`, or use `behaviour: omit`",
                  name, fault.line > 0 ? fmt::format(" in line {}", fault.line) : ""),
      {{"link", name}, {"line", fault.line}});
}

/// The start and the end of a fault that never acts must lengthen neither the run nor its liveness bounds.
void remove_planned_times(LinkFault& fault) {
  fault.from = kStartOfRun;
  if (fault.until != kNever) fault.until = kStartOfRun;
}

}  // namespace

std::optional<Value> read_link_fault(const Value& entry, Draft& draft) {
  Value keys, options;
  split(entry, keys_without_count(LinkFaultSection::params()), keys, options);
  LinkFaultSection section;
  const std::size_t errors_before = draft.diagnostics.count();
  LinkFaultSection::params().read(keys, &section, draft.diagnostics);
  const Value* named = keys.find("link");
  if (!named->is_scalar()) return std::nullopt;
  if (!LinkCatalog::has(section.link) && section.link == "range") {
    draft.diagnostics.error(named->at, "the range is a part of the network, not a fault",
                            "write `network: { range: { within: … } }`");
    return std::nullopt;
  }
  if (!LinkCatalog::has(section.link)) {
    draft.diagnostics.error(named->at, fmt::format("unknown link rule `{}`", section.link),
                            unknown_link_hint(section.link));
    return std::nullopt;
  }
  reject_unknown_keys<LinkCatalog>(*find_component(LinkKind::kName, section.link), LinkFaultSection::params().names(),
                                   options, draft.diagnostics);
  LinkFault fault;
  const auto check = [&draft](const auto& judge) {
    judge(LinkContext{draft.scenario.roster, Stream(0, "check")}, draft.diagnostics);
  };
  fault.rule = configure<LinkCatalog>(draft, section.link, &options, entry.at, check);
  fault.line = entry.at.line < OtherFiles::kLinesMax ? entry.at.line : 0;
  fault.probability = section.probability;
  fault.directions = read_directions(section, entry, draft);
  fault.kinds = read_kinds(section, entry, draft);
  fault.when = section.when;
  if (draft.diagnostics.count() > errors_before) return std::nullopt;
  const auto rule = fault.rule.make({draft.scenario.roster, Stream(0, "check")});
  if (rule->bandwidth()) check_bandwidth(section, entry, draft);
  if (dynamic_cast<const StreamResetRule*>(rule.get())) check_reset(section, entry, draft);
  read_window(section, entry, rule->loses(), draft, fault);
  if (fault.from == kStartOfRun && !groups_with_unnamed_leader(fault).empty())
    report_leader_before_run(place_of(entry, "from"), draft.diagnostics);
  if (draft.diagnostics.count() > errors_before) return std::nullopt;
  // The entry keeps its position, on which the random numbers of later link faults depend.
  if (is_switched_off(fault.rule)) fault.probability = Probability();
  if (fault.probability == Probability()) remove_planned_times(fault);
  if (rule->interrupts()) note_endless_stall(fault, section.link, draft);

  Value resolved = LinkFaultSection::params().write(&section);
  for (const Value::Entry& option : fault.rule.options.entries) resolved.set(option.key, option.value);
  draft.scenario.link_faults.push_back(std::move(fault));
  return resolved;
}

}  // namespace conclave
