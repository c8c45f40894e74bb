// The record of each copy of a message, which the work ledger, the outcome and the checkers of delivery share. A copy
// is a message for one receiver.
#pragma once

#include <cstdint>
#include <optional>
#include <type_traits>

#include "core/checker.hpp"
#include "observe/delivery/copy_book.hpp"
#include "observers/ledgers/agent_table.hpp"

namespace conclave {

class MessageLedger final : public Observer {
 public:
  struct Copy {
    Time submitted;
    /// The time until its first receipt, or else until it was given up.
    Duration took{};
    /// The number of the author's event that submitted it. It becomes 0 at the receipt, which packs better.
    std::uint64_t event = 0;
    std::uint64_t received : 1 = 0;
    std::uint64_t given_up : 1 = 0;
    std::uint64_t accepted : 1 = 0;  ///< Its sender has it on disk.
    std::uint64_t confirmed : 1 = 0;
    std::uint64_t is_best_effort : 1 = 0;  ///< Nothing is promised of it but its integrity, and it is no work.
    std::uint64_t is_selected : 1 = 0;     ///< A rule of `messages` has selected it.
    std::uint64_t rule : 16 = 0;           ///< The position of that rule.
    std::uint64_t incarnation : 42 = 0;    ///< This is the receiver's incarnation() at the latest receipt.

    bool is_open() const { return !received && !given_up; }
  };
  static_assert(std::has_unique_object_representations_v<Copy>, "the book packs only such marks");

  /// Borrows the roster.
  explicit MessageLedger(const RunFacts& facts) : roster_(facts.roster), incarnations_(facts.roster) {}

  EventKinds interests() const override { return {EventKind::emitted}; }
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  /// It has the copies of all agents.
  const CopyBook<Copy>& book() const { return book_; }
  /// During a MessageSubmitted, this tells whether the message was the next of its author. The book has no others.
  bool has_entered() const { return has_entered_; }
  /// During a MessageReceived, MessageSettled or MessageAtRisk, this is the copy as it was before the event. It is
  /// empty if that copy was never submitted.
  const std::optional<Copy>& before() const { return before_; }
  /// Returns how often the delivery layers of the agent have lost their state.
  std::uint32_t incarnation(AgentId id) const { return incarnations_[id]; }
  /// Returns the longest time from a submission to its first receipt.
  Duration longest_latency() const { return longest_latency_; }

 private:
  /// It also sets `before_`.
  Copy* find(const MessageName& message, AgentId to);
  void on_received(const Event& event, const MessageReceived& received);
  void on_settled(const Event& event, const MessageSettled& settled);

  const Roster& roster_;
  AgentTable<std::uint32_t> incarnations_;
  CopyBook<Copy> book_;
  bool has_entered_ = false;
  std::optional<Copy> before_;
  Duration longest_latency_{};
};

}  // namespace conclave
