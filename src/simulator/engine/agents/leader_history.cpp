#include "simulator/engine/agents/leader_history.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "core/assert.hpp"

namespace conclave {

LeaderHistory::LeaderHistory(LeaderRule rule, std::vector<Time> times, Duration lookahead)
    : rule_(std::move(rule)), times_(std::move(times)), lookahead_(lookahead) {
  CONCLAVE_ASSERT(std::ranges::is_sorted(times_) && lookahead >= Duration::zero());
}

void LeaderHistory::note_sent(AgentId sender, Time now, const Meaning& meaning) {
  const std::optional<LeaderRule::Progress> progress = rule_.progress_of(meaning);
  if (!progress) return;

  const auto first = static_cast<std::size_t>(std::ranges::upper_bound(times_, now + lookahead_) - times_.begin());
  while (leads_.size() <= first) leads_.push_back(leads_.back());

  for (std::size_t i = first; i < leads_.size(); i++) {
    std::optional<Lead>& lead = leads_[i];
    if (!lead || *progress > lead->progress || (*progress == lead->progress && sender < lead->sender))
      lead = Lead{*progress, sender};
  }
}

AgentId LeaderHistory::leader_at(Time at) const {
  const auto position = static_cast<std::size_t>(std::ranges::lower_bound(times_, at) - times_.begin());
  CONCLAVE_ASSERT(position < times_.size() && times_[position] == at);

  const std::optional<Lead>& lead = leads_[std::min(position, leads_.size() - 1)];
  return lead ? rule_.leader(lead->progress, lead->sender) : kNobody;
}

}  // namespace conclave
