// Order among the messages of one author to one receiver: what `fifo_order` and `key_order` share. They differ in which
// messages are to be in order. Only the first receipt of a message counts: repetitions are the business of
// no_duplication. A message may pass a dead letter only if the author's layer skips dead letters.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "checkers/delivery/dead_letter_gaps.hpp"
#include "checkers/delivery_checker.hpp"
#include "checkers/delivery_scope.hpp"
#include "core/hash.hpp"
#include "observe/delivery/copy_book.hpp"

namespace conclave {

class MessageLedger;

class OrderChecker : public DeliveryChecker {
 public:
  /// A copy continues from the same state, and is independent of its original.
  OrderChecker(const OrderChecker&);
  OrderChecker(OrderChecker&&);  // NOLINT(performance-noexcept-move-constructor): it copies the constant members
  ~OrderChecker() override;
  void observe(const Event& event) final;
  Verdict conclude(const RunEnd&) final;

 protected:
  /// `orders` are those of the layer `conversations` that guarantee this order. The layer that keeps `order` decides
  /// whether messages may pass a dead letter.
  OrderChecker(std::string_view what, const DeliveryCheckerOptions& options, const RunFacts& facts,
               std::initializer_list<std::string_view> orders = {}, DeliveryOrder order = DeliveryOrder::none);
  virtual std::uint32_t lane_of(const MessageSubmitted& message) const = 0;
  /// The kinds that observe() reads, for the reads_record() of a final class.
  bool is_order_record(const RecordType& kind) const;

 private:
  struct Lane {
    std::uint32_t id = 0;
    std::uint32_t is_exempt = 0;  ///< from this order
  };
  class LastMessages;
  /// The run's MessageLedger if the facts offer it, and otherwise one of its own, which a copy duplicates.
  class Ledger {
   public:
    explicit Ledger(const RunFacts& facts);
    Ledger(const Ledger& other);
    Ledger(Ledger&&) noexcept;
    ~Ledger();

    bool reads_record(const RecordType& kind) const;
    void observe(const Event& event);
    const MessageLedger* operator->() const { return source_; }

   private:
    std::unique_ptr<MessageLedger> own_;
    const MessageLedger* source_;
  };

  void on_submitted(AgentId author, const MessageSubmitted& message);
  /// The lane of the event's copy, if this order applies to it and it has not been received before.
  std::optional<std::uint32_t> open_lane(const MessageName& message) const;
  void on_received(const Event& event, const MessageName& message);

  const std::string_view what_;
  const ConversationScope scope_;
  GapRule rule_;
  LaneGaps gaps_;
  Incarnations incarnations_;
  Ledger ledger_;
  AuthorLists<Lane> lanes_;         ///< of the messages, up to the last that has no default lane
  std::vector<LastMessages> last_;  ///< by receiver
  std::uint64_t received_ = 0;
  std::uint64_t compared_ = 0;  ///< receipts that followed another one of their lane
};

}  // namespace conclave
