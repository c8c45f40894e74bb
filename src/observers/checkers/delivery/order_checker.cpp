#include "checkers/order_checker.hpp"

#include "core/containers/prefetch.hpp"
#include "core/text/wording.hpp"
#include "observers/checkers/delivery/lane_set.hpp"
#include "observers/ledgers/delivery/message_ledger.hpp"
#include "observers/ledgers/work_recorder.hpp"

namespace conclave {

/// The last message of each lane to one receiver, in a hash table with open addressing.
///
/// A lane whose submitted copies have all been received is settled, because any further one is later than these. A
/// large table drops such lanes, and remembers only that they had a message. Lane 0 always stays.
class OrderChecker::LastMessages {
 public:
  struct Key {
    AgentId author = kNobody;
    std::uint32_t lane = 0;
    std::uint64_t life = 0;
    bool operator==(const Key&) const = default;
  };
  struct Last {
    std::uint64_t life = 0;
    std::uint64_t number : 48 = 0;
    /// The copies that have yet to be received. It stays at kOpenMost once it gets there, and at 0 in lane 0.
    std::uint64_t open : 16 = 0;
    Time at{};
    std::uint64_t event = 0;  ///< This is the number of the receiver's event.

    void note_submitted() {
      if (open < kOpenMost) open++;
    }
    void note_received() {
      if (open > 0 && open < kOpenMost) open--;
    }
    void replace(const MessageName& message, const Event& receipt) {
      life = message.life;
      number = message.number & kNumberMost;
      at = receipt.time;
      event = receipt.number;
    }
  };

  Last& of(const Key& key) {
    if (4 * (used_ + 1) > 3 * slots_.size()) make_room();
    Slot& slot = slot_of(key);
    used_ += slot.key.author == kNobody;
    slot.key = key;
    return slot.last;
  }
  void prefetch(const Key& key) const {
    if (!slots_.empty()) prefetch_bytes(&slots_[home(key)], 2 * sizeof(Slot));
  }

  /// True if the lane had a message before it was dropped.
  bool was_dropped(const Key& key) const {
    const auto lanes = dropped_.find({key.author, key.life});
    return lanes != dropped_.end() && lanes->second.contains(key.lane);
  }
  /// The receiver has lost its state, so no later message is compared with an earlier one.
  void forget_messages() {
    for (Slot& slot : slots_) slot.last = {.open = slot.last.open};
    dropped_.clear();
  }

 private:
  static constexpr std::uint64_t kOpenMost = 0xffff;
  static constexpr std::uint64_t kNumberMost = (std::uint64_t{1} << 48) - 1;
  /// A smaller table keeps its settled lanes, which are likely to be used again.
  static constexpr std::size_t kSlotsToDrop = 1024;
  /// An author and its life.
  using Source = std::pair<AgentId, std::uint64_t>;

  struct Slot {
    Key key;
    Last last;
  };

  std::size_t home(const Key& key) const {
    return chain({}, index(key.author), key.lane, key.life, 0).low & (slots_.size() - 1);
  }
  Slot& slot_of(const Key& key) {
    for (std::size_t at = home(key);; at++)
      if (Slot& slot = slots_[at & (slots_.size() - 1)]; slot.key == key || slot.key.author == kNobody) return slot;
  }
  void make_room() {
    if (slots_.size() >= kSlotsToDrop) drop_settled();
    const std::size_t size = 2 * used_ < slots_.size() ? slots_.size() : std::max<std::size_t>(2 * slots_.size(), 2);
    for (const Slot& slot : std::exchange(slots_, std::vector<Slot>(size)))
      if (slot.key.author != kNobody) slot_of(slot.key) = slot;
  }
  /// Leaves holes, so the table must be rebuilt.
  void drop_settled() {
    std::map<Source, std::vector<std::uint32_t>> settled;
    for (Slot& slot : slots_) {
      if (slot.key.lane == 0 || slot.last.open > 0) continue;
      if (slot.last.number > 0) settled[{slot.key.author, slot.key.life}].push_back(slot.key.lane);
      slot = {};
      used_--;
    }
    for (auto& [source, lanes] : settled) dropped_[source].add(std::move(lanes));
  }

