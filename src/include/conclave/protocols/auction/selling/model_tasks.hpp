// The part of an auctioneer that sells tasks with `calls`: their token counts, their time limit, and their results.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include "core/options/recording.hpp"
#include "protocols/auction/auction_options.hpp"

namespace conclave {

struct ProviderOptions;

class ModelTasks {
 public:
  /// Requires options that pass check(). Borrows from the deployment's estimate.
  ModelTasks(const AuctioneerOptions& options, const Deployment& deployment);

  /// Reports tasks with calls that nobody can run, and tasks without calls that nobody can compute.
  static void check(const AuctioneerOptions& options, const Deployment& deployment, const Value& written,
                    Diagnostics& diagnostics);

  /// If the plan has calls, gives them to the task and announces that its result is wanted. Token counts that the
  /// workload replays replace those of the first task of a lot.
  void prepare(AuctionTask& task, const TaskOptions& plan, Outbox& out) const;
  /// The default `within` of a task with calls. It allows for slow replies and all retries of the slowest bidder.
  Duration time_limit(const AuctionedCalls& calls) const;

  static void accept(const AuctionTask& task, std::uint64_t answer, Outbox& out);
  static void abandon(const AuctionTask& task, const std::string& reason, Outbox& out);

 private:
  /// The first choice or a fallback of a group of bidders.
  struct Route {
    std::shared_ptr<const ProviderOptions> provider;
    std::string model;
    /// The longest total wait between the retries of one turn.
    Duration retry_waits;
  };
  struct BidderGroup {
    std::vector<Route> routes;
    Duration margin;
  };

  std::vector<BidderGroup> bidders_;
  /// The token counts that the workload replays, one entry for each request.
  std::span<const RecordedTokens> replayed_;
  std::uint64_t seed_;
  std::uint32_t rank_;
  std::uint32_t lot_;
};

}  // namespace conclave
