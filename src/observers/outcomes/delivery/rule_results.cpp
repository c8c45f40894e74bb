#include "observers/outcomes/delivery/rule_results.hpp"

#include <fmt/format.h>

#include <utility>

#include "core/messages/message_rule.hpp"
#include "core/messages/message_selected.hpp"
#include "core/units.hpp"
#include "observers/outcomes/values.hpp"
#include "words/delivery/named_messages.hpp"

namespace conclave {

RuleResults::RuleResults(const RunFacts& facts, const MessageWork& work) : work_(&work) {
  const auto& groups = facts.roster.whole().groups();
  if (!groups.empty()) counts_.resize(message_rules_of(facts.estimate, groups.front()).size());
}

bool RuleResults::reads_record(const RecordType& kind) {
  return is_kind_among<MessageSelected>(kind);
}

void RuleResults::observe(const Event& event) {
  if (event.kind == EventKind::emitted) {
    const auto* selected = event.record->as<MessageSelected>();
    if (!selected || selected->rule >= counts_.size()) return;
    counts_[selected->rule].messages++;
    counts_[selected->rule].copies += selected->receivers;
    return;
  }

  if (event.kind != EventKind::sent) return;
  for (const Record* part = event.record.get(); part; part = part->enclosed())
    if (const auto* labelled = part->as<LabelledMessage>(); labelled && labelled->label.rule < counts_.size())
      counts_[labelled->label.rule].transmissions += std::uint64_t{event.copy} + 1;
}

std::vector<RuleResults::Receipts> RuleResults::receipts() const {
  std::vector<Receipts> all(counts_.size());
  std::vector<std::vector<Duration>> latencies(counts_.size());
  work_->book().each([&](const MessageName&, AgentId, const MessageWork::Copy& copy) {
    if (!copy.is_selected || copy.rule >= all.size()) return;
    all[copy.rule].is_known = true;
    if (copy.received) latencies[copy.rule].push_back(copy.took);
  });

  for (std::size_t i = 0; i < all.size(); i++) all[i].latency = DurationSummary(std::move(latencies[i]));
  return all;
}

OrderedJson RuleResults::value() const {
  const std::vector<Receipts> received = receipts();
  OrderedJson all = OrderedJson::array();
  for (std::size_t i = 0; i < counts_.size(); i++) {
    const Counts& counts = counts_[i];
    // A layer that bundles messages, as for a total order, hides their labels.
    const bool is_hidden = counts.copies > 0 && counts.transmissions == 0;
    all.push_back({{"messages", counts.messages},
                   {"sent", counts.copies},
                   {"transmissions", is_hidden ? OrderedJson() : OrderedJson(counts.transmissions)},
                   {"delivered", received[i].is_known ? OrderedJson(received[i].latency.count) : OrderedJson()},
                   {"latency_ns", received[i].is_known ? received[i].latency.value() : OrderedJson()}});
  }
  return all;
}

void RuleResults::summarise(SummaryFigures& figures) const {
  const std::vector<Receipts> received = receipts();
  for (std::size_t i = 0; i < counts_.size(); i++) {
    const DurationSummary& latency = received[i].latency;
    std::string text = fmt::format("{}: {} sent", message_rule_path(i), counts_[i].copies);
    if (received[i].is_known) text += fmt::format(", {} delivered", latency.count);
    if (latency.count > 0) text += fmt::format(", mean {}", rounded(latency.mean));
    figures.add_key(text);
  }
}

}  // namespace conclave
