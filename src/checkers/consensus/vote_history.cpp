#include "checkers/consensus/vote_history.hpp"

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
  const Statement wanted{view, ShortDigest(digest), first.size() + later.size()};
  Statement& usual = *first.insert(slot, wanted).first;
  if (usual.view == view && usual.value == wanted.value) return usual;
  for (auto [other, end] = later.equal_range({slot, view}); other != end; ++other)
    if (other->second.value == wanted.value) return other->second;
  return later.emplace(std::pair(slot, view), wanted)->second;
}

void VoteHistory::observe(const Event& event) {
  if (!scope_.covers(event.agent)) return;
  if (const auto* voted = event.record->as<Voted>()) {
    on_voted(event.agent, *voted);
  } else if (const auto* certified = event.record->as<Certified>()) {
    on_certified(event, *certified);
  } else if (const auto* proposed = event.record->as<Proposed>()) {
    const AgentRange group = roster_.group_of(event.agent).agents;
    Phase& proposals = groups_[group.first].proposals;
    cast(proposals, group, proposals.statement(proposed->sequence, proposed->view, proposed->digest), event.agent);
  } else if (event.record->as<FaultInjected>() && FaultTimeline::loses_state(event)) {
    for (auto& [name, phase] : groups_[roster_.group_of(event.agent).agents.first].phases)
      phase.remembered[event.agent] = {};
  }
}

bool VoteHistory::cast(Phase& phase, AgentRange group, const Statement& statement, AgentId replica) {
  const std::uint32_t rank = group.rank(replica);
  VoterWord& word = *phase.voters.insert(word_key(group, statement, rank), {}).first;
  const bool is_new = (word.cast & voter_bit(rank)) == 0;
  word.cast |= voter_bit(rank);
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
  const AgentRange group = roster_.group_of(replica).agents;
  Phase& phase = groups_[group.first].phases[voted.phase];
  const Statement& statement = phase.statement(voted.sequence, voted.view, voted.digest);
  latest_vote_ = cast(phase, group, statement, replica) ? Novelty::first : Novelty::repeated;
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
  const AgentRange group = roster_.group_of(certified.group_first).agents;
  Phase& phase = groups_[group.first].phases[certified.phase];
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
  const auto votes = groups_.find(group.first);
  if (votes == groups_.end()) return found;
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
  add_phase(votes->second.proposals);
  for (const auto& [name, phase] : votes->second.phases) add_phase(phase);
  return found;
}

std::optional<VoteHistory::UnseenVote> VoteHistory::first_unseen_vote(
    const std::function<bool(const UnseenVote&)>& counts) const {
  const auto order = [](const UnseenVote& vote) { return std::tuple(vote.view, vote.slot, vote.value.text()); };
  std::optional<UnseenVote> found;
  for (const auto& [first_replica, votes] : groups_) {
    const AgentRange group = roster_.group_of(first_replica).agents;
    for (const auto& named : votes.phases) {
      const Phase& phase = named.second;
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
