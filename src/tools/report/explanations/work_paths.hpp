// One unit's way through the stages of its kind of work (core/work/work_path.hpp).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/work/work_path.hpp"
#include "tools/report/causality/causal_trace.hpp"

namespace conclave {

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

/// A unit with the rows of its beginning and its first end. unit_spans() lists those of a path in the order of their
/// beginnings.
struct UnitSpan {
  TracedUnit unit;
  std::size_t begin = 0;
  std::size_t end = CausalTrace::kNone;
};
std::vector<UnitSpan> unit_spans(const CausalTrace& trace, const WorkPath& path);

/// The unit with the longest latency among those that ended, and its slowest receiver if the path has receivers. The
/// latency counts from the workload's offer if the path has that stage. With `ended_ns`, only the units that ended
/// at that time count.
std::optional<TracedUnit> slowest_unit(const CausalTrace& trace, const WorkPath& path,
                                       std::optional<std::int64_t> ended_ns);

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
  /// Whether the row sends a message that contains the request.
  bool carries_request(const CausalTraceRow& row) const;

 private:
  bool marks(const WorkStage& stage, std::size_t row) const;
  void find_slot();

  const CausalTrace& trace_;
  TracedUnit unit_;
  /// The text before the number in each message that carries a request of this client. It is empty for other work.
  std::string request_prefix_;
  std::uint64_t request_number_ = 0;
  std::string_view slot_, digest_;
  /// The row that first proposed the request. A later leader may propose it again in another batch.
  std::size_t first_proposal_ = CausalTrace::kNone;
  std::vector<Reached> reached_;
  std::vector<char> led_;
};

}  // namespace conclave
