#include "outcomes/delivery/delivery_causes.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "core/wording.hpp"
#include "words/delivery/events.hpp"

namespace conclave {
namespace {

/// Retransmissions are a cause from this share of an agent's transmissions, and from this number.
constexpr double kRetransmittedShare = 0.5;
constexpr std::uint64_t kRetransmissionsLeast = 10;

/// The reasons in events, each with its explanation and the option concerned.
constexpr std::pair<std::string_view, std::string_view> kExplainedReasons[] = {
    {"no answer to any attempt", "no attempt was acknowledged (`attempts`)"},
    {"its deadline has passed", "they expired (`deadline`)"},
    {"the retry budget is used up", "the retry budget was used up (`budget`)"},
    {"the buffer is full", "the sender's buffer was full (`buffer`)"},
    {"its sender has given it up", "their sender had given them up or no longer had them (`attempts`, `history`)"},
    {"nobody answers", "no NAK was answered (`naks`)"},
    {"no member has them any more", "no member of the group had them any more (`history`)"},
    {"not in an envelope: its sender has no such layer", "sender and receiver have different layers (`stack`)"}};

void add_by_reason(const std::map<std::string, std::uint64_t>& counts, std::string_view unit, std::string_view verb,
                   std::vector<std::string>& clauses) {
  for (const auto& [reason, count] : counts) {
    std::string_view because = reason;
    for (const auto& [known, explained] : kExplainedReasons)
      if (known == reason) because = explained;
    clauses.push_back(
        fmt::format("{} {} {} because {}", counted(count, unit), count == 1 ? "was" : "were", verb, because));
  }
}

}  // namespace

void DeliveryCauses::given_up(AgentId author, AgentId to, const std::string& state) {
  if (!roster_->truthful(author)) return;
  const auto reason = reasons_.find({author, to, state});
  given_up_[reason == reasons_.end() ? "an ordering layer could not deliver them" : reason->second]++;
}

void DeliveryCauses::observe(const Event& event) {
  if (!roster_->truthful(event.agent)) return;
  const Record& record = *event.record;
  if (const auto* again = record.as<Retransmitted>()) {
    if (!roster_->truthful(again->to)) return;
    Agent& sender = agents_[index(event.agent)];
    sender.retransmissions++;
    sender.highest_token = std::max(sender.highest_token, again->token);
  } else if (record.as<MessageHeld>()) {
    held_++;
  } else if (const auto* drained = record.as<MessagesDrained>()) {
    drained_ += drained->count;
  } else if (const auto* violation = record.as<SequenceViolation>()) {
    too_old_ += violation->kind == "regression";
    no_room_ += violation->kind == "beyond_window";
  } else if (const auto* dead = record.as<DeadLettered>()) {
    reasons_[{event.agent, dead->to, dead->state}] = dead->reason;
    if (agents_[index(event.agent)].copies == 0) dead_letters_[dead->reason]++;
  } else if (const auto* gap = record.as<GapSkipped>()) {
    skipped_[gap->reason] += gap->last - gap->first + 1;
  } else if (const auto* refused = record.as<DeliveryRefused>(); refused && roster_->truthful(refused->from)) {
    refused_[refused->reason]++;
  }
}

/// Names the agent with the most retransmissions among those that mostly retransmit.
void DeliveryCauses::add_retransmissions(std::vector<std::string>& clauses) const {
  std::uint64_t most = kRetransmissionsLeast - 1;
  std::string clause;
  for (std::uint32_t i = 0; i < agents_.size(); i++) {
    const Agent& sender = agents_[i];
    if (sender.retransmissions <= most) continue;
    const std::uint64_t all = sender.retransmissions + std::max(sender.copies, sender.highest_token);
    const double share = static_cast<double>(sender.retransmissions) / static_cast<double>(all);
    if (share < kRetransmittedShare) continue;
    most = sender.retransmissions;
    clause =
        fmt::format("{:.0f}% of the {} envelopes that {} sent were retransmissions (`timeout`, `congestion_control`)",
                    share * 100, all, roster_->name(agent(i)));
  }
  if (!clause.empty()) clauses.push_back(std::move(clause));
}

std::vector<std::string> DeliveryCauses::clauses(const MissingCopies& missing) const {
  std::vector<std::string> clauses;
  const auto add = [&](std::uint64_t count, std::string_view rest, std::string_view unit = "message") {
    if (count > 0) clauses.push_back(fmt::format("{} {}s {}", count, unit, rest));
  };
  add(missing.receiver_down, "are addressed to agents that were down at the end");
  add(missing.sender_failed, "were still undelivered when their sender went down or lost its state");
  add(missing.offered_while_down, "were lost because the workload offered them while their sender was down");
  add(missing.not_submitted, "were offered by the workload, but their sender never submitted them");
  add_by_reason(given_up_, "message", "given up", clauses);
  // The events of a layer also count its control messages and repeated copies, so these are not called messages.
  add_by_reason(dead_letters_, "envelope", "given up", clauses);
  add_by_reason(skipped_, "sequence number", "skipped by an ordering layer", clauses);
  add_by_reason(refused_, "transmission", "rejected", clauses);
  add(too_old_, "were discarded because they arrived after their number had been skipped (`window`, `naks`)",
      "envelope");
  add(no_room_, "found no room at their receiver (`buffer`, `window`)", "envelope");
  add(held_ - std::min(held_, drained_), "arrived, but an ordering layer buffered them and never released them",
      "envelope");
  add_retransmissions(clauses);
  return clauses;
}

}  // namespace conclave
