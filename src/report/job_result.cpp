#include "report/job_result.hpp"

#include <fmt/core.h>

#include <charconv>
#include <set>

#include "core/wording.hpp"
#include "report/phrases.hpp"

namespace conclave {

std::string job_result_words(const CausalTrace& trace, const CausalTraceRow& result) {
  const auto field = [&](const CausalTraceRow& row, std::string_view key) { return value_at(trace.text(row), key); };
  const auto count = [&](std::string_view key) {
    const std::string_view written = field(result, key);
    std::uint64_t number = 0;
    std::from_chars(written.data(), written.data() + written.size(), number);
    return number;
  };
  const auto is = [&](const CausalTraceRow& row, std::string_view record) {
    return row.kind == EventKind::emitted && trace.subject(row) == record &&
           field(row, "job") == field(result, "job") && field(row, "epoch.term") == field(result, "epoch.term");
  };
  std::set<std::string_view> reviews;  // their task numbers
  std::uint64_t reviewed = 0, failed_reviews = 0;
  for (const CausalTraceRow& row : trace.rows()) {
    if (is(row, "task_created") && field(row, "cause") == R"("review")" && reviews.insert(field(row, "task")).second)
      reviewed += field(row, "attempt") == "1";
    if (is(row, "task_settled") && field(row, "completed") == "false")
      failed_reviews += reviews.contains(field(row, "task"));
  }
  const auto without = [](std::uint64_t all, std::uint64_t part) { return all > part ? all - part : 0; };
  return fmt::format("receives the result of its job: {} done, {} failed",
                     counted(without(count("completed") + failed_reviews, reviewed), "task"),
                     without(count("failed"), failed_reviews));
}

}  // namespace conclave
