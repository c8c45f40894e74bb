// The source of `messages` in the work ledger. A copy is a message for one receiver.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "observers/ledgers/delivery/message_ledger.hpp"
#include "observers/ledgers/delivery/message_listing.hpp"
#include "observers/ledgers/delivery/message_offers.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/ledgers/work_recorder.hpp"
#include "words/delivery/policy_events.hpp"

namespace conclave {

class Connectivity;

class MessageWork final : public Observer {
 public:
  using Copy = MessageLedger::Copy;

  explicit MessageWork(const RunFacts& facts);

  EventKinds interests() const override { return OfferLog::kInterests; }
  bool reads_record(const RecordType& kind) const override;
  void observe(const Event& event) override;

  /// The account has the copies between honest agents.
  const WorkAccount& account() const { return account_; }
  const FaultTimeline& timeline() const { return timeline_; }
  /// The book has the copies of all agents.
  const CopyBook<Copy>& book() const { return ledger_->book(); }
  /// During a MessageReceived, MessageSettled or MessageAtRisk, this is the copy as it was before the event. It is
  /// empty if that copy was never submitted.
  const std::optional<Copy>& before() const { return ledger_->before(); }
  WorkUnit unit_of(const MessageName& message, AgentId to, const Copy& copy) const;
  /// Like unit_of(), but for deadlines. An undelivered copy that its sender has on disk starts again with each restart
  /// from that disk, so the sender does not lose it.
  WorkUnit resumed_unit_of(const MessageName& message, AgentId to, const Copy& copy) const;
  /// Visits the copies that workloads offered to any agent, and that it never submitted.
  void each_unsubmitted(Time end, const WorkAccount::Visit& visit) const { offers_.each_unsubmitted(end, visit); }

 private:
  /// Both numbers are at least those of the listed units.
  struct ListingSize {
    std::size_t units = 0;
    std::size_t unfinished = 0;
  };

  /// What is known of the listings for one end since the last event.
  struct Listings {
    Time end = kNever;
    std::uint32_t count = 0;
    ListingSize size{};
    std::optional<MessageListing> kept{};
  };

  bool is_lost_in_downtime(const MessageName& message, AgentId to, const Copy& copy, Time end) const;
  bool has_missed_receiver(const WorkUnit& copy, Time end) const;
  void list_lost(Time end, const WorkAccount::Visit& visit) const;
  void list_units(Time end, const WorkAccount::Visit& visit) const;
  ListingSize list_from_book(Time end, const WorkAccount::Visit& visit) const;

  const Roster& roster_;
  const Connectivity* cuts_;  ///< It is null if the driver records no faults.
  WorkView<MessageLedger> ledger_;
  FaultTimeline timeline_;
  MessageOffers offers_;
  std::vector<bool> carries_;         ///< True for each agent whose copies are the messages of another family.
  std::vector<bool> transmits_once_;  ///< True for each agent whose stack never retransmits a copy.
  /// An end at which no copy is unsubmitted. The results list the units many times, and finding that out visits every
  /// request. Each event resets it.
  mutable std::optional<Time> all_submitted_at_;
  mutable Listings listings_;
  WorkAccount account_;
};

}  // namespace conclave
