// Explains two different decisions for one slot, by two replicas or by one that lost its state. Each decision rests on
// a proposal and a quorum. The members of both quorums have voted twice, because they are Byzantine or lost their
// state.

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>

#include "core/component.hpp"
#include "core/faults/fault_events.hpp"
#include "core/groups/group_stake.hpp"
#include "simulator/trace/format/line_fields.hpp"
#include "tools/report/explanations/explanation.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

namespace {

using Agents = std::set<std::uint32_t>;

/// One of the two decisions, with its proposal and its quorum.
struct Side {
  std::size_t decided = 0;
  std::string_view digest;
  std::string_view slot;
  std::string_view view;
  std::optional<std::size_t> proposed;
  std::optional<std::size_t> certified;
  Agents voters;
};

/// A clause with the voters' stake; empty if their group has no fixed stake. Requires at least one voter.
std::string stake_of_voters(const Agents& voters, const Roster& roster) {
  if (*voters.begin() >= roster.size()) return {};
  const Group& group = roster.group_of(agent(*voters.begin()));
  if (!group.stake || group.plan) return {};
  const std::uint64_t weight = weight_where(group, [&](AgentId id) { return voters.contains(index(id)); });
  return ", with a stake of " + stake_text(weight, group.stake->total());
}

/// The agents of a `certified` record: bit r of its words is the agent of rank r in the group.
Agents quorum_of(std::string_view record) {
  Agents agents;
  const std::string_view first = LineFields::find(record, "group_first");
  std::uint32_t member = 0;
  for (const char c : first) member = member * 10 + static_cast<std::uint32_t>(c - '0');

  std::string_view words = LineFields::find(record, "voters");
  if (!words.empty()) words.remove_prefix(1);
  while (!words.empty() && words.front() != ']') {
    std::uint64_t word = 0;
    while (!words.empty() && words.front() >= '0' && words.front() <= '9') {
      word = word * 10 + static_cast<std::uint64_t>(words.front() - '0');
      words.remove_prefix(1);
    }
    for (std::uint32_t bit = 0; bit < 64; bit++)
      if (word >> bit & 1) agents.insert(member + bit);
    member += 64;
    if (!words.empty() && words.front() == ',') words.remove_prefix(1);
  }
  return agents;
}

Side side_of(const CausalTrace& trace, std::size_t decided) {
  const std::string_view record = trace.text(trace.rows()[decided]);
  Side side{.decided = decided};
  side.digest = LineFields::find_text(record, "digest");
  side.slot = LineFields::find(record, "sequence");
  side.view = LineFields::find(record, "view");

  const std::vector<char> past = causal_past(trace, decided);
  for (std::size_t i = 0; i < decided; i++) {
    const CausalTraceRow& row = trace.rows()[i];
    if (!past[i] || row.kind != EventKind::emitted) continue;
    const std::string& name = trace.subject(row);
    if (name != "proposed" && name != "certified" && name != "voted") continue;
    const std::string_view said = trace.text(row);
    if (LineFields::find_text(said, "digest") != side.digest || LineFields::find(said, "sequence") != side.slot)
      continue;
    if (name == "proposed" && !side.proposed) side.proposed = i;
    if (name == "voted" && !side.certified) side.voters.insert(row.agent);
    // Prefer the quorum that the deciding replica saw itself.
    if (name == "certified" && (!side.certified || row.agent == trace.rows()[decided].agent ||
                                trace.rows()[*side.certified].agent != trace.rows()[decided].agent)) {
      side.certified = i;
      side.voters = quorum_of(said);
    }
  }
  return side;
}

/// The name of the last Byzantine behaviour that acted at the agent up to the row `until`; empty if there is none.
std::string lie_of(const CausalTrace& trace, std::uint32_t agent, std::size_t until) {
  for (std::size_t i = until + 1; i-- > 0;) {
    const CausalTraceRow& row = trace.rows()[i];
    if (row.agent != agent || row.kind != EventKind::emitted || trace.subject(row) != "fault_injected") continue;
    const std::string_view behaviour = LineFields::find_text(trace.text(row), "behaviour");
    if (standing_under(behaviour) != Standing::cooperative) return std::string(behaviour);
  }
  return {};
}

/// The row at which the replica that counted the votes last changed its configuration.
std::optional<std::size_t> last_configured(const CausalTrace& trace, std::size_t counted) {
  for (std::size_t i = counted; i-- > 0;) {
    const CausalTraceRow& row = trace.rows()[i];
    if (row.agent == trace.rows()[counted].agent && row.kind == EventKind::emitted &&
        trace.subject(row) == "stage_configured")
      return i;
  }
  return std::nullopt;
}

/// Adds arrows for the proposal's messages to the voters, and for the votes that the counting replica had processed.
void add_arrows(const CausalTrace& trace, const Side& side, std::uint32_t number,
                std::vector<ExplanationArrow>& arrows) {
  const CausalRows& rows = trace.rows();
  const std::size_t counted = side.certified.value_or(side.decided);
  std::map<std::uint32_t, std::size_t> proposals, votes;  // one row of delivery for each voter
  std::set<std::size_t> proposing;                        // the rows that sent the proposal
  if (side.proposed) {
    const CausalTraceRow& proposed = rows[*side.proposed];
    for (std::size_t i = *side.proposed + 1; i < rows.size() && rows[i].time_ns == proposed.time_ns; i++) {
      if (rows[i].agent != proposed.agent) continue;
      if (rows[i].kind == EventKind::emitted && trace.subject(rows[i]) == "proposed") break;
      if (rows[i].kind == EventKind::sent) proposing.insert(i);
    }
  }

  for (std::size_t i = 0; i < counted; i++) {
    if (rows[i].kind != EventKind::delivered) continue;
    if (proposing.contains(rows[i].cause) && side.voters.contains(rows[i].agent)) proposals.emplace(rows[i].agent, i);
    const bool vote = rows[i].agent == rows[counted].agent && side.voters.contains(rows[i].peer);
    if (vote && (!side.proposed || rows[i].cause > *side.proposed)) votes[rows[i].peer] = i;
  }

  for (const auto& [agent, row] : proposals) arrows.push_back({row, number});
  for (const auto& [agent, row] : votes)
    if (!proposing.contains(rows[row].cause)) arrows.push_back({row, number});
  const CausalTraceRow& told = rows[rows[side.decided].cause];
  if (rows[counted].agent != rows[side.decided].agent && told.kind == EventKind::delivered)
    arrows.push_back({rows[side.decided].cause, number});
}

/// Describes the value behind a digest: `request 1 of client[0], 5e1aab3d28a6f7d7`.
std::string meaning_of(const CausalTrace& trace, std::string_view digest) {
  std::string requests;
  for (const CausalTraceRow& row : trace.rows()) {
    if (row.kind != EventKind::emitted || trace.subject(row) != "executed") continue;
    if (LineFields::find_text(trace.text(row), "digest") != digest) continue;
    const nlohmann::json executed = nlohmann::json::parse(trace.text(row));
    requests = fmt::format("request {} of {}", executed.at("request").dump(),
                           trace.roster().name(agent(executed.at("client"))));
    break;
  }
  return requests.empty() ? std::string(digest) : fmt::format("{}, {}", requests, digest);
}

/// The step that explains why these agents voted for both values: a restart that lost the vote, or a Byzantine
/// behaviour.
ExplanationStep step_of_both(const CausalTrace& trace, const Agents& both, const std::array<Side, 2>& sides) {
  const std::size_t later = std::max(sides[0].certified.value_or(0), sides[1].certified.value_or(0));
  const std::size_t earlier = std::min(sides[0].certified.value_or(0), sides[1].certified.value_or(0));
  const std::string who = agents_text(both, trace.roster());

  for (std::size_t i = earlier; i < later; i++) {
    const CausalTraceRow& row = trace.rows()[i];
    if (!both.contains(row.agent) || row.kind != EventKind::emitted || trace.subject(row) != "fault_injected") continue;
    const FaultEffect effect = effect_of(LineFields::find_text(trace.text(row), "what"));
    if (effect != FaultEffect::restarted_from_disk && effect != FaultEffect::restarted_without_state) continue;
    return {i,
            fmt::format("{}: restarted {}without the record of its vote", who,
                        effect == FaultEffect::restarted_from_disk ? "from a disk " : ""),
            std::string(LineFields::find_text(trace.text(row), "behaviour"))};
  }

  const std::string lie = lie_of(trace, *both.begin(), later);
  return {later, fmt::format("{} {} voted for both", who, both.size() > 1 ? "have" : "has"), lie};
}

}  // namespace

