// The stages that a kind of work passes, by the records that mark them. Each family registers its own, and a report
// follows a unit that was stuck or late through them.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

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
  std::string_view family;        ///< empty for any
  std::string_view thing;         ///< the key of the unit's number in a verdict's subject
  std::string_view name;          ///< a format with the number and the owner
  std::vector<WorkStage> stages;  ///< the last one ends the unit
  /// The family's liveness checkers also report other failures, so only a verdict's kind says that a unit is stuck.
  bool needs_kind = false;

  bool has_receiver() const;
  /// The first stage that the unit's owner marks.
  const WorkStage& beginning() const;
};

bool add_work_path(WorkPath path);
/// By family, and those of any family last. A family registers all its paths in one file, which orders them.
std::span<const WorkPath> work_paths();

}  // namespace conclave
