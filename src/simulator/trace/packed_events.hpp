// A compact buffer for events between the engine and the observers.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "core/event.hpp"

namespace conclave {

/// A message that has been delivered to its receiver's protocol.
struct Delivery {
  Time time;
  AgentId from;
  std::uint64_t message;
  Duration latency;
};

/// An allocator that leaves new items uninitialised, because the caller overwrites them. Requires trivially copyable
/// items.
template <class Item>
struct Uncleared : std::allocator<Item> {
  void construct(Item*) noexcept {}
};
template <class Item>
using Room = std::vector<Item, Uncleared<Item>>;

/// Stores events in about a third of their usual size. Most fit into a `Short`, without a record (`bare`) or with one
/// (`says_something`). A `loss` by one fault keeps its delay in `amount`, and its fault and reason in `copy`. The other
/// events are stored `whole` in a separate list.
class PackedEvents {
  enum class Form : std::uint8_t { bare, says_something, whole, loss };
  struct Short {
    union Subject {
      const RecordType* type;
      std::size_t record;  ///< for Form::says_something, the index into `records_`
    } subject;
    AgentId agent;
    AgentId peer;
    std::uint32_t number;  ///< the agent's event number; for Form::whole, the index into `wholes_`
    std::uint32_t message;
    std::uint32_t amount;
    EventKind kind;
    Form form;
    std::uint16_t copy;
  };

 public:
  std::size_t size() const { return times_.size(); }
  Time time(std::size_t place) const { return times_[place]; }
  AgentId agent(std::size_t place) const { return shorts_[place].agent; }
  std::uint64_t number(std::size_t place) const {
    const Short& packed = shorts_[place];
    return packed.form == Form::whole ? wholes_[packed.number].number : packed.number;
  }

  [[gnu::always_inline]] void add(Event&& event) {
    times_.push_back(event.time);
    const bool fits = (event.number | event.message | event.amount) <= kShortMax &&
                      event.held_back == Duration::zero() && event.copy <= UINT16_MAX && event.faults.empty() &&
                      (!event.record || event.record->type == event.type);
    if (!fits) return shorts_.push_back(put_apart(std::move(event)));

    Short& packed = shorts_.emplace_back();
    packed = {{event.type},
              event.agent,
              event.peer,
              static_cast<std::uint32_t>(event.number),
              static_cast<std::uint32_t>(event.message),
              static_cast<std::uint32_t>(event.amount),
              event.kind,
              Form::bare,
              static_cast<std::uint16_t>(event.copy)};
    if (event.record) put_record(std::move(event.record), packed);
  }
  /// Adds an `emitted` event, and builds an Event only if it does not fit into a `Short`. `faults` may be null.
  [[gnu::always_inline]] void add_emitted(Time time, AgentId agent, std::uint64_t number, const RecordPtr& record,
                                          const FaultSources* faults) {
    times_.push_back(time);
    if (faults || number > kShortMax) [[unlikely]]
      return shorts_.push_back(put_apart({.time = time,
                                          .agent = agent,
                                          .number = number,
                                          .kind = EventKind::emitted,
                                          .type = record->type,
                                          .record = record,
                                          .faults = faults ? *faults : FaultSources()}));

    shorts_.emplace_back() = {.subject = {.record = records_.size()},
                              .agent = agent,
                              .peer = kNobody,
                              .number = static_cast<std::uint32_t>(number),
                              .kind = EventKind::emitted,
                              .form = Form::says_something};
    records_.push_back(record);
  }
  /// Adds `count` deliveries to one agent that no link rule has affected, with event numbers from `number` on. nth(i)
  /// returns the i-th Delivery, and type(i) its record type.
  template <class Nth, class Type>
  void add(AgentId agent, std::uint64_t number, std::size_t count, const Nth& nth, const Type& type) {
    const std::size_t before = size();
    times_.resize(before + count);
    shorts_.resize(before + count);

    for (std::size_t i = 0; i < count; i++, number++) {
      const Delivery each = nth(i);
      const auto latency = static_cast<std::uint64_t>(each.latency.count());
      times_[before + i] = each.time;
      Short& packed = shorts_[before + i];
      if ((number | each.message | latency) <= kShortMax) [[likely]] {
        packed = {{type(i)},
                  agent,
                  each.from,
                  static_cast<std::uint32_t>(number),
                  static_cast<std::uint32_t>(each.message),
                  static_cast<std::uint32_t>(latency),
                  EventKind::delivered,
                  Form::bare,
                  0};
      } else {
        packed = put_apart({.time = each.time,
                            .agent = agent,
                            .number = number,
                            .kind = EventKind::delivered,
                            .peer = each.from,
                            .message = each.message,
                            .amount = latency,
                            .type = type(i)});
      }
    }
  }
  /// Returns the event at `place`, which is valid until the next call and may be stored in `shortened`. Moves the
  /// record out, so call it only once for each event.
  const Event& unpack(std::size_t place, Event& shortened) {
    const Short& packed = shorts_[place];
    if (packed.form >= Form::whole) return packed.form == Form::whole ? wholes_[packed.number] : unpack_loss(place);

    shortened.time = times_[place];
    shortened.agent = packed.agent;
    shortened.number = packed.number;
    shortened.kind = packed.kind;
    shortened.peer = packed.peer;
    shortened.message = packed.message;
    shortened.amount = packed.amount;
    shortened.copy = packed.copy;

    if (packed.form == Form::says_something) {
      shortened.record = std::move(records_[packed.subject.record]);
      shortened.type = shortened.record->type;
    } else {
      shortened.type = packed.subject.type;
      if (shortened.record) shortened.record.reset();
    }
    return shortened;
  }
  /// Prefetches the records of the events that will be unpacked soon after this one: first the pointer to a record, and
  /// later the record.
  [[gnu::always_inline]] void prefetch_after(std::size_t place) const {  // GCC 12 drops a call that only prefetches
    constexpr std::size_t kAhead = 12;
    if (place + 2 * kAhead >= shorts_.size()) return;

    const Short &later = shorts_[place + 2 * kAhead], &soon = shorts_[place + kAhead];
    if (later.form == Form::says_something) __builtin_prefetch(&records_[later.subject.record]);
    if (later.form == Form::whole) {
      __builtin_prefetch(&wholes_[later.number]);
      __builtin_prefetch(&wholes_[later.number].record);
    }

    if (soon.form == Form::bare || soon.form == Form::loss) return;
    const Record* record =
        (soon.form == Form::whole ? wholes_[soon.number].record : records_[soon.subject.record]).get();
    __builtin_prefetch(record);
  }
  /// True if the records are too many to be still in the cache.
  bool has_many_records() const {
    constexpr std::size_t kCachedRecordsMax = 1024;
    return records_.size() + wholes_.size() > kCachedRecordsMax;
  }
  /// Reorders the events and keeps `count` of them. nth(i) is the old position of the event that goes to position i.
  template <class Nth>
  void arrange(std::size_t count, const Nth& nth) {
    constexpr std::size_t kAhead = 16;  // events were written agent by agent, so each read would miss the cache
    static thread_local Room<Short> shorts;
    static thread_local Room<Time> times;  // both buffers are reused across calls

    shorts.resize(count);
    times.resize(count);
    for (std::size_t i = 0; i < count; i++) {
      if (i + kAhead < count) {
        __builtin_prefetch(&shorts_[nth(i + kAhead)]);
        __builtin_prefetch(&times_[nth(i + kAhead)]);
      }
      shorts[i] = shorts_[nth(i)];
      times[i] = times_[nth(i)];
    }

    shorts_.swap(shorts);
    times_.swap(times);
  }
  /// Moves the event at `place` to the end of `to`.
  void move(std::size_t place, PackedEvents& to) {
    Short packed = shorts_[place];
    if (packed.form == Form::whole) {
      to.wholes_.push_back(std::move(wholes_[packed.number]));
      packed.number = static_cast<std::uint32_t>(to.wholes_.size() - 1);
    } else if (packed.form == Form::says_something) {
      to.put_record(std::move(records_[packed.subject.record]), packed);
    }

    to.times_.push_back(times_[place]);
    to.shorts_.push_back(packed);
  }
  void reserve(std::size_t count) {
    times_.reserve(count);
    shorts_.reserve(count);
  }
  void clear() {
    times_.clear();
    shorts_.clear();
    records_.clear();
    wholes_.clear();
  }

