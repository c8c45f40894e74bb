// The part of a bidder that uses a language model. It makes the offers for tasks with `calls`, and holds the
// conversations of their contracts.
//
// A bidder derives its bid from its first model, and a fallback changes the bill, but not the bid or the payment.
// Bidders know the token counts in advance, because the auctioneer samples them from `calls` or its `recording`. The
// bid's duration includes `tool_time` and `margin`. A bidder runs up to `capacity` conversations at once, and one that
// fails breaks the contract.
#pragma once

#include <cstdint>
#include <optional>

#include "protocols/models/caller/model_caller.hpp"
#include "words/auction/ability.hpp"

namespace conclave {

class ModelBidding {
 public:
  ModelBidding(const CallerOptions& options, const Deployment& deployment) : caller_(options, deployment) {}

  /// Returns the price of the task's tokens, rounded up to a millionth, and the model's accuracy for its kind. Returns
  /// nothing if the task has no calls, or exceeds its budget or the model's context window.
  std::optional<DoneSo> ability(const AuctionTask& task) const;
  /// The mean time of the conversation, without refusals. Requires a task with calls.
  Duration duration(const AuctionTask& task) const;

  void begin(const View& view, std::uint64_t job, AgentId auctioneer, const AuctionTask& task, Outbox& out);
  ModelCaller& caller() { return caller_; }

 private:
  ModelCaller caller_;
};

}  // namespace conclave
