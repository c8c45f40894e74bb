// The gaps that dead letters leave in an order, and what the author's `after_dead_letter` promises about them.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "observe/fault_timeline.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/policies.hpp"

namespace conclave {

/// The policy of each agent.
class DeliveryPolicies {
 public:
  explicit DeliveryPolicies(const RunFacts& facts) {
    for (const Group& group : facts.roster.whole().groups())
      policies_.insert(policies_.end(), group.agents.count, DeliveryPolicy::of(facts.estimate, group));
  }
  const DeliveryPolicy& of(AgentId id) const { return policies_[index(id)]; }

 private:
  std::vector<DeliveryPolicy> policies_;
};

/// Decides about deliveries past a dead letter, for the checker of one order.
class GapRule {
 public:
  GapRule(const RunFacts& facts, DeliveryOrder order) : policies_(facts), order_(order) {}

  /// Takes a copy that was given up before it was delivered.
  void note_dead_letter(AgentId author) {
    if (forbids_skipping(author)) dead_letters_[policies_.of(author).after_dead_letter]++;
  }
  /// Takes a delivery past a dead letter. Returns the end of a violation's text if the author's layer must prevent it.
  std::optional<std::string> violation(AgentId author) {
    if (forbids_skipping(author))
      return fmt::format("which was given up and never delivered {}",
                         option_text(policies_.of(author).after_dead_letter));
    skips_++;
    names_option_ = names_option_ || has_option(author);
    return std::nullopt;
  }

  /// The dead letters that no message may pass. Each is a case for the checker, even if nothing is delivered.
  std::uint64_t judged() const {
    std::uint64_t all = 0;
    for (const auto& [policy, count] : dead_letters_) all += count;
    return all;
  }
  /// The clauses for the end of a verdict that holds. The text is empty if no dead letter mattered.
  std::string clauses() const {
    std::string all;
    if (skips_ > 0) all = fmt::format("; {} delivered past a dead letter", skips_);
    if (names_option_) all += " " + option_text(AfterDeadLetter::skip);
    for (const auto& [policy, count] : dead_letters_)
      all +=
          fmt::format("; none delivered past {} dead letter{} {}", count, count == 1 ? "" : "s", option_text(policy));
    return all;
  }

 private:
  static std::string option_text(AfterDeadLetter policy) {
    return fmt::format("(`after_dead_letter: {}`)", ParamType<AfterDeadLetter>::write(policy).text);
  }
  bool has_option(AgentId author) const {
    return order_ != DeliveryOrder::none && policies_.of(author).order == order_;
  }
  bool forbids_skipping(AgentId author) const {
    return has_option(author) && policies_.of(author).after_dead_letter != AfterDeadLetter::skip;
  }

  DeliveryPolicies policies_;
  DeliveryOrder order_;
  std::map<AfterDeadLetter, std::uint64_t> dead_letters_;
  std::uint64_t skips_ = 0;
  bool names_option_ = false;  ///< Some of the skips were those of a layer with this option.
};

/// Dead letters by lane, which is a conversation or a key. A lane ends when its author loses its state. So it spans
/// several lives of an author whose layers are durable.
class LaneGaps {
 public:
  explicit LaneGaps(const RunFacts& facts) : policies_(facts) {}

  /// Takes every emitted event.
  void observe(const Event& event) {
    if (!policies_.of(event.agent).durable) return;
    if (const auto* submitted = event.record->as<MessageSubmitted>())
      first_lives_.try_emplace({event.agent, submitted->life},
                               current_.try_emplace(event.agent, submitted->life).first->second);
    else if (FaultTimeline::loses_state(event))
      current_.erase(event.agent);
  }

  void add(const MessageName& message, AgentId to, std::uint32_t lane) {
    gaps_[key_of(message, to, lane)].insert(message);
  }
  /// The message has been delivered. Returns an earlier one of its lane that has not, if there is one.
  std::optional<MessageName> pass(const MessageName& message, AgentId to, std::uint32_t lane) {
    const auto gaps = gaps_.empty() ? gaps_.end() : gaps_.find(key_of(message, to, lane));
    if (gaps == gaps_.end()) return std::nullopt;
    gaps->second.erase(message);
    if (gaps->second.empty() || message < *gaps->second.begin()) return std::nullopt;
    return *gaps->second.begin();
  }
  bool has_gap(const MessageName& message, AgentId to, std::uint32_t lane) const {
    return gaps_.contains(key_of(message, to, lane));
  }
  /// The life of its author in which the message's lanes began.
  std::uint64_t first_life(const MessageName& message) const {
    const auto first = first_lives_.find({message.author, message.life});
    return first == first_lives_.end() ? message.life : first->second;
  }

 private:
  /// The author, its first life, the receiver and the lane.
  using Key = std::tuple<AgentId, std::uint64_t, AgentId, std::uint32_t>;

  Key key_of(const MessageName& message, AgentId to, std::uint32_t lane) const {
    return {message.author, first_life(message), to, lane};
  }

  DeliveryPolicies policies_;
  std::map<AgentId, std::uint64_t> current_;  ///< The first life of each durable author since it last lost its state.
  /// The value that `current_` had in each life of such an author.
  std::map<std::pair<AgentId, std::uint64_t>, std::uint64_t> first_lives_;
  std::map<Key, std::set<MessageName>> gaps_;
};

/// Finds the copies that `after_dead_letter: hold` keeps waiting for ever.
class HeldCopies {
 public:
  explicit HeldCopies(const RunFacts& facts) : policies_(facts), lanes_(facts) {}

  /// Takes every emitted event.
  void observe(const Event& event) {
    if (!applies_to(event.agent)) return;
    const DeliveryPolicy& policy = policies_.of(event.agent);
    lanes_.observe(event);

    const auto* submitted = event.record->as<MessageSubmitted>();
    if (!submitted || is_unordered(submitted->order)) return;
    Position& position = positions_[{event.agent, submitted->life, submitted->number}];
    if (policy.order != DeliveryOrder::dag)
      position.lane = policy.order == DeliveryOrder::per_key ? submitted->key : submitted->conversation;
    else if (policy.labelled || submitted->order == MessageOrder::partial)
      position.required = submitted->requires_before;
  }

  bool applies_to(AgentId author) const { return policies_.of(author).after_dead_letter == AfterDeadLetter::hold; }

  /// Returns true if the copy is ordered after a dead letter. Requires all copies that their receivers lack, in the
  /// order of their names.
  bool waits(const MessageName& message, AgentId to, bool given_up) {
    const auto known = positions_.find(message);
    if (known == positions_.end()) return false;
    const Position& position = known->second;

    const auto is_missing = [&](const MessageName& required) { return missing_.contains({required, to}); };
    const bool blocked = position.required ? std::ranges::any_of(*position.required, is_missing)
                                           : lanes_.has_gap(message, to, position.lane);
    if (given_up) lanes_.add(message, to, position.lane);
    if ((given_up || blocked) && position.required) missing_.emplace(message, to);
    return blocked;
  }

 private:
  struct Position {
    std::uint32_t lane = 0;  ///< In the order of the dependencies, all messages have lane 0.
    /// The message's dependencies. Without a list, it depends on all earlier messages of its lane.
    std::optional<std::vector<MessageName>> required;
  };

  DeliveryPolicies policies_;
  LaneGaps lanes_;
  std::map<MessageName, Position> positions_;
  /// The dead letters and their dependants, each with its receiver.
  std::set<std::pair<MessageName, AgentId>> missing_;
};

}  // namespace conclave
