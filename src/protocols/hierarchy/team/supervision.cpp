#include "protocols/hierarchy/team/supervision.hpp"

#include <algorithm>
#include <set>

#include "core/backoff.hpp"
#include "words/hierarchy/restarts.hpp"

namespace conclave {

namespace {

/// The pause doubles so many times at most.
constexpr std::size_t kDoublingsMax = 9;

}  // namespace

std::string_view name(SupervisionStrategy strategy) {
  for (const auto& [each, text] : Choices<SupervisionStrategy>::kNames)
    if (each == strategy) return text;
  return {};
}

void Supervision::set_reports(const std::vector<AgentId>& reports) {
  std::erase_if(started_, [&](AgentId agent) { return !std::binary_search(reports.begin(), reports.end(), agent); });
  const std::set<AgentId> before(started_.begin(), started_.end());
  for (const AgentId report : reports)
    if (!before.contains(report)) started_.push_back(report);
}

void Supervision::ended(AgentId report) {
  std::erase(started_, report);
}

std::uint32_t Supervision::order_of(AgentId report) const {
  return static_cast<std::uint32_t>(std::find(started_.begin(), started_.end(), report) - started_.begin());
}

Supervision::Response Supervision::lost(Time now, AgentId report, bool above_all) {
  while (!incidents_.empty() && incidents_.front() + rules_.period < now) incidents_.pop_front();
  const std::uint32_t borne = rules_.restarts.value_or(above_all ? UINT32_MAX : restarts_borne(started_.size()));
  Response response{.incident = ++total_, .escalate = incidents_.size() >= borne, .stop = {}, .backoff = {}};
  incidents_.push_back(now);
  const std::uint32_t at = order_of(report);
  for (std::size_t i = started_.size(); i-- > 0;) {
    const bool concerned = started_[i] == report || response.escalate ||
                           rules_.strategy == SupervisionStrategy::one_for_all ||
                           (rules_.strategy == SupervisionStrategy::rest_for_one && i > at);
    if (concerned) response.stop.push_back(started_[i]);
  }
  constexpr std::int64_t kPausesInPeriod = 10;
  const Duration doubled = backed_off(rules_.backoff, incidents_.size() - 1, kDoublingsMax);
  response.backoff = std::max(rules_.backoff, std::min(doubled, rules_.period / kPausesInPeriod));
  if (!response.escalate) pauses_[response.incident] = response.backoff;
  return response;
}

Duration Supervision::resume(std::uint64_t incident) {
  const auto pause = pauses_.extract(incident);
  return pause ? pause.mapped() : Duration::zero();
}

}  // namespace conclave
