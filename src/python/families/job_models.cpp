// Job models in Python. After an exception, which fails the run, the job's own options decide.

#include "python/hosting/instance.hpp"
#include "words/hierarchy/job_model.hpp"

namespace conclave::python {

namespace {

/// `task` is a NewTask of `conclave.hierarchy`.
CreatedTask created_task_from_python(const Object& task) {
  return {.type = task["type"].as<std::string>(),
          .name = task["name"].as<std::optional<std::string>>(),
          .flops = task["flops"].as<std::optional<std::uint64_t>>(),
          .bytes = task["result_bytes"].as<std::optional<std::uint64_t>>(),
          .skill = task["skill"].as<std::optional<std::string>>(),
          .after = task["after"].as<std::vector<std::uint32_t>>()};
}

AttemptResult attempt_result_from_python(const Object& given) {
  AttemptResult result{.actual_flops = given["flops"].as<std::optional<std::uint64_t>>(),
                       .failed = given["failed"].as<std::optional<bool>>(),
                       .rejected = given["rejected"].as<std::optional<bool>>()};

  const Object creates = given["creates"];
  if (creates.is_none()) return result;
  result.creates.emplace();
  for (const Object& task : creates.as<std::vector<Object>>())
    result.creates->push_back(created_task_from_python(task));
  return result;
}

class HostedJobModel final : public JobModel {
 public:
  HostedJobModel(const ConfigurationPtr& configuration, const Deployment& deployment)
      : instance_(configuration, deployment.self, deployment.group.agents),
        roster_(deployment.roster),
        self_(deployment.self) {}

  AttemptResult execute(const TaskAttempt& attempt, const Stream& draws) override {
    AttemptResult result;
    Random random(draws);
    Context context{.random = &random, .roster = &roster_, .self = self_};
    instance_.run(context, [&](const Object& self) {
      const Object& entry = instance_.entry().described;
      const Object task = entry["attempt"](attempt.job, attempt.task, attempt.name, attempt.type, attempt.attempt,
                                           attempt.depth, attempt.flops);
      result = attempt_result_from_python(entry["execute"](self, task));
    });
    return result;
  }

 private:
  Instance instance_;
  const Roster& roster_;
  const AgentId self_;
};

const bool registered = add_binding<JobModelKind, HostedJobModel>();

}  // namespace

}  // namespace conclave::python
