#include "protocols/auction/bidding/model_bidding.hpp"

#include <algorithm>

namespace conclave {

namespace {

Conversation conversation_of(const AuctionedCalls& calls) {
  Conversation conversation{.task = calls.key, .turns = calls.turns};
  conversation.plan.kind = calls.kind;
  conversation.plan.cache_context = calls.cache_context;
  if (calls.budget_picos) conversation.plan.budget = Money{*calls.budget_picos};
  if (calls.terms) {
    conversation.plan.max_tokens = calls.terms->max_tokens;
    conversation.tool_times = calls.terms->tool_times;
  }
  return conversation;
}

/// A Byzantine auctioneer, or a corrupted message, can give any counts.
bool well_formed(const AuctionedCalls& calls) {
  const auto valid = [](const TokenUsage& turn) {
    return turn.input <= kCallTokensMax && turn.output <= kCallTokensMax && turn.cached <= turn.input;
  };
  return !calls.turns.empty() && calls.turns.size() <= kTurnsMax && std::ranges::all_of(calls.turns, valid);
}

}  // namespace

std::optional<DoneSo> ModelBidding::ability(const AuctionTask& task) const {
  if (!task.calls || !well_formed(*task.calls)) return std::nullopt;

  const ModelOptions& model = *caller_.model();
  const Conversation conversation = conversation_of(*task.calls);
  for (const TokenUsage& turn : conversation.turns)
    if (model.context_window && CallUsage{turn, {conversation.plan.max_tokens}}.context() > *model.context_window)
      return std::nullopt;

  const Money cost = caller_.estimate(conversation).cost;
  if (task.calls->budget_picos && cost.picos > *task.calls->budget_picos) return std::nullopt;

  constexpr std::uint64_t kPicosPerMillionth = Money::kUnit / kOne;
  const std::uint64_t price = cost.picos / kPicosPerMillionth + (cost.picos % kPicosPerMillionth != 0);
  const auto own = model.accuracy.kinds.find(task.calls->kind);
  const Probability accuracy = own == model.accuracy.kinds.end() ? model.accuracy.otherwise : own->second;
  return DoneSo{.cost = static_cast<Millionths>(price),
                .quality = static_cast<Millionths>(Factor::of(accuracy.value()).millionths)};
}

Duration ModelBidding::duration(const AuctionTask& task) const {
  return well_formed(*task.calls) ? caller_.estimate(conversation_of(*task.calls)).duration : Duration();
}

void ModelBidding::begin(const View& view, std::uint64_t job, AgentId auctioneer, const AuctionTask& task,
                         Outbox& out) {
  Conversation conversation = conversation_of(*task.calls);
  conversation.part_of.owner = auctioneer;
  caller_.begin(view, job, std::move(conversation), out);
}

}  // namespace conclave
