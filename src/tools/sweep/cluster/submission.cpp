#include "tools/sweep/cluster/submission.hpp"

#include <fmt/format.h>

#include <map>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/trace/output.hpp"
#include "tools/sweep/cluster/slurm.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using SubmissionJson = nlohmann::ordered_json;

/// Earlier versions wrote only `arrays` and `merge`.
std::vector<SubmittedJob> submitted_jobs_of(const SubmissionJson& record) {
  std::vector<SubmittedJob> jobs;
  if (record.contains("jobs")) {
    for (const SubmissionJson& job : record.at("jobs"))
      jobs.push_back({job.at("id"), job.at("cluster"), job.at("campaign"), job.at("merge"), job.at("offset")});
    return jobs;
  }

  for (const SubmissionJson& id : record.at("arrays")) jobs.push_back({.id = id});
  if (const auto merge = record.at("merge").get<std::string>(); !merge.empty())
    jobs.push_back({.id = merge, .merge = true});
  return jobs;
}

}  // namespace

std::string ranges_of(const std::set<std::uint32_t>& numbers) {
  std::string text;
  for (auto first = numbers.begin(); first != numbers.end();) {
    auto last = first;
    while (std::next(last) != numbers.end() && *std::next(last) == *last + 1) ++last;
    text += fmt::format("{}{}", text.empty() ? "" : ",", *first);
    if (last != first) text += fmt::format("-{}", *last);
    first = std::next(last);
  }
  return text;
}

fs::path submission_file(const fs::path& database) {
  return fs::path(database).replace_extension(".submitted.json");
}

std::optional<Submission> read_submission(const fs::path& database) {
  const fs::path file = submission_file(database);
  std::error_code failed;
  if (!fs::exists(file, failed)) return std::nullopt;

  const SubmissionJson record = parse_json<SubmissionJson>(*read_input(file).text, BadJson::discarded);
  try {
    Submission submission{.parts = record.at("parts"),
                          .journals = record.at("journals"),
                          .jobs = submitted_jobs_of(record),
                          .options = record.value("options", std::vector<std::string>()),
                          .max_running = record.value("max_running", 0u)};
    if (submission.parts > 0) return submission;
  } catch (const SubmissionJson::exception&) {  // reported below
  }
  throw UserError(fmt::format("{}: this is not a record of submitted jobs: remove it, or give the sweep another name",
                              file.string()));
}

void write_submission(const fs::path& database, const Submission& submission) {
  SubmissionJson record{{"parts", submission.parts},
                        {"journals", submission.journals},
                        {"jobs", SubmissionJson::array()},
                        {"options", submission.options},
                        {"max_running", submission.max_running}};
  for (const SubmittedJob& job : submission.jobs)
    record["jobs"].push_back({{"id", job.id},
                              {"cluster", job.cluster},
                              {"campaign", job.campaign},
                              {"merge", job.merge},
                              {"offset", job.offset}});

  Output out(submission_file(database));
  out.write(json_line(record) + "\n");
  out.close();
}

QueuedParts queued_parts(const Submission& submission, const std::string& campaign) {
  std::map<std::string, std::map<std::string, std::vector<QueuedJob>>> queues;  // by cluster and job ID
  QueuedParts parts;
  for (const SubmittedJob& job : submission.jobs) {
    const auto [queue, first] = queues.try_emplace(job.cluster);
    if (first)
      for (const QueuedJob& task : queued_jobs(job.cluster)) queue->second[task.id].push_back(task);
    const std::vector<QueuedJob>& tasks = queue->second[job.id];
    if (tasks.empty()) continue;
    parts.jobs.push_back(job);
    if (!campaign.empty() && !job.belongs_to(campaign)) continue;
    parts.merging = parts.merging || job.merge;
    if (job.merge) {
      parts.merge_reason = tasks.front().reason;
      continue;
    }
    for (const QueuedJob& task : tasks) {
      std::set<std::uint32_t>& in_state = task.running ? parts.running : parts.waiting;
      in_state.insert(job.offset + task.index);
      if (!task.reason.empty()) parts.reasons[job.offset + task.index] = task.reason;
    }
  }
  return parts;
}

QueuedParts cancel_submission(const fs::path& database) {
  std::optional<Submission> submission = read_submission(database);
  if (!submission) return {};
  QueuedParts queued = queued_parts(*submission, {});
  if (queued.jobs.empty()) return queued;

  std::map<std::string, std::vector<std::string>> by_cluster;
  // Cancel the latest first, because a job would start as soon as those that it depends on are cancelled.
  for (auto job = queued.jobs.rbegin(); job != queued.jobs.rend(); ++job) by_cluster[job->cluster].push_back(job->id);
  for (const auto& [cluster, ids] : by_cluster) cancel_jobs(cluster, ids);

  submission->jobs.clear();
  write_submission(database, *submission);
  return queued;
}

}  // namespace conclave
