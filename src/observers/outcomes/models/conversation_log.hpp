// The conversations of a run: their results, times and costs.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "observers/ledgers/models/conversation_work.hpp"
#include "observers/outcomes/models/call_totals.hpp"

namespace conclave {

class ConversationLog {
 public:
  /// Borrows the source, which sees each event before this log does.
  explicit ConversationLog(const ConversationWork& work) : work_(work) {}

  /// Takes every emitted event.
  void observe(const Event& event);

  std::uint64_t begun() const { return begun_; }
  const CallResultCounts& results() const { return results_; }
  std::uint64_t open() const { return begun_ - work_.ended(); }
  /// The latency of the completed conversations, from their offer to their end.
  DurationSummary latency() const;
  /// The part of that latency that was spent neither in tools nor in the calls that got a reply.
  DurationSummary waiting() const;
  nlohmann::ordered_json counts_value() const;
  nlohmann::ordered_json purposes_value(bool priced) const;

 private:
  struct Purpose {
    std::uint64_t conversations = 0;
    TokenUsage tokens{};
    TotalCost cost{};
  };

  const ConversationWork& work_;
  std::map<std::string, Purpose, std::less<>> purposes_;
  CallResultCounts results_;
  std::uint64_t begun_ = 0;
};

}  // namespace conclave
