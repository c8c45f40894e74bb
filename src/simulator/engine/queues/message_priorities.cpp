#include "simulator/engine/queues/message_priorities.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "core/messages/message_selector.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

namespace {

class RulePriorities final : public MessagePriorities {
 public:
  explicit RulePriorities(const std::vector<MessageRule>& rules) {
    for (const MessageRule& rule : rules)
      if (rule.priority) rules_.emplace_back(MessageSelector(rule), static_cast<std::uint8_t>(*rule.priority));
  }

  std::uint8_t of(const Record& message) const override {
    const auto rule = std::ranges::find_if(rules_, [&](const auto& each) { return each.first.selects(message); });
    return rule == rules_.end() ? 0 : rule->second;
  }

 private:
  std::vector<std::pair<MessageSelector, std::uint8_t>> rules_;
};

}  // namespace

std::shared_ptr<const MessagePriorities> make_message_priorities(const Scenario& scenario) {
  const std::vector<MessageRule> rules = message_rules_in(scenario.resolved);
  if (std::ranges::none_of(rules, [](const MessageRule& rule) { return rule.priority > 0U; })) return nullptr;
  return std::make_shared<const RulePriorities>(rules);
}

}  // namespace conclave
