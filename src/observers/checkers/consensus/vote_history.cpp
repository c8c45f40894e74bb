#include "observers/checkers/consensus/vote_history.hpp"

#include <bit>
#include <tuple>

#include "observe/fault_timeline.hpp"

namespace conclave {

namespace {

std::uint64_t voter_bit(std::uint32_t rank) {
  return std::uint64_t{1} << (rank % 64);
}

template <class Visit>
void each_voter_rank(std::uint64_t word, std::uint32_t first_rank, const Visit& visit) {
  for (; word != 0; word &= word - 1) visit(first_rank + static_cast<std::uint32_t>(std::countr_zero(word)));
}

}  // namespace

VoteHistory::Statement& VoteHistory::Phase::statement(std::uint64_t slot, std::uint64_t view, const Digest& digest) {
  const ShortDigest value(digest);
  Statement* const usual = first.find(slot);
  if (usual && usual->view == view && usual->value == value) return *usual;

  const Statement wanted{view, value, first.size() + later.size()};
  if (!usual) return *first.insert(slot, wanted).first;
  for (auto [other, end] = later.equal_range({slot, view}); other != end; ++other)
    if (other->second.value == value) return other->second;
  return later.emplace(std::pair(slot, view), wanted)->second;
}

VoteHistory::Phase& VoteHistory::GroupVotes::phase(const std::string& name) {
  auto*& known = recent[name.size() % recent.size()];
  if (!known || known->first != name) known = &*phases.try_emplace(name).first;
  return known->second;
}

void VoteHistory::observe(const Event& event) {
  if (!scope_.covers(event.agent)) return;
  if (const auto* voted = event.record->as<Voted>()) {
    on_voted(event.agent, *voted);
  } else if (const auto* certified = event.record->as<Certified>()) {
    on_certified(event, *certified);
  } else if (const auto* proposed = event.record->as<Proposed>()) {
    auto& [group, votes] = groups_.of(event.agent);
    const Statement& statement = votes.proposals.statement(proposed->sequence, proposed->view, proposed->digest);
    cast(votes.proposals, group->agents, statement, event.agent);
  } else if (event.record->as<FaultInjected>() && FaultTimeline::loses_state(event)) {
    for (auto& [name, phase] : groups_.of(event.agent).value.phases) phase.remembered[event.agent] = {};
  }
}

bool VoteHistory::cast(Phase& phase, AgentRange group, const Statement& statement, AgentId replica) {
  const std::uint32_t rank = group.rank(replica);
  VoterWord& word = *phase.voters.insert(word_key(group, statement, rank), {}).first;
  const bool is_new = (word.cast & voter_bit(rank)) == 0;
  word.cast |= voter_bit(rank);

  if (phase.remembered.empty()) return is_new;
  const auto restarted = phase.remembered.find(replica);
  return restarted == phase.remembered.end() ? is_new : restarted->second.insert(statement.number);
}

bool VoteHistory::remembers(const Phase& phase, AgentRange group, const Statement& statement, AgentId replica) {
  if (const auto restarted = phase.remembered.find(replica); restarted != phase.remembered.end())
    return restarted->second.contains(statement.number);
  const std::uint32_t rank = group.rank(replica);
  return (phase.voters.get(word_key(group, statement, rank)).value_or(VoterWord()).cast & voter_bit(rank)) != 0;
}

void VoteHistory::on_voted(AgentId replica, const Voted& voted) {
  auto& votes = groups_.of(replica);
  const AgentRange group = votes.group->agents;
  Phase& phase = votes.value.phase(voted.phase);
  const Statement& statement = phase.statement(voted.sequence, voted.view, voted.digest);
  latest_vote_ = cast(phase, group, statement, replica) ? Novelty::first : Novelty::repeated;

  if (phase.later.empty()) return;
  const auto [begin, end] = phase.later.equal_range({voted.sequence, voted.view});
  if (begin == end) return;
  const auto compare = [&](const Statement& other) {
    if (other.view == voted.view && other.number != statement.number && remembers(phase, group, other, replica))
      latest_vote_ = Novelty::conflicting;
  };
  compare(*phase.first.find(voted.sequence));
  for (auto other = begin; other != end; ++other) compare(other->second);
}

void VoteHistory::on_certified(const Event& event, const Certified& certified) {
  if (index(certified.group_first) >= roster_.size()) return;
  auto& votes = groups_.of(certified.group_first);
  const AgentRange group = votes.group->agents;
  Phase& phase = votes.value.phase(certified.phase);
  Statement& statement = phase.statement(certified.sequence, certified.view, certified.digest);
  if (statement.certified_at.place().agent == kNobody) statement.certified_at = PackedPlace(event);

  std::uint32_t rank = 0;
  for (const std::uint64_t word : certified.voters) {
    const bool beyond = rank > group.count;
    if (word != 0)
      phase.voters.insert(word_key(group, statement, beyond ? group.count : rank), {}).first->named |=
          beyond ? voter_bit(group.count) : word;
    rank += 64;
  }
}

VoteSet VoteHistory::supporters(AgentRange group, std::uint64_t slot, const ShortDigest& value) const {
  VoteSet found;
  const auto votes = groups_.entries().find(group.first);
  if (votes == groups_.entries().end()) return found;

  const auto add_statement = [&](const Phase& phase, const Statement& statement) {
    if (statement.value != value) return;
    for (std::uint32_t first = 0; first < group.count; first += 64)
      each_voter_rank(phase.voters.get(word_key(group, statement, first)).value_or(VoterWord()).cast, first,
                      [&](std::uint32_t rank) { found.add(rank, group.count); });
  };
  const auto add_phase = [&](const Phase& phase) {
    if (const auto usual = phase.first.get(slot)) add_statement(phase, *usual);
    for (auto at = phase.later.lower_bound({slot, 0}); at != phase.later.end() && at->first.first == slot; ++at)
      add_statement(phase, at->second);
  };

  add_phase(votes->second.value.proposals);
  for (const auto& [name, phase] : votes->second.value.phases) add_phase(phase);
  return found;
}

std::optional<VoteHistory::UnseenVote> VoteHistory::first_unseen_vote(
    const std::function<bool(const UnseenVote&)>& counts) const {
  const auto order = [](const UnseenVote& vote) { return std::tuple(vote.view, vote.slot, vote.value.text()); };
  std::optional<UnseenVote> found;
  for (const auto& [first_replica, votes] : groups_.entries()) {
    const AgentRange group = votes.group->agents;
    for (const auto& named : votes.value.phases) {
      const Phase& phase = named.second;
      bool has_unseen = false;
      phase.voters.each([&](std::uint64_t, const VoterWord& word) { has_unseen |= (word.named & ~word.cast) != 0; });
      if (!has_unseen) continue;

      const auto examine = [&](std::uint64_t slot, const Statement& statement) {
        for (std::uint32_t first = 0; first <= group.count; first += 64) {
          const VoterWord word = phase.voters.get(word_key(group, statement, first)).value_or(VoterWord());
          each_voter_rank(word.named & ~word.cast, first, [&](std::uint32_t rank) {
            if (rank < group.count && !scope_.covers(group[rank])) return;
            const UnseenVote vote{
                group, named.first, statement.view, slot, statement.value, rank, statement.certified_at.place()};
            if (counts(vote) && (!found || order(vote) < order(*found))) found = vote;
          });
        }
      };

      phase.first.each(examine);
      for (const auto& [place, statement] : phase.later) examine(place.first, statement);
      if (found) return found;
    }
  }
  return found;
}

}  // namespace conclave
