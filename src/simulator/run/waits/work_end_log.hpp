// The events that have ended units of work (ledgers/work_ends.hpp), kept until the ledger lists the units.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

struct WorkEndMark;

/// The events of one kind of work.
class WorkEnds {
 public:
  struct End {
    Time time;
    std::uint64_t number;
    AgentId owner;
    AgentId peer;
    AgentId emitter;
    std::uint64_t event;
  };

  /// The arguments say which members of a unit the events name.
  WorkEnds(bool has_owner, bool has_number, bool has_peer)
      : has_owner_(has_owner), has_number_(has_number), has_peer_(has_peer) {}

  /// Requires ascending times. The members that the events do not name must be kNobody or 0.
  void add(const End& end) { ends_.push_back(end); }
  /// Prepares find() after the last event.
  void close();
  /// Returns the first event that names the unit at the time of its end, or null. An event whose peer is kNobody
  /// ends the units of all peers.
  const End* find(const WorkUnit& unit) const;

 private:
  const End* find_with_peer(const WorkUnit& unit, AgentId peer) const;

  bool has_owner_;
  bool has_number_;
  bool has_peer_;
  std::vector<End> ends_;
};

class WorkEndLog {
 public:
  static bool reads_record(const RecordType& kind);
  /// Takes an emitted event.
  void observe(const Event& event);
  void close();
  /// Returns null if no event has ended work of this kind. Requires close().
  const WorkEnds* of_kind(std::string_view kind) const;

 private:
  /// A run counts fewer kinds of work, so further ones need no events.
  static constexpr std::size_t kKindsMax = 256;

  void add(const Event& event, const WorkEndMark& mark);

  std::map<std::string, WorkEnds, std::less<>> kinds_;
};

}  // namespace conclave
