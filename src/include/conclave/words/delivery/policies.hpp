// The choices of a delivery stack that change its guarantee: what it stores on disk, and what its ordering layer does
// after a dead letter. Layers, checkers and the outcome all read them here, so they cannot disagree.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "core/component.hpp"
#include "words/delivery/contracts.hpp"

namespace conclave {

/// When a durable receiver acknowledges a message, relative to the sync of its receipt.
enum class AcknowledgeAt : std::uint8_t { after_sync, before_sync };
template <>
struct Choices<AcknowledgeAt> {
  static constexpr std::pair<AcknowledgeAt, std::string_view> kNames[] = {{AcknowledgeAt::after_sync, "after_sync"},
                                                                          {AcknowledgeAt::before_sync, "before_sync"}};
};

/// When a durable receiver records a delivery, relative to the step in which its application processes the message.
enum class RecordAt : std::uint8_t { with_step, before_step, after_step };
template <>
struct Choices<RecordAt> {
  static constexpr std::pair<RecordAt, std::string_view> kNames[] = {
      {RecordAt::with_step, "with_step"}, {RecordAt::before_step, "before_step"}, {RecordAt::after_step, "after_step"}};
};

/// What happens to the messages that are ordered after one that was given up.
enum class AfterDeadLetter : std::uint8_t { skip, hold, give_up };
template <>
struct Choices<AfterDeadLetter> {
  static constexpr std::pair<AfterDeadLetter, std::string_view> kNames[] = {
      {AfterDeadLetter::skip, "skip"}, {AfterDeadLetter::hold, "hold"}, {AfterDeadLetter::give_up, "give_up"}};
};
inline constexpr std::string_view kAfterDeadLetterMeaning =
    "what happens to this agent's messages that are ordered after one that the reliable layer gave up. skip: they are "
    "delivered without it; hold: they wait at the receiver; give_up: they are given up too";

struct DeliveryPolicy {
  bool durable = false;
  bool deduplicates = false;
  AcknowledgeAt acknowledge = AcknowledgeAt::after_sync;
  RecordAt record = RecordAt::with_step;
  /// The order of a layer `fifo`, `per_key` or `dag`. Other layers count as none.
  DeliveryOrder order = DeliveryOrder::none;
  bool labelled = false;  ///< The protocol's messages name their dependencies.
  AfterDeadLetter after_dead_letter = AfterDeadLetter::skip;

  static DeliveryPolicy of(const NetworkEstimate& estimate, const Group& group);

  /// True if a restart of a receiver can lose a message that its sender takes for delivered.
  bool may_lose() const {
    return record == RecordAt::before_step ||
           (record == RecordAt::with_step && acknowledge == AcknowledgeAt::before_sync);
  }
};

/// The order that a layer keeps, if that layer can store its positions and wait for a dead letter; otherwise none.
DeliveryOrder resumable_order(std::string_view layer);

/// Returns one clause with the guarantee of each durable group, for the end of a verdict. The text is empty if there is
/// no such group.
std::string durable_guarantees(const Roster& roster, const NetworkEstimate& estimate);

}  // namespace conclave