Explanation tell_of_decisions(const CausalTrace& trace, std::size_t first, std::size_t second) {
  const CausalRows& rows = trace.rows();
  const std::array<Side, 2> sides{side_of(trace, std::min(first, second)), side_of(trace, std::max(first, second))};
  ShortNames names;
  Explanation story{.sides = {"value A", "value B"}};
  for (std::size_t i = 0; i < 2; i++) {
    const std::string& name = story.sides[i];
    names.emplace(sides[i].digest, name);
    story.values.emplace_back(name, meaning_of(trace, sides[i].digest));
  }

  for (std::uint32_t i = 0; i < 2; i++) {
    const Side& side = sides[i];
    if (const auto row = last_configured(trace, side.certified.value_or(side.decided)))
      story.steps.push_back({*row, in_words(trace, rows[*row], names), {}});
    if (side.proposed) {
      const CausalTraceRow& row = rows[*side.proposed];
      story.steps.push_back({*side.proposed, in_words(trace, row, names), lie_of(trace, row.agent, *side.proposed)});
    }
    if (!side.voters.empty()) {
      const std::size_t row = side.certified.value_or(side.decided);
      story.steps.push_back({row,
                             fmt::format("{} vote for {}: a quorum{}", agents_text(side.voters, trace.roster()),
                                         story.values[i].first, stake_of_voters(side.voters, trace.roster())),
                             {}});
    }
    story.steps.push_back({side.decided, in_words(trace, rows[side.decided], names), {}});
    add_arrows(trace, side, i, story.arrows);
  }

  Agents both;
  std::set_intersection(sides[0].voters.begin(), sides[0].voters.end(), sides[1].voters.begin(), sides[1].voters.end(),
                        std::inserter(both, both.end()));
  if (!both.empty()) story.steps.push_back(step_of_both(trace, both, sides));

  const std::string one = trace.roster().name(agent(rows[sides[0].decided].agent));
  const std::string other = trace.roster().name(agent(rows[sides[1].decided].agent));
  const std::string_view view = view_word(trace.protocol_of(agent(rows[sides[0].decided].agent)));
  story.sentence = fmt::format(
      "{} decided {} for slot {}: A ({} {}) and B ({} {}).", one == other ? one : one + " and " + other,
      one == other ? "two values" : "different values", sides[0].slot, view, sides[0].view, view, sides[1].view);
  return story;
}

}  // namespace conclave
