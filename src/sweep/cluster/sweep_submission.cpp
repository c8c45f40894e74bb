#include "sweep/cluster/sweep_submission.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>

#include "core/json.hpp"
#include "core/user_error.hpp"
#include "sweep/cluster/slurm.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using Json = nlohmann::ordered_json;

fs::path file_of(fs::path database) {
  return database.replace_extension(".submitted.json");
}

}  // namespace

std::optional<Submission> read_submission(const fs::path& database) {
  const fs::path file = file_of(database);
  std::ifstream stream(file, std::ios::binary);
  if (!stream) return std::nullopt;
  const Json read = parse_json<Json>(stream, BadJson::discarded);
  try {
    return Submission{.parts = read.at("parts"),
                      .journals = read.at("journals"),
                      .arrays = read.at("arrays"),
                      .merge = read.at("merge")};
  } catch (const Json::exception&) {
    throw UserError(fmt::format("{}: this does not tell what was submitted: remove it, or give the sweep another name",
                                file.string()));
  }
}

void write_submission(const fs::path& database, const Submission& submission) {
  Output out(file_of(database));
  out.write(json_line(Json{{"parts", submission.parts},
                           {"journals", submission.journals},
                           {"arrays", submission.arrays},
                           {"merge", submission.merge}}) +
            "\n");
  out.close();
}

QueuedParts queued_parts(const Submission& submission) {
  QueuedParts parts;
  if (submission.arrays.empty()) return parts;
  for (const QueuedJob& job : queued_jobs()) {
    if (job.array == submission.merge) parts.merging = true;
    if (std::find(submission.arrays.begin(), submission.arrays.end(), job.array) == submission.arrays.end()) continue;
    (job.running ? parts.running : parts.waiting).insert(job.index);
  }
  return parts;
}

}  // namespace conclave
