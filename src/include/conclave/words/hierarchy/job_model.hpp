// Job models: code that decides what the execution of a task brings about, in place of the job's `variation`, `fails`,
// `review.accept` and `creates`.
//
// The owner of a job calls its model once for each attempt, when it submits the job. The hierarchy learns each answer
// only when that attempt has been executed. So every execution of an attempt has the same result, under any design.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/component.hpp"
#include "core/random.hpp"

namespace conclave {

struct TaskAttempt {
  std::uint64_t job = 0;
  std::uint32_t task = 0;  ///< The number of the task's first attempt.
  std::string name;
  /// The task's entry in the job's `types`, or an empty string if it has none.
  std::string type;
  /// The number of this attempt, counted from 1.
  std::uint32_t attempt = 1;
  /// The depth is 0 for a written task, and otherwise 1 more than that of the task's creator.
  std::uint32_t depth = 0;
  /// The estimate of the task's work.
  std::uint64_t flops = 0;
};

/// A task that an attempt creates. Its type supplies all that is not set here.
struct CreatedTask {
  std::string type;  ///< a name in the job's `types`; if empty, the task is like its creator
  std::optional<std::string> name{};
  std::optional<std::uint64_t> flops{};
  std::optional<std::uint64_t> bytes{};
  std::optional<std::string> skill{};
  std::vector<std::uint32_t> after{};  ///< positions of earlier tasks in the same list
};

/// A field that is left empty is sampled from the job's options.
struct AttemptResult {
  std::optional<std::uint64_t> actual_flops{};
  std::optional<bool> failed{};
  /// Whether the attempt is rejected: by its review, or at once if it has none.
  std::optional<bool> rejected{};
  /// The tasks that the attempt creates, unless it fails or is rejected.
  std::optional<std::vector<CreatedTask>> creates{};
};

class JobModel {
 public:
  virtual ~JobModel() = default;
  /// `draws` belongs to this attempt alone. An unknown type or an invalid `after` ends the run with a UserError.
  virtual AttemptResult execute(const TaskAttempt& attempt, const Stream& draws) = 0;
};

struct JobModelKind {
  static constexpr std::string_view kName = "job_model";
  using Product = JobModel;
  using Context = Deployment;
};
using JobModelCatalog = Catalog<JobModelKind>;
extern template class Catalog<JobModelKind>;

/// A job model as a scenario writes it: `research`, or `research: { depth: 3 }`.
struct JobModelChoice {
  JobModelCatalog::Chosen chosen;
};

template <>
struct ParamType<JobModelChoice> {
  static std::string name();
  static std::string schema();
  static std::optional<JobModelChoice> read(const Value& value, Diagnostics& diagnostics);
  static Value write(const JobModelChoice& choice);
};

}  // namespace conclave
