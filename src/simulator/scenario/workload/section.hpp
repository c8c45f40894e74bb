// The key `workload` of a group: its options, and the rules among them. engine/workload/ turns it into requests.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "core/options/random_duration.hpp"
#include "simulator/import/datasets/arrival_table.hpp"
#include "simulator/scenario/scenario.hpp"

namespace conclave {

struct Draft;

/// The most requests of one group whose times or sizes are random. Each takes 12 bytes of memory.
inline constexpr std::uint64_t kListedRequestsMax = 100'000'000;

/// The distribution of payload sizes, whose mean is the workload's `payload`.
struct SizeSection {
  DurationLaw distribution = DurationLaw::exponential;
  std::optional<Factor> shape;
  ByteCount cap = kPayloadMax;
  static const ParamTable& params();
};

/// The key `jobs` of a replay: `true`, `false`, or the options.
struct JobLogSection : JobColumns {
  bool enabled = true;
  static const ParamTable& params();
};

struct ReplayColumnsSection : JobColumns {
  std::optional<std::string> time, payload, count, input_tokens, cached_tokens, output_tokens;
  static const ParamTable& params();
};

struct ReplaySection : ArrivalColumns {
  std::string file;
  std::optional<ReplayColumnsSection> columns;  ///< reading it moves its titles to the other members and to `jobs`
  Factor speed{Factor::kOne};
  std::optional<Duration> interval;
  std::shared_ptr<const JobLogSection> jobs;
  /// The rows that the workload's `requests` and `duration` leave, with their times divided by `speed`.
  ArrivalTable table;
  static const ParamTable& params();
};

/// Whether the requests have other times than `start`, `start` + `every`, and so on.
bool has_listed_times(const WorkloadSection& workload);

/// True if the workload has no times of its own (core/work/unpaced_workload.hpp). Its `requests` is then only a limit.
inline bool is_unpaced(const WorkloadSection& workload) {
  return workload.every == Duration::zero();
}

/// Checks the options of the group's workload against each other, reads its table, and sets `requests`. For a table it
/// also sets `every` and `payload` to their means. `entry` is the group as written.
void complete_workload(const Value& entry, GroupSection& group, Draft& draft);

/// The workload as one could have written it, without the options that its table replaces.
Value resolved_workload(const WorkloadSection& workload);

}  // namespace conclave