 private:
  static constexpr std::uint64_t kShortMax = 0xffff'ffff;

  /// Returns the packed event if it fits into Form::loss.
  static std::optional<Short> as_loss(const Event& event) {
    if (event.kind != EventKind::dropped || event.record || event.copy != 0) return std::nullopt;
    if (event.faults.end() - event.faults.begin() != 1 || event.amount >= kDropReasons) return std::nullopt;

    const auto held_back = static_cast<std::uint64_t>(event.held_back.count());
    const std::uint64_t cause = std::uint64_t{*event.faults.begin()} * kDropReasons + event.amount;
    if ((event.number | event.message | held_back) > kShortMax || cause > UINT16_MAX) return std::nullopt;
    return Short{{event.type},
                 event.agent,
                 event.peer,
                 static_cast<std::uint32_t>(event.number),
                 static_cast<std::uint32_t>(event.message),
                 static_cast<std::uint32_t>(held_back),
                 event.kind,
                 Form::loss,
                 static_cast<std::uint16_t>(cause)};
  }
  [[gnu::noinline]] const Event& unpack_loss(std::size_t place) {
    const Short& packed = shorts_[place];
    latest_loss_ = {.time = times_[place],
                    .agent = packed.agent,
                    .number = packed.number,
                    .kind = packed.kind,
                    .peer = packed.peer,
                    .message = packed.message,
                    .amount = std::uint64_t{packed.copy} % kDropReasons,
                    .held_back = Duration(packed.amount),
                    .type = packed.subject.type};
    latest_loss_.faults.add(std::size_t{packed.copy} / kDropReasons);
    return latest_loss_;
  }
  [[gnu::noinline]] Short put_apart(Event&& event) {
    if (const std::optional<Short> loss = as_loss(event)) return *loss;

    wholes_.push_back(std::move(event));
    return {
        .agent = wholes_.back().agent, .number = static_cast<std::uint32_t>(wholes_.size() - 1), .form = Form::whole};
  }
  void put_record(RecordPtr&& record, Short& packed) {
    packed.form = Form::says_something;
    packed.subject.record = records_.size();
    records_.push_back(std::move(record));
  }

  Room<Time> times_;
  Room<Short> shorts_;
  std::vector<RecordPtr> records_;
  std::vector<Event> wholes_;
  /// A loss is unpacked here, so that unpack() need not clear its further fields for every other event.
  Event latest_loss_;
};

}  // namespace conclave
