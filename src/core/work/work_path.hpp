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
    record,        ///< a record with the unit's owner and number
    at_receiver,   ///< a record with the unit's owner and number, which the unit's receiver emits
    each_attempt,  ///< a record with the unit's owner and number, which also takes the unit back from a later stage
    of_slot,       ///< a record with the slot and the value that contain the request
    consequence,   ///< a record at the receiver that the unit's messages led to
    offer,         ///< the workload's request
    failure,       ///< the owner goes down
  };
  std::string_view record;
  /// The record's field that names the owner. It is empty for the emitting agent, and `*` if the number is unique.
  std::string_view owner;
  std::string_view number;  ///< the record's fields that hold the number, separated by spaces
  std::string_view waits_for{};
  Mark mark = Mark::record;
  bool queue = false;  ///< earlier units are served first
};

struct WorkPath {
  std::string_view family;        ///< the family is empty if the path applies to any
  std::string_view thing;         ///< the key of the unit's number in a verdict's subject
  std::string_view name;          ///< a format for the unit's name, which gets the number and the owner
  std::vector<WorkStage> stages;  ///< the last stage ends the unit
  /// The family's liveness checkers also report other failures, so only a verdict's kind says that a unit is stuck.
  bool needs_kind = false;

  bool has_receiver() const;
  /// The first stage that the unit's owner marks.
  const WorkStage& beginning() const;
};

bool add_work_path(WorkPath path);
/// Returns the paths in the order of their families, and those of any family last. A family registers all its paths in
/// one file, which orders them.
std::span<const WorkPath> work_paths();

}  // namespace conclave
