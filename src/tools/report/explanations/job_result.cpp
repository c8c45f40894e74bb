#include "tools/report/explanations/job_result.hpp"

#include <fmt/format.h>

#include <charconv>
#include <set>

#include "core/text/wording.hpp"
#include "tools/report/explanations/phrases.hpp"

namespace conclave {

std::string job_result_words(const CausalTrace& trace, const CausalTraceRow& result) {
  const auto field = [&](const CausalTraceRow& row, std::string_view key) { return value_at(trace.text(row), key); };
  const auto count = [&](std::string_view key) {
    const std::string_view written = field(result, key);
    std::uint64_t number = 0;
    std::from_chars(written.data(), written.data() + written.size(), number);
    return number;
  };

  // A task that is rejected for good counts as completed, and its reviews as failed. So only `completed` is too high.
  std::set<std::string_view> first_reviews;  // their task numbers
  for (const CausalTraceRow& row : trace.rows()) {
    if (row.kind != EventKind::emitted || trace.subject(row) != "task_created") continue;
    if (field(row, "job") != field(result, "job") || field(row, "epoch.term") != field(result, "epoch.term")) continue;
    if (field(row, "cause") == R"("review")" && field(row, "attempt") == "1") first_reviews.insert(field(row, "task"));
  }

  const std::uint64_t completed = count("completed");
  const std::uint64_t done = completed > first_reviews.size() ? completed - first_reviews.size() : 0;
  return fmt::format("receives the result of its job: {} done, {} failed", counted(done, "task"), count("failed"));
}

}  // namespace conclave
