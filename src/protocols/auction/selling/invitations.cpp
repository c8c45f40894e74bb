#include "protocols/auction/selling/invitations.hpp"

#include <algorithm>
#include <tuple>

#include "core/assert.hpp"
#include "core/distribution.hpp"
#include "words/auction/follow_up.hpp"

namespace conclave {

Invitations::Invitations(const std::vector<AgentRange>& bidders, std::uint32_t size, Stream draws)
    : size_(size), draws_(draws) {
  for (const AgentRange group : bidders)
    for (const AgentId bidder : group) bidders_.push_back(bidder);
  CONCLAVE_ASSERT(size > 0 && std::ranges::is_sorted(bidders_));
  contracts_.resize(bidders_.size());
}

void Invitations::note_award(AgentId bidder) {
  if (contracts_[position(bidder)]++ == 0) holders_++;
}

void Invitations::note_contract_end(AgentId bidder) {
  std::uint32_t& contracts = contracts_[position(bidder)];
  CONCLAVE_ASSERT(contracts > 0);
  if (--contracts == 0) holders_--;
}

std::vector<AgentId> Invitations::sample(const Session& session) const {
  if (size_ + session.excluded.size() >= bidders_.size()) return {};

  // Rejection sampling takes a time that is independent of the market's size, as long as many bidders are free.
  constexpr std::size_t kTrialsPerBidderMax = 16;
  const Pass& pass = pass_of(session.tasks.front().number);
  const std::size_t rejected_most = holders_ + pass.passed.size() + session.excluded.size() + size_;
  const bool are_many_free = rejected_most + bidders_.size() / kTrialsPerBidderMax <= bidders_.size();
  return are_many_free ? sample_free_bidders(session, pass) : sample_by_rank(session, pass);
}

/// Requires that enough bidders are free, not excluded and not passed.
std::vector<AgentId> Invitations::sample_free_bidders(const Session& session, const Pass& pass) const {
  const Stream draws = draws_.child(session.number);
  std::set<AgentId> invited;
  for (std::uint64_t trial = 0; invited.size() < size_; trial++) {
    const std::size_t at = draw_below(draws.at(trial), bidders_.size() - 1);
    const AgentId bidder = bidders_[at];
    if (contracts_[at] == 0 && !pass.passed.contains(bidder) && !session.excluded.contains(bidder))
      invited.insert(bidder);
  }
  return {invited.begin(), invited.end()};
}

std::vector<AgentId> Invitations::sample_by_rank(const Session& session, const Pass& pass) const {
  const Stream draws = draws_.child(session.number);
  std::vector<std::tuple<bool, std::uint32_t, std::uint64_t, AgentId>> ranks;
  for (std::size_t at = 0; at < bidders_.size(); at++)
    if (!session.excluded.contains(bidders_[at]))
      ranks.emplace_back(pass.passed.contains(bidders_[at]), contracts_[at], draws.at(at), bidders_[at]);
  std::ranges::nth_element(ranks, ranks.begin() + size_);

  std::vector<AgentId> invited;
  invited.reserve(size_);
  for (std::size_t at = 0; at < size_; at++) invited.push_back(std::get<AgentId>(ranks[at]));
  std::ranges::sort(invited);
  return invited;
}

bool Invitations::continue_pass(const Session& session, std::uint64_t task) {
  Pass& pass = passes_[task];
  if (is_over(pass, session)) return false;

  const std::size_t passed_before = pass.passed.size();
  for (const AgentId bidder : session.invited) {
    const auto declined = session.declined.find(bidder);
    const bool has_declined = declined != session.declined.end();
    if ((has_declined && declined->second == kBusyReason) || session.holds_contract(bidder)) continue;

    pass.passed.insert(bidder);
    pass.has_silent |= !has_declined && !session.bids.contains(bidder);
  }

  if (pass.passed.size() == passed_before) return false;
  pass.further_samples++;
  return true;
}

bool Invitations::has_unheard_bidders(const Session& session, std::uint64_t task) const {
  const Pass& pass = pass_of(task);
  return pass.has_silent || !is_over(pass, session);
}

void Invitations::restart_pass_if_over(const Session& session, std::uint64_t task) {
  const auto pass = passes_.find(task);
  if (pass != passes_.end() && is_over(pass->second, session))
    pass->second = Pass{.further_samples = pass->second.further_samples};
}

std::uint32_t Invitations::further_samples(std::uint64_t task) const {
  return pass_of(task).further_samples;
}

const Invitations::Pass& Invitations::pass_of(std::uint64_t task) const {
  static const Pass kNewPass;
  const auto pass = passes_.find(task);
  return pass == passes_.end() ? kNewPass : pass->second;
}

/// True if every bidder is passed, or is invited to or excluded from this auction.
bool Invitations::is_over(const Pass& pass, const Session& session) const {
  const auto is_called = [&](AgentId bidder) {
    return session.is_invited(bidder) || session.excluded.contains(bidder);
  };
  const auto passed_and_called = static_cast<std::size_t>(std::ranges::count_if(pass.passed, is_called));
  return pass.passed.size() - passed_and_called + session.field(bidders_.size()) == bidders_.size();
}

std::size_t Invitations::position(AgentId bidder) const {
  const auto found = std::ranges::lower_bound(bidders_, bidder);
  CONCLAVE_ASSERT(found != bidders_.end() && *found == bidder);
  return static_cast<std::size_t>(found - bidders_.begin());
}

}  // namespace conclave
