// The source of `messages` in the work ledger. A copy is a message for one receiver.
#pragma once

#include <cstdint>
#include <optional>
#include <type_traits>
#include <vector>

#include "observe/delivery/copy_book.hpp"
#include "observe/delivery/message_offers.hpp"
#include "observe/work_account.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {

class MessageWork final : public Observer {
 public:
  struct Copy {
    Time submitted;
    Duration took{};          ///< until its first receipt, or else until it was given up
    std::uint64_t event = 0;  ///< the author's, in which it was submitted; 0 once it is received, which packs better
    std::uint64_t received : 1 = 0;
    std::uint64_t given_up : 1 = 0;
    std::uint64_t accepted : 1 = 0;  ///< its sender has it on disk
    std::uint64_t confirmed : 61 = 0;

    bool is_open() const { return !received && !given_up; }
  };
  static_assert(std::has_unique_object_representations_v<Copy>, "the book packs only such marks");

  explicit MessageWork(const RunFacts& facts);

  EventKinds interests() const override { return OfferLog::kInterests; }
  void observe(const Event& event) override;

  /// Has the copies between honest agents.
  const WorkAccount& account() const { return account_; }
  const FaultTimeline& timeline() const { return timeline_; }
  /// Has the copies of all agents.
  const CopyBook<Copy>& book() const { return book_; }
  /// During a MessageReceived, MessageSettled or MessageAtRisk: its copy as it was before. Nothing if that was never
  /// submitted.
  const std::optional<Copy>& before() const { return before_; }
  WorkUnit unit_of(const MessageName& message, AgentId to, const Copy& copy) const;
  /// The same for deadlines. An undelivered copy that its sender has on disk starts again with each restart from that
  /// disk, so the sender does not lose it.
  WorkUnit resumed_unit_of(const MessageName& message, AgentId to, const Copy& copy) const;
  /// The copies that workloads offered to any agent, and that it never submitted.
  void each_unsubmitted(Time end, const WorkAccount::Visit& visit) const { offers_.each_unsubmitted(end, visit); }

 private:
  /// Also sets `before_`.
  Copy* find(const MessageName& message, AgentId to);
  void on_accepted(const Event& event, const MessageAccepted& accepted);
  void on_received(const Event& event, const MessageReceived& received);
  void on_settled(const Event& event, const MessageSettled& settled);
  void list_units(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  FaultTimeline timeline_;
  MessageOffers offers_;
  std::vector<bool> carries_;  ///< by agent: its copies are the messages of another family
  CopyBook<Copy> book_;
  std::optional<Copy> before_;
  Duration longest_{};  ///< from a submission to its receipt
  /// An end at which no copy is unsubmitted. The results list the units many times, and finding that out visits every
  /// request. Each event resets it.
  mutable std::optional<Time> all_submitted_at_;
  WorkAccount account_;
};

}  // namespace conclave
