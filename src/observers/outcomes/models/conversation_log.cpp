#include "observers/outcomes/models/conversation_log.hpp"

#include <algorithm>

#include "observers/outcomes/values.hpp"
#include "words/models/provider_options.hpp"

namespace conclave {

void ConversationLog::observe(const Event& event) {
  const CallChange& change = work_.tracker().change();
  if (!change.conversation) return;
  if (const auto* began = event.record->as<ConversationBegan>()) {
    begun_++;
    purposes_[began->purpose].conversations++;
  } else if (const auto* closed = event.record->as<CallClosed>()) {
    Purpose& purpose = purposes_[change.conversation->began->purpose];
    purpose.tokens += closed->tokens;
    purpose.cost.add(Money{closed->cost});
  } else if (const auto* ended = event.record->as<ConversationEnded>()) {
    results_.add(call_result_named(ended->result));
  }
}

DurationSummary ConversationLog::latency() const {
  std::vector<Duration> all;
  work_.each_row([&](const ConversationWork::Row& row) {
    if (row.completed != 0) all.push_back(row.ended - row.offered);
  });
  return DurationSummary(std::move(all));
}

DurationSummary ConversationLog::waiting() const {
  std::vector<Duration> all;
  work_.each_row([&](const ConversationWork::Row& row) {
    if (row.completed != 0) all.push_back(std::max(Duration::zero(), row.ended - row.offered - row.served));
  });
  return DurationSummary(std::move(all));
}

OrderedJson ConversationLog::counts_value() const {
  return {{"begun", begun_},
          {"completed", results_[CallResult::replied]},
          {"failed", results_.refusals() + results_[CallResult::timeout]},
          {"cancelled", results_[CallResult::cancelled]},
          {"open", open()}};
}

OrderedJson ConversationLog::purposes_value(bool priced) const {
  OrderedJson out = OrderedJson::object();
  for (const auto& [name, purpose] : purposes_)
    out[name] = {{"conversations", purpose.conversations},
                 {"cost", priced ? OrderedJson(purpose.cost.value()) : OrderedJson()},
                 {"tokens", tokens_value(purpose.tokens)}};
  return out;
}

}  // namespace conclave