  std::vector<Slot> slots_;  ///< The number of slots is 0 or a power of two.
  std::size_t used_ = 0;
  std::map<Source, LaneSet> dropped_;
};

OrderChecker::Ledger::Ledger(const RunFacts& facts)
    : own_(WorkRecorder::own_source<MessageLedger>(facts)),
      source_(own_ ? own_.get() : &facts.work->source<MessageLedger>(facts)) {}

OrderChecker::Ledger::Ledger(const Ledger& other)
    : own_(other.own_ ? std::make_unique<MessageLedger>(*other.own_) : nullptr),
      source_(own_ ? own_.get() : other.source_) {}

OrderChecker::Ledger::Ledger(Ledger&&) noexcept = default;
OrderChecker::Ledger::~Ledger() = default;

bool OrderChecker::Ledger::reads_record(const RecordType& kind) const {
  return own_ && own_->reads_record(kind);
}

void OrderChecker::Ledger::observe(const Event& event) {
  if (own_) own_->observe(event);
}

OrderChecker::OrderChecker(std::string_view what, const DeliveryCheckerOptions& options, const RunFacts& facts,
                           std::initializer_list<std::string_view> orders, DeliveryOrder order)
    : DeliveryChecker(options, facts),
      what_(what),
      scope_(facts, orders),
      rule_(facts, order),
      gaps_(facts),
      incarnations_(facts.roster, options.faulty),
      ledger_(facts),
      last_(facts.roster.size()) {}

OrderChecker::OrderChecker(const OrderChecker&) = default;
OrderChecker::OrderChecker(OrderChecker&&) = default;  // NOLINT(performance-noexcept-move-constructor): see the header
OrderChecker::~OrderChecker() = default;

bool OrderChecker::is_order_record(const RecordType& kind) const {
  return ledger_.reads_record(kind) ||
         is_kind_among<MessageSubmitted, MessageReceived, MessageSettled, FaultInjected>(kind);
}

void OrderChecker::observe(const Event& event) {
  ledger_.observe(event);
  gaps_.observe(event);
  if (const auto* submitted = event.record->as<MessageSubmitted>()) {
    if (judges(event.agent)) on_submitted(event.agent, *submitted);
  } else if (const auto* received = event.record->as<MessageReceived>(); received && judges(event.agent)) {
    on_received(event, received->message);
  } else if (const auto* settled = event.record->as<MessageSettled>(); settled && settled->state != "delivered") {
    const MessageName message{event.agent, settled->life, settled->number};
    const std::optional<std::uint32_t> lane = open_lane(message);
    if (!lane || !judges(settled->to)) return;
    gaps_.add(message, settled->to, *lane);
    rule_.note_dead_letter(event.agent);
  } else if (incarnations_.observe(event)) {
    last_[index(event.agent)].forget_messages();
  }
}

Verdict OrderChecker::conclude(const RunEnd&) {
  const std::string detail = fmt::format("{} received, none after a later one of its {}{}",
                                         counted(received_, "message"), what_, rule_.clauses());
  return with_comparisons(verdict(detail, received_ + rule_.judged()), {.held = compared_ + rule_.judged()});
}

void OrderChecker::on_submitted(AgentId author, const MessageSubmitted& message) {
  const Lane lane{scope_.lane_in_order(author, message, lane_of(message)), !scope_.covers(author, message)};
  if (message.to.count == 1 && index(message.to.first) < last_.size())
    last_[index(message.to.first)].prefetch({author, lane.id, message.life});  // The receipt usually follows soon.

  if (!ledger_->has_entered() || (lane.id == 0 && !lane.is_exempt)) return;
  CONCLAVE_ASSERT(lanes_.size(author, message.life) < message.number);
  while (lanes_.size(author, message.life) + 1 < message.number) lanes_.push_back(author, message.life, {});
  lanes_.push_back(author, message.life, lane);
  if (lane.is_exempt) return;

  const LastMessages::Key key{author, lane.id, gaps_.first_life({author, message.life, message.number})};
  const auto expect = [&](AgentId to) {
    if (index(to) < last_.size() && judges(to)) last_[index(to)].of(key).note_submitted();
  };
  if (message.to.list.empty() && message.to.count == 1) {
    expect(message.to.first);
  } else {
    message.to.each(author, expect);
  }
}

std::optional<std::uint32_t> OrderChecker::open_lane(const MessageName& message) const {
  const auto& copy = ledger_->before();
  if (!copy || copy->received || !judges(message.author)) return std::nullopt;
  const Lane lane = lanes_.get(message.author, message.life, message.number - 1).value_or(Lane());
  return lane.is_exempt ? std::nullopt : std::optional(lane.id);
}

void OrderChecker::on_received(const Event& event, const MessageName& message) {
  const std::optional<std::uint32_t> lane = open_lane(message);
  if (!lane) return;
  received_++;

  if (const auto gap = gaps_.pass(message, event.agent, *lane))
    if (const auto why = rule_.violation(message.author))
      fail(fmt::format("{} was handed {} at {:.6f} s without {} of the same {}, {}", roster().name(event.agent),
                       text(message), seconds(event.time), text(*gap), what_, *why),
           about(event, message));

  LastMessages& lanes = last_[index(event.agent)];
  const LastMessages::Key key{message.author, *lane, gaps_.first_life(message)};
  LastMessages::Last& last = lanes.of(key);
  last.note_received();

  const std::uint64_t last_number = last.number;
  compared_ += last_number > 0 || lanes.was_dropped(key);
  if (std::tie(message.life, message.number) > std::tie(last.life, last_number)) return last.replace(message, event);

  Subject both = about(event, message);
  both.events.insert(both.events.begin(), place_of(last.at, event.agent, last.event));
  fail(fmt::format("{} was handed {} at {:.6f} s, after message {} of the same {}{}", roster().name(event.agent),
                   text(message), seconds(event.time), last_number, what_,
                   last.life == message.life ? "" : ", which was sent after a restart"),
       std::move(both));
}

}  // namespace conclave
