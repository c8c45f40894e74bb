// Routes each event to the observers that have declared an interest in it.
//
// An observer's reads_record() asks each of its members for its kinds, and adds those that it reads itself. Its
// observe() must not skip a member or a handler by such a list, because tests/unit/routing could then not see that a
// kind is missing. An observer that needs every record, such as the auction outcome, puts its expensive part behind an
// ObserverList of its own, which the test's switch also turns off.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/event.hpp"

namespace conclave {

/// With `false`, later lists ignore Observer::reads_record and Observer::follows_agent. Tests compare the results of
/// both settings, because a kind that an observer forgets to declare could hide a violation.
void set_event_routing(bool enabled);

class ObserverList {
 public:
  /// Borrows the observer. Requires that no call of notify() is in progress.
  void add(Observer& observer);

  /// These three functions combine the declarations of all observers.
  EventKinds interests() const { return interests_; }
  bool reads_record(const RecordType& kind) const;
  bool follows_agent(AgentId agent) const;

  /// Calls the observers in the order in which they were added.
  [[gnu::always_inline]] void notify(const Event& event) {
    for (Observer* observer : event.kind == EventKind::emitted ? readers_of(*event.record->type) : of(event.kind))
      observer->observe(event);
  }

 private:
  using Observers = std::vector<Observer*>;
  struct Readers {
    bool is_used = false;
    std::uint32_t tag = 0;
    Observers observers;
  };

  const Observers& of(EventKind kind) const { return by_event_kind_[static_cast<std::size_t>(kind)]; }
  [[gnu::always_inline]] const Observers& readers_of(const RecordType& kind) {
    const Readers& first = by_record_kind_[kind.tag & tag_mask_];
    return first.tag == kind.tag && first.is_used ? first.observers : find_readers(kind);
  }
  /// Asks the observers at the first record of a kind.
  const Observers& find_readers(const RecordType& kind);
  Readers& slot_of(std::uint32_t tag);

  EventKinds interests_{};
  std::array<Observers, kEventKinds> by_event_kind_;
  /// A hash table with linear probing, which is at most a quarter full.
  std::vector<Readers> by_record_kind_ = std::vector<Readers>(1);
  std::size_t tag_mask_ = 0;
  std::size_t record_kinds_ = 0;
};

}  // namespace conclave
