// The stages that each kind of work passes, by the records that mark them, and one unit's way through these stages.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "report/causal_trace.hpp"

namespace conclave {

struct WorkStage {
  enum class Mark : std::uint8_t {
    record,        ///< with the unit's owner and number
    at_receiver,   ///< the same, emitted by the unit's receiver
    each_attempt,  ///< the same, and it takes the unit back from a later stage
    of_slot,       ///< a record with the slot and the value that contain the request
    consequence,   ///< a record at the receiver that the unit's messages led to
    offer,         ///< the workload's request
    failure,       ///< the owner goes down
  };
  std::string_view record;
  std::string_view owner;   ///< its field; empty for the emitting agent, `*` if the number is unique
  std::string_view number;  ///< its fields, separated by spaces
  std::string_view waits_for{};
  Mark mark = Mark::record;
  bool queue = false;  ///< earlier units are served first
};

struct WorkPath {
  std::string_view family;  ///< empty for any
  std::string_view thing;   ///< the key of the unit's number in a verdict's subject
  std::string_view name;    ///< a format with the number and the owner
  /// If the family's checker also has other failures: texts of those that are about lateness, separated by `|`.
  std::string_view says;
  std::vector<WorkStage> stages;  ///< the last one ends the unit

  bool has_receiver() const;
  /// The first stage that the unit's owner marks.
  const WorkStage& beginning() const;
};

std::span<const WorkPath> work_paths();

struct TracedUnit {
  const WorkPath* path = nullptr;
  std::uint32_t owner = 0;
  std::string number;
  std::size_t first = 0;  ///< none of its rows is earlier
  std::optional<std::uint32_t> receiver{};

  std::string name(const Roster& roster) const;
};

/// The unit that begins at a row, if one does.
std::optional<TracedUnit> unit_beginning_at(const CausalTrace& trace, const WorkPath& path, std::size_t row);

/// Every unit of a path in the order of their beginnings, with the row of its first end.
struct UnitSpan {
  TracedUnit unit;
  std::size_t begin = 0;
  std::size_t end = CausalTrace::kNone;
};
std::vector<UnitSpan> unit_spans(const CausalTrace& trace, const WorkPath& path);

class UnitProgress {
 public:
  UnitProgress(const CausalTrace& trace, TracedUnit unit);

  struct Reached {
    std::size_t row;
    const WorkStage* stage;
  };
  const TracedUnit& unit() const { return unit_; }
  /// Each change of stage; empty if the trace does not have the unit.
  const std::vector<Reached>& reached() const { return reached_; }
  bool ended() const { return !reached_.empty() && reached_.back().stage == &unit_.path->stages.back(); }
  /// Whether one of the unit's records or messages led to the row.
  bool led_to(std::size_t row) const { return led_[row] != 0; }
  bool has_slot() const { return !slot_.empty(); }
  /// Whether the record is about the slot and the value that contain the request.
  bool in_slot(const CausalTraceRow& row) const;

 private:
  bool marks(const WorkStage& stage, std::size_t row) const;
  bool carries_request(const CausalTraceRow& row) const;
  void find_slot();

  const CausalTrace& trace_;
  TracedUnit unit_;
  std::string request_text_;  ///< in the body of each message that carries the request; empty for other work
  std::string_view slot_, digest_;
  std::vector<Reached> reached_;
  std::vector<char> led_;
};

}  // namespace conclave
