// A job is a directed acyclic graph of tasks. Its complexity is not a label but follows from the graph: the work T1 of
// all tasks, the span T∞ of the longest chain, the width, the bytes on its edges, what failing costs, how unsure the
// estimates are. A schedule on P equal workers that never idles while a task is ready takes at most T1 / P +
// T∞ (1 - 1 / P), and none takes less than max(T1 / P, T∞): Graham 1969, Brent 1974.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/optional_part.hpp"
#include "core/params.hpp"
#include "core/random.hpp"
#include "protocols/hierarchy/task_details.hpp"
#include "protocols/hierarchy/task_rules.hpp"
#include "words/hierarchy/events.hpp"

namespace conclave {

struct JobTask {
  std::uint64_t flops = 0;         ///< estimate
  std::uint64_t actual_flops = 0;  ///< what it will turn out to be: only who computes it looks at this
  std::uint32_t kind = 0;          ///< the skill that it takes, counted without leading; kNoSkill if anybody can do it
  std::uint64_t bytes = 0;         ///< of its result
  std::uint32_t failure_cost = 0;
  std::uint32_t uncertainty = 0;     ///< of the estimate, in thousandths
  std::vector<std::uint32_t> after;  ///< predecessors, all of lower number
  std::vector<std::uint64_t> takes;  ///< bytes that it needs of the result of each of them; all of it if empty
  std::string name;                  ///< for people; may be empty
  std::string skill;                 ///< name of the role that it takes; if empty, `kind` says which
  std::optional<TaskDetails> details{};
  static void fields(auto& self, auto& field) {
    optional_part(field, "details", self.details);
    field("flops", self.flops);
    field("actual_flops", self.actual_flops);
    field("kind", self.kind);
    field("bytes", self.bytes);
    field("failure_cost", self.failure_cost);
    field("uncertainty", self.uncertainty);
    field("after", self.after);
    field("takes", self.takes);
    field("name", self.name);
    field("skill", self.skill);
  }
};

/// The task's details, or the defaults.
const TaskDetails& details_of(const JobTask& task);

/// Kind of a task that takes no skill.
inline constexpr std::uint32_t kNoSkill = UINT32_MAX;

/// The most work of one task: 31 years of a core at 1Gf. A sum over tasks can exceed 64 bits.
inline constexpr std::uint64_t kTaskFlopsMax = 1'000'000'000'000'000'000;
inline constexpr std::uint32_t kTasksMax = 100'000;
/// The upper limit of `created_most`.
inline constexpr std::uint32_t kCreatedMax = 1'000'000;

/// A task as a scenario writes it.
struct TaskSection : TaskRules {
  ComputeSpeed work{10'000'000};
  std::uint32_t kind = 0;
  ByteCount bytes{1000};
  std::uint32_t failure_cost = 1;
  Probability uncertainty;
  std::vector<std::uint32_t> after;
  std::vector<ByteCount> takes;
  std::string name;
  std::string skill;
  std::optional<ComputeSpeed> actual_work{};
  std::optional<std::vector<Duration>> times{};
  static const ParamTable& params();
};

/// An entry of `types`: a task without predecessors.
struct TaskTypeSection : TaskSection {
  static const ParamTable& params();
};

/// A job as a scenario writes it: task by task, by the file of a workflow, or drawn in layers.
struct JobSection : TaskRules {
  std::optional<std::string> file;  ///< the loader puts its tasks into `graph`
  std::optional<ComputeSpeed> speed;
  std::uint32_t tasks = 16;
  std::uint32_t layers = 1;
  std::uint32_t fan_in = 2;
  std::uint32_t kinds = 1;
  ComputeSpeed work{10'000'000};
  Probability spread;
  Probability uncertainty;
  ByteCount bytes{1000};
  std::uint32_t failure_cost = 1;
  std::vector<TaskSection> graph;
  std::vector<TaskTypeSection> types{};
  std::vector<std::string> workers{};  ///< the columns of `times`
  std::optional<std::uint32_t> created_most{};
  std::optional<Money> budget{};
  static const ParamTable& params();
};

/// The written tasks of the job that a section describes, without details; what is drawn comes from `draws`.
std::vector<JobTask> make_job(const JobSection& section, const Stream& draws);
/// One task, likewise. Its actual work is its estimate.
JobTask task_of(const TaskSection& section);
/// `flops`, more or less by up to so many thousandths of it, and at least 1.
std::uint64_t varied_work(std::uint64_t flops, std::uint64_t thousandths, std::uint64_t word);

/// Bytes that a task needs of the result of its `i`-th predecessor.
std::uint64_t bytes_taken(const std::vector<JobTask>& tasks, std::size_t task, std::size_t i);
/// Of all of them, where `takes` says it.
std::uint64_t bytes_taken(const JobTask& task);

/// False where a predecessor does not come before its task: such a graph could have a cycle. Also false if a task's
/// work, result, cores or times exceed the limits of a written job.
bool well_formed(const std::vector<JobTask>& tasks);

/// Requires a well-formed graph. `job` goes into the record. Its work and span saturate at UINT64_MAX.
TaskAnalysed analyse(std::uint64_t job, const std::vector<JobTask>& tasks);

}  // namespace conclave
